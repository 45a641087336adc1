/**
 * Clients must leave some open files to the server, above all to its log. Where the system allows fewer than the options ask for,
 * `maxclients` is lowered, as in Redis, and so is the number of HTTP connections.
 */

import type { LiveConfig } from '../config/index.js';
import { openFiles, openFilesLimit } from '../files/open-files.js';
import type { Logger } from '../logger/index.js';

/** For files that are opened later: of the log, snapshots, a new configuration; and for clients that are being turned away. */
const RESERVED = 32;
/** More of them for a log, which keeps its segments open, and for each peer. */
const RESERVED_LOG = 12;
const RESERVED_PEER = 4;
/** Of a thread that may not have started yet. */
const PER_THREAD = 4;
/** Of a process whose open files can't be counted. */
const USUALLY_OPEN = 48;
/** What HTTP gets when there are not enough for all. */
const HTTP_PART = 0.25;

interface ClientLimits {
  readonly maxclients: number;
  readonly http: number;
}

interface Wanted extends ClientLimits {
  /** For clients of all kinds. */
  readonly available: number;
}

/** Divides what there is. What is not wanted of HTTP's part goes to the others. */
export function divide({ available, maxclients, http }: Wanted): ClientLimits {
  if (available >= maxclients + http) return { maxclients, http };
  const web = Math.min(http, Math.max(1, Math.floor(available * HTTP_PART)));
  return { maxclients: Math.max(1, Math.min(maxclients, available - web)), http: web };
}

/** To be called when the server has opened what it needs. Returns how many HTTP connections there may be. */
export function limitClients(config: LiveConfig, log: Logger, hasHttp: boolean): number {
  const { current } = config;
  const limit = openFilesLimit();
  if (limit === undefined) return current.httpMaxConnections;
  const { shards, appendonly, clusterEnabled, peers } = current;
  const reserved =
    RESERVED + shards * PER_THREAD + (appendonly || clusterEnabled ? RESERVED_LOG : 0) + peers.length * RESERVED_PEER;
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
