/**
 * Keeps clients from using up the file descriptors that the server needs, above all for its log. If the open-file limit
 * is too low for the options, `maxclients` is lowered as in Redis, and so is the limit on HTTP connections.
 */

import { openFiles, openFilesLimit } from '../base/files/open-files.js';
import type { Logger } from '../base/logger/index.js';
import type { LiveConfig } from '../config/index.js';

/** Descriptors for files opened later (log, snapshots, configuration) and for clients being rejected. */
const RESERVED = 32;
/** Extra descriptors for the log, which keeps its segments open, and for each peer. */
const RESERVED_LOG = 12;
const RESERVED_PEER = 4;
/** For the links of a partitioned cluster, which `maxclients` does not count: about a dozen for each other node. */
const RESERVED_LINKS = 128;
/** Descriptors of a thread, which may not have started yet. */
const PER_THREAD = 4;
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

/** Call this once the server has opened its files and ports. Returns the limit on HTTP connections. */
export function limitClients(config: LiveConfig, log: Logger, hasHttp: boolean): number {
  const { current } = config;
  const limit = openFilesLimit();
  if (limit === undefined) return current.httpMaxConnections;
  const { shards, appendonly, clusterEnabled, peers, replicas, join } = current;
  const servers = replicas > 1 || join !== '' ? SERVERS_MAX : 1;
  const perServer = RESERVED + shards * PER_THREAD + (appendonly || clusterEnabled ? RESERVED_LOG : 0);
  const reserved =
    servers * perServer + peers.length * RESERVED_PEER + (replicas !== 0 || join !== '' ? RESERVED_LINKS : 0);
  const available = limit - (openFiles() ?? USUALLY_OPEN) - reserved;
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
