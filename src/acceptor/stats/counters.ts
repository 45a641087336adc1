/**
 * Server-wide counters for INFO, summed over the shards and the acceptor. They run from startup or from the last CONFIG
 * RESETSTAT, which stores a baseline to subtract.
 */

import { STATS } from '../../engine/layout/memory.js';
import {
  STAT_COMMANDS,
  STAT_COMPRESSIONS,
  STAT_DIRTY,
  STAT_EVICTED,
  STAT_EXPANSIONS,
  STAT_EXPIRED,
  STAT_EXPIRED_FIELDS,
  STAT_HITS,
  STAT_JOBS,
  STAT_LAZY_FREED,
  STAT_MISSES,
  STAT_MOVED,
} from '../../engine/layout/stats.js';
import type { Engine } from '../../shards/wasm/engine.js';
import type { Clients } from '../clients/clients.js';
import type { ShardPort } from '../shards/shard-port.js';
import type { CommandStats } from './command-stats.js';

export interface Traffic {
  /** `in` and `out` are bytes; `reads` counts socket reads. */
  readonly in: number;
  readonly out: number;
  readonly reads: number;
}

const SHARD_COUNTERS = {
  /** Keyspace look-ups. */
  hits: STAT_HITS,
  misses: STAT_MISSES,
  expired: STAT_EXPIRED,
  expiredFields: STAT_EXPIRED_FIELDS,
  compressions: STAT_COMPRESSIONS,
  expansions: STAT_EXPANSIONS,
  evicted: STAT_EVICTED,
  /** Requests that ran in slices. */
  jobs: STAT_JOBS,
  /** Blocks that compaction has moved. */
  moved: STAT_MOVED,
  /** Items of flushed databases that were freed in the background. */
  lazyFreed: STAT_LAZY_FREED,
} as const;
type ShardCounter = keyof typeof SHARD_COUNTERS;

export type Totals = Readonly<
  Record<
    | ShardCounter
    | 'commands'
    | 'accepted'
    | 'rejected'
    | 'inputLimitClosed'
    | 'outputLimitClosed'
    | 'bytesIn'
    | 'bytesOut'
    | 'reads',
    number
  >
>;

export class Counters {
  readonly #ports: readonly ShardPort[];
  /** Correction for split requests, which the shards count once per part (engine/layout/stats.ts). */
  readonly #splitCommands: BigInt64Array;
  readonly #clients: Clients;
  readonly #stats: CommandStats;
  readonly #traffic: () => Traffic;
  #before: Totals | undefined;

  constructor(
    ports: readonly ShardPort[],
    acceptor: Engine,
    clients: Clients,
    stats: CommandStats,
    traffic: () => Traffic,
  ) {
    this.#ports = ports;
    this.#splitCommands = new BigInt64Array(acceptor.memory.buffer, STATS + STAT_COMMANDS, 1);
    this.#clients = clients;
    this.#stats = stats;
    this.#traffic = traffic;
  }

  /** Since the last reset. */
  totals(): Totals {
    const now = this.#now();
    const names = Object.keys(now) as (keyof Totals)[];
    return Object.fromEntries(names.map((name) => [name, now[name] - (this.#before?.[name] ?? 0)])) as Totals;
  }

  reset(): void {
    this.#before = this.#now();
  }

  /** Commands and network bytes since startup. Not affected by `reset`. */
  flow(): { readonly commands: number; readonly bytesIn: number; readonly bytesOut: number } {
    const { in: bytesIn, out: bytesOut } = this.#traffic();
    const commands = this.sum(STAT_COMMANDS) + Number(this.#splitCommands[0]) + this.#stats.ownCalls;
    return { commands, bytesIn, bytesOut };
  }

  /** The data of this node's guests. Their host keeps it up to date. */
  guestBytes = 0;

  /** Current size of the data in all shards. */
  get usedBytes(): number {
    return this.#ports.reduce((sum, { engine }) => sum + engine.exports.usedBytes(), 0);
  }

  /** Without what is deleted or belongs to a snapshot: what decides whether a write is refused. */
  get liveBytes(): number {
    return this.#ports.reduce((sum, { engine }) => sum + engine.exports.liveBytes(), 0);
  }

  /** With the data of this node's guests: what `maxmemory` limits. */
  get nodeBytes(): number {
    return this.usedBytes + this.guestBytes;
  }

  /** Data changes since startup. Saving does not reset the count. */
  get changes(): number {
    return this.sum(STAT_DIRTY);
  }

  #now(): Totals {
    const shards = Object.entries(SHARD_COUNTERS).map(([name, offset]) => [name, this.sum(offset)]);
    const { accepted, rejected, inputLimitClosed, outputLimitClosed } = this.#clients;
    const flow = this.flow();
    const { reads } = this.#traffic();
    return { ...Object.fromEntries(shards), ...flow, accepted, rejected, inputLimitClosed, outputLimitClosed, reads };
  }

  /** A counter STAT_... of all shards, since startup. */
  sum(offset: number): number {
    let sum = 0;
    for (const { engine } of this.#ports) sum += Number(new BigUint64Array(engine.memory.buffer, STATS + offset, 1)[0]);
    return sum;
  }
}
