/**
 * Enforces `database-maxmemory` across the shards. It adds up each limited database's bytes, closes the gate for those
 * that are full, and divides each limit into a quota per shard. Whatever exceeds a quota is evicted by the shard
 * (engine/eviction/limits.ts), or with a log by the leader (replication/memory/evictor.ts).
 *
 * Sizes and quotas are single words in the shards' memories, so no lock is needed.
 */
import { databasesWithRules, type LiveConfig, limitOf, policyOf } from '../../config/index.js';
import type { Gate } from '../scheduling/gate.js';
import type { ShardPort } from './shard-port.js';

export interface LimitParts {
  readonly databaseLimits: DatabaseLimits;
}

export interface DatabaseLimitsOptions {
  readonly config: LiveConfig;
  readonly ports: readonly ShardPort[];
  readonly gate: Gate;
  /** What runs before any input is framed (turn/input.ts). */
  readonly checks: Set<() => void>;
  readonly keepsLog: () => boolean;
  /** Whether the shards hold data of a dry run, which may be undone. */
  readonly isTentative: () => boolean;
}

/** A database with a limit, and its figures as of the last review. */
export interface LimitedDatabase {
  readonly database: number;
  readonly limit: number;
  readonly evicts: 'any' | 'volatile' | 'none';
  /** The bytes over the limit, and the evictable ones among them. Negative if there is room. */
  over: number;
  excess: number;
  /**
   * With a log: it has stayed far over the limit for so long that its writers get OOM, although it has evictable keys.
   * That happens on a follower whose leader has a higher limit. Set by replication/memory/evictor.ts.
   */
  isStuck: boolean;
  /** The bytes over the quota, by shard. */
  readonly excesses: Float64Array;
}

export class DatabaseLimits {
  readonly #options: DatabaseLimitsOptions;
  /** By shard, for the database under review: its bytes, and those that its policy may evict. */
  readonly #bytes: Float64Array;
  readonly #evictable: Float64Array;
  limited: readonly LimitedDatabase[] = [];

  constructor(options: DatabaseLimitsOptions) {
    this.#options = options;
    this.#bytes = new Float64Array(options.ports.length);
    this.#evictable = new Float64Array(options.ports.length);
    this.#readOptions();
    // Deferred until CONFIG SET has applied all its options or rolled them back.
    const again = () =>
      queueMicrotask(() => {
        this.#readOptions();
        this.review();
      });
    for (const name of ['maxmemory-policy', 'database-maxmemory', 'database-maxmemory-policy'] as const)
      options.config.on(name, again);
  }

  #readOptions(): void {
    const { config, ports, gate, checks } = this.#options;
    this.limited = databasesWithRules(config.current).flatMap((database) => {
      const limit = limitOf(config.current, database);
      const policy = policyOf(config.current, database);
      const evicts = policy === 'noeviction' ? 'none' : policy.startsWith('volatile') ? 'volatile' : 'any';
      const excesses = new Float64Array(ports.length);
      return limit === 0 ? [] : [{ database, limit, evicts, over: 0, excess: 0, isStuck: false, excesses }];
    });
    for (let database = 0; database < config.current.databases; database++) gate.setFull(database, false);
    if (this.limited.length === 0) checks.delete(this.review);
    else checks.add(this.review);
  }

  /** Runs before requests are framed. Call it periodically too. */
  readonly review = (): void => {
    if (this.limited.length === 0 || this.#options.isTentative()) return;
    for (const limited of this.limited) this.#review(limited);
  };

  #review(limited: LimitedDatabase): void {
    const { ports, gate } = this.#options;
    const { database, limit, evicts } = limited;
    let total = 0;
    let evictable = 0;
    for (const { shard, engine } of ports) {
      const { exports } = engine;
      const bytes = exports.bytesIn(database);
      // Keys with an expiry are taken to be of average size.
      const part =
        evicts === 'volatile'
          ? exports.volatileKeysIn(database) / (exports.keysIn(database) || 1)
          : +(evicts === 'any');
      this.#bytes[shard] = bytes;
      this.#evictable[shard] = bytes * part;
      total += bytes;
      evictable += bytes * part;
    }
    limited.over = total - limit;
    limited.excess = Math.min(limited.over, evictable);
    gate.setFull(database, total > limit && (evictable === 0 || limited.isStuck));
    if (evicts !== 'none') this.#divide(limited, limit - total, Math.max(0, limit - total + evictable));
  }

  /**
   * Sets the quotas. Any shard may take the `free` bytes, and each may always grow to an even share of the `room` for
   * evictable keys. Over the limit, the shards with the most such keys give way.
   */
  #divide({ database, excesses }: LimitedDatabase, free: number, room: number): void {
    const { ports, keepsLog } = this.#options;
    const share = free >= 0 ? room / ports.length : fairShare(this.#evictable, room);
    for (const port of ports) {
      const bytes = this.#bytes[port.shard] as number;
      const quota = Math.max(bytes - (this.#evictable[port.shard] as number) + share, free >= 0 ? bytes + free : 0);
      port.engine.exports.setQuota(database, quota);
      excesses[port.shard] = bytes - quota;
      // A shard without requests evicts in its housekeeping.
      if (bytes > quota && !keepsLog()) port.isUntidy = true;
    }
  }
}

/** Max-min fairness: the size to which the larger of `sizes` must be cut, so that they add up to `room`. */
function fairShare(sizes: Float64Array, room: number): number {
  for (let share = room / sizes.length; ;) {
    let left = room;
    let larger = 0;
    for (const size of sizes) {
      if (size > share) larger++;
      else left -= size;
    }
    if (larger === 0 || left / larger <= share) return share;
    share = left / larger;
  }
}
