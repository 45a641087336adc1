/**
 * Keeps clients from using up the file descriptors that the server needs, above all for its log. If the open-file limit
 * is too low for the options, `maxclients` is lowered as in Redis, and so is the limit on HTTP connections.
 */

import { openFiles, openFilesLimit } from '../base/files/open-files.js';
import type { Logger } from '../base/logger/index.js';
import { type Config, hasLog, type LiveConfig } from '../config/index.js';
import { parsePeers } from '../config/peers.js';
import { scriptThreadsFor } from '../coordinator/transactions/scripts/executor.js';

/** Descriptors for files opened later (snapshots, configuration, code) and for clients being rejected. */
const RESERVED = 8;
/** Extra descriptors for the log, which has a thread and keeps its segments open, and for each peer. */
const RESERVED_LOG = 12;
const RESERVED_PEER = 4;
/** For the links of a partitioned cluster, which `maxclients` does not count: about a dozen for each other node. */
const RESERVED_LINKS = 128;
/** Descriptors of a thread's event loop. An I/O thread has one more, because it has sockets. */
const PER_THREAD = 5;
/** A node of a partitioned cluster may get guests, each a server of its own. */
const SERVERS_MAX = 5;
/** Assumed number of open files where they cannot be counted. */
const USUALLY_OPEN = 48;
/** HTTP's share when descriptors are scarce. */
const HTTP_PART = 0.25;

interface ClientLimits {
  readonly maxclients: number;
  readonly http: number;
}

interface Wanted extends ClientLimits {
  /** Descriptors available for clients of all protocols. */
  readonly available: number;
}

/** Divides the available descriptors. The unused part of HTTP's share goes to other clients. */
export function divide({ available, maxclients, http }: Wanted): ClientLimits {
  if (available >= maxclients + http) return { maxclients, http };
  const web = Math.min(http, Math.max(1, Math.floor(available * HTTP_PART)));
  return { maxclients: Math.max(1, Math.min(maxclients, available - web)), http: web };
}

/** The descriptors that a server may come to need for itself, beyond those that it has when it begins to listen. */
function reservedFor(config: Config): number {
  const { shards, ioThreads, peers, replicas, join } = config;
  const servers = replicas > 1 || join !== '' ? SERVERS_MAX : 1;
  // Each server has a thread for each shard, and one for snapshots.
  const perServer = RESERVED + (shards + 1) * PER_THREAD + (hasLog(config) ? RESERVED_LOG : 0);
  const threads = (ioThreads - 1) * (PER_THREAD + 1) + scriptThreadsFor(shards) * PER_THREAD;
  const links = parsePeers(peers).length * RESERVED_PEER + (replicas !== 0 || join !== '' ? RESERVED_LINKS : 0);
  return servers * perServer + threads + links;
}

/**
 * Call this once the server has opened its files and ports. Returns the limit on HTTP connections. Throws if no
 * descriptor is left for a client.
 */
export function limitClients(config: LiveConfig, log: Logger, hasHttp: boolean): number {
  const { current } = config;
  const limit = openFilesLimit();
  if (limit === undefined) return current.httpMaxConnections;
  const needed = (openFiles() ?? USUALLY_OPEN) + reservedFor(current);
  const available = limit - needed;
  if (available < 1) {
    throw new Error(
      `the system lets it open ${limit} files, and it needs ${needed} before any client. ` +
        "Raise 'ulimit -n' or LimitNOFILE, or lower shards and io-threads",
    );
  }
  const wanted = { available, maxclients: current.maxclients, http: hasHttp ? current.httpMaxConnections : 0 };
  const { maxclients, http } = divide(wanted);
  if (maxclients < wanted.maxclients) {
    config.set([['maxclients', String(maxclients)]]);
    log.warning(
      `Current maximum open files is ${limit}. maxclients has been reduced to ${maxclients} to compensate for low ulimit. ` +
        "If you need higher maxclients increase 'ulimit -n'.",
    );
  }
  if (http < wanted.http) {
    log.warning(
      `There can be ${http} HTTP connections, not ${wanted.http}: the system lets the server open ${limit} files`,
      { action: "raise 'ulimit -n' or LimitNOFILE, or lower http-max-connections" },
    );
  }
  const most = Math.max(1, available - http);
  config.on('maxclients', (count) => {
    if (count > most) {
      throw new Error(`The operating system is not able to handle the specified number of clients, try with ${most}`);
    }
  });
  return http;
}
