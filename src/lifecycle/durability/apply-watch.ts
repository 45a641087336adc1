/**
 * Watches how the log is applied. It times the entries that the main thread applies, for compaction
 * (consensus/compaction/taking.ts). And it names the entry at which a start hangs or fails.
 */
import type { ShardPort } from '../../acceptor/shards/shard-port.js';
import type { Logger } from '../../base/logger/index.js';
import type { FromConsensus, ToConsensus } from '../../rings/messages/consensus.js';
import { applyMicros } from '../../rings/shard-rings.js';

/** A start that has been at one entry for this long says so. */
const STUCK_MS = 5000;
/** A replay pays a round trip between threads for each local change. */
const ROUND_TRIP_MICROS = 100;

export interface ApplyWatchOptions {
  readonly ports: readonly ShardPort[];
  readonly log: Pick<Logger, 'warning'>;
  /** The log's directory. */
  readonly directory: string;
  /** Monotonic milliseconds. */
  readonly elapsed: () => number;
}

export class ApplyWatch {
  readonly #options: ApplyWatchOptions;
  /** When the main thread got the entries that it is applying; -1 if there are none. */
  #begunAt = -1;
  #isStarting = true;
  /** The entry that was running at the last look, and since when. */
  #seenIndex = 0;
  #seenAt = 0;

  constructor(options: ApplyWatchOptions) {
    this.#options = options;
  }

  /** Call with each message from the consensus thread, before it is handled. */
  received({ type }: FromConsensus): void {
    if (type === 'local' || type === 'units') this.#begunAt = this.#options.elapsed();
    if (type === 'local') this.#count(ROUND_TRIP_MICROS);
    else if (type === 'recovered') this.#isStarting = false;
    else if (type === 'status' && this.#isStarting) this.#look();
  }

  /** Call with each message to the consensus thread. */
  sent({ type }: ToConsensus): void {
    if (type !== 'local-done' || this.#begunAt < 0) return;
    this.#count((this.#options.elapsed() - this.#begunAt) * 1000);
    this.#begunAt = -1;
  }

  /** Adds the entry to the reason for which the server ends or halts, if one has failed, or is running during the start. */
  explain(reason: string): string {
    const failed = this.#options.ports.filter(({ engine }) => engine.exports.logFailures() !== 0);
    const index = failed.length !== 0 ? Math.min(...failed.map(indexOf)) : this.#isStarting ? this.#running() : 0;
    return index === 0 ? reason : `${reason}. This happened at entry ${index} of the log; ${this.#advice(index)}`;
  }

  #count(micros: number): void {
    const [first] = this.#options.ports;
    if (first !== undefined) applyMicros(first.engine.words).add(Math.round(micros));
  }

  /** The earliest entry that is being applied; 0 if there is none. */
  #running(): number {
    const { ports } = this.#options;
    const busy = ports.filter(({ committed }) => !committed.isDone);
    if (busy.length !== 0) return Math.min(...busy.map(indexOf));
    return this.#begunAt < 0 ? 0 : Math.max(...ports.map(indexOf));
  }

  #look(): void {
    const { log, elapsed } = this.#options;
    const index = this.#running();
    if (index !== this.#seenIndex) {
      this.#seenIndex = index;
      this.#seenAt = elapsed();
    } else if (index !== 0 && elapsed() - this.#seenAt >= STUCK_MS) {
      this.#seenAt = Number.POSITIVE_INFINITY;
      const action = `wait, or stop the server; ${this.#advice(index)}`;
      log.warning(`the start has been at entry ${index} of the log for ${STUCK_MS / 1000} s`, { action });
    }
  }

  #advice(index: number): string {
    return `to see it and how to leave it out, run: ringshard log skip ${this.#options.directory} ${index}`;
  }
}

function indexOf({ engine }: ShardPort): number {
  return engine.exports.logIndex();
}
