/**
 * Answers a plain read as if its keys did not exist: if the cluster has given their group up, or with
 * `cluster-miss-when-down` if that cannot be reached. Each place that can refuse a read asks here first.
 */
import { isWord } from '../../config/commands/find-keys.js';
import type { Command } from '../../config/commands/table.js';
import { type Config, isDiskless, type LiveConfig } from '../../config/index.js';
import { STRICT_READS } from '../../config/options/forwarding.js';
import { CONN_CLUSTERED, CONN_REDIRECTED } from '../../engine/layout/connection.js';
import { SetOf, type Value } from '../../rings/messages/value.js';
import type { Connection } from '../connection/connection.js';
import type { ConnectionRecords } from '../connection/connection-records.js';
import { encodeReply } from '../connection/resp.js';
import type { Clients } from './clients.js';
import { missReply } from './memcached-replies.js';

/** The error of a request whose group a cluster without disks has given up. Its keys are gone for good. */
export const GROUP_LOST = "CLUSTERDOWN the key's group is lost, and another one is about to take its place";

/** Whether a lookup waits for a group that is down, for MISS_WAIT_MS, because that may soon be back or given up. */
export const lookupsWait = (config: Config): boolean => config.clusterMissWhenDown || isDiskless(config);

/** Undefined if the arguments make it no plain read. */
type Miss = (args: readonly Uint8Array[]) => Value | undefined;

const each = (names: string, miss: Miss): [string, Miss][] => names.split(' ').map((name) => [name, miss]);
const nulls: Miss = (args) => args.map(() => null);

/**
 * The lookups of a cache. The reads of tools that copy keys (TYPE, DUMP, the scans), of streams and of the cache
 * library are left out, because their callers must know that they have seen nothing.
 */
export const MISSES: ReadonlyMap<string, Miss> = new Map([
  ...each('get hget lindex zscore json.get mget|part', () => null),
  ...each('zrank zrevrank', (args) => (isWord(args[2], 'withscore') ? undefined : null)),
  ...each('exists strlen hexists hlen hstrlen llen scard sismember zcard zcount', () => 0),
  ...each('ttl pttl', () => -2),
  ...each('getrange', () => ''),
  ...each('hkeys hvals lrange zrange zrevrange zrangebyscore zrevrangebyscore', () => []),
  ...each('hgetall', () => new Map()),
  ...each('smembers', () => new SetOf([])),
  ...each('smismember', (args) => args.slice(1).map(() => 0)),
  ...each('mget', nulls),
  ...each('hmget zmscore json.mget', (args) => nulls(args.slice(1))),
]);

export class Misses {
  readonly #config: LiveConfig;
  readonly #clients: Clients;
  readonly #records: ConnectionRecords;
  /** The keys that have been reported missing. */
  count = 0;

  constructor(config: LiveConfig, clients: Clients, records: ConnectionRecords) {
    this.#config = config;
    this.#clients = clients;
    this.#records = records;
  }

  /** Whether this error of the connection's reads becomes a miss. */
  replaces(connection: Connection, error: string): boolean {
    const isMiss =
      error === GROUP_LOST || (this.#config.current.clusterMissWhenDown && error.startsWith('CLUSTERDOWN '));
    return isMiss && this.#takesMisses(connection);
  }

  /** A client that tracks keys would keep the miss. */
  #takesMisses(connection: Connection): boolean {
    if ((this.#records.flags(connection) & (CONN_CLUSTERED | CONN_REDIRECTED)) !== 0) return false;
    const client = this.#clients.find(connection);
    // A datagram has no client.
    if (client === undefined) return !connection.closed;
    const { isLink, isInternal, tracking, watcher, name } = client;
    return !isLink && !isInternal && tracking === undefined && watcher === undefined && !name.startsWith(STRICT_READS);
  }

  /** Whether the request may be a lookup that waits instead of getting this error. */
  waits(connection: Connection, command: Command, error: string): boolean {
    if (!lookupsWait(this.#config.current) || !error.startsWith('CLUSTERDOWN ')) return false;
    if (connection.hops === 0 && !this.#takesMisses(connection)) return false;
    return connection.isMemcached ? !command.flags.has('write') : MISSES.has(command.name);
  }

  /** The reply that takes the place of `error`, if any does. */
  replyTo(connection: Connection, error: string, command: Command, args: readonly Uint8Array[]): Buffer | undefined {
    if (!this.replaces(connection, error)) return undefined;
    const value = MISSES.get(command.name)?.(args);
    const reply =
      value === undefined ? missReply(command, args) : encodeReply(value, this.#records.protocol(connection));
    const last = command.keys[0]?.last ?? 0;
    if (reply !== undefined) this.count += last < 0 ? args.length + 1 + last : 1;
    return reply;
  }
}
