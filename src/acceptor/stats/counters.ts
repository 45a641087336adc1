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

export interface Totals {
  /** Keyspace look-ups. */
  hits: number;
  misses: number;
  expired: number;
  expiredFields: number;
  compressions: number;
  expansions: number;
  evicted: number;
  /** Requests that ran in slices. */
  jobs: number;
  /** Blocks that compaction has moved. */
  moved: number;
  /** Items of flushed databases that were freed in the background. */
  lazyFreed: number;
  commands: number;
  accepted: number;
  rejected: number;
  inputLimitClosed: number;
  outputLimitClosed: number;
  bytesIn: number;
  bytesOut: number;
  reads: number;
}

export class Counters {
  readonly #ports: readonly ShardPort[];
  /** Correction for split requests, which the shards count once per part (engine/layout/stats.ts). */
  #splitCommands!: BigInt64Array;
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
    acceptor.follow(() => {
      this.#splitCommands = new BigInt64Array(acceptor.memory.buffer, STATS + STAT_COMMANDS, 1);
    });
    this.#clients = clients;
    this.#stats = stats;
    this.#traffic = traffic;
  }

  /** Since the last reset. */
  totals(): Totals {
    const now = this.#now();
    const before = this.#before;
    if (before !== undefined) for (const name of Object.keys(now) as (keyof Totals)[]) now[name] -= before[name];
    return now;
  }

  reset(): void {
    this.#before = this.#now();
  }

  /** Commands and network bytes since startup. Not affected by `reset`. */
  flow(): Pick<Totals, 'commands' | 'bytesIn' | 'bytesOut' | 'reads'> {
    const { in: bytesIn, out: bytesOut, reads } = this.#traffic();
    const commands = this.sum(STAT_COMMANDS) + Number(this.#splitCommands[0]) + this.#stats.ownCalls;
    return { commands, bytesIn, bytesOut, reads };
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
    const { accepted, rejected, inputLimitClosed, outputLimitClosed } = this.#clients;
    const { commands, bytesIn, bytesOut, reads } = this.flow();
    return {
      hits: this.sum(STAT_HITS),
      misses: this.sum(STAT_MISSES),
      expired: this.sum(STAT_EXPIRED),
      expiredFields: this.sum(STAT_EXPIRED_FIELDS),
      compressions: this.sum(STAT_COMPRESSIONS),
      expansions: this.sum(STAT_EXPANSIONS),
      evicted: this.sum(STAT_EVICTED),
      jobs: this.sum(STAT_JOBS),
      moved: this.sum(STAT_MOVED),
      lazyFreed: this.sum(STAT_LAZY_FREED),
      commands,
      accepted,
      rejected,
      inputLimitClosed,
      outputLimitClosed,
      bytesIn,
      bytesOut,
      reads,
    };
  }

  /** A counter STAT_... of all shards, since startup. */
  sum(offset: number): number {
    let sum = 0;
    for (const { engine } of this.#ports) sum += Number(countersOf(engine)[offset / 8]);
    return sum;
  }
}

/** By memory, because a shard may get another. A counter must be read in one piece, while its shard's thread writes it. */
const VIEWS = new WeakMap<Uint8Array, BigUint64Array>();

function countersOf({ bytes }: Engine): BigUint64Array {
  if (!VIEWS.has(bytes)) VIEWS.set(bytes, new BigUint64Array(bytes.buffer, STATS));
  return VIEWS.get(bytes) as BigUint64Array;
}
