/**
 * Runs the scripts at the start of a client's input in bursts, bypassing the framer. This is tried only if the client's
 * last request was a script.
 *
 * The short reads of such clients are buffered until the turn ends, so that several clients' scripts run as one burst.
 * A buffered read has had no effect yet, so call `runKept` before processing any later input.
 *
 * Next: transactions/eval/quick.ts.
 */
import { copyWords } from '../../shards/wasm/copy.js';
import type { Engine } from '../../shards/wasm/engine.js';
import type { Connection } from '../connection/connection.js';
import type { AcceptorCommands, AfterBurst, ScriptInput } from './acceptor-requests.js';
import type { Dispatcher } from './dispatcher.js';
import type { UnitReplies } from './unit-replies.js';

const KEPT_READS_MAX = 32;
/** The longest read that is kept, a multiple of 8. A longer one is enough work for a burst of its own. */
const KEPT_BYTES = 512;

export interface ScriptIntakeOptions {
  readonly engine: Engine;
  readonly dispatcher: Dispatcher;
  readonly commands: Pick<AcceptorCommands, 'takeScripts'>;
  readonly units: UnitReplies;
  /** Whether the server lets the kept reads run as one burst. */
  readonly mayShareBurst: () => boolean;
  /** Whether a request of the connection is parked, or its output has to drain first. */
  readonly mustWait: (connection: Connection) => boolean;
  readonly noteRead: (connection: Connection) => void;
  /** Takes what that burst has left of a kept read, between two addresses in the engine's memory. */
  readonly readRest: (connection: Connection, start: number, end: number) => void;
}

export class ScriptIntake {
  readonly #options: ScriptIntakeOptions;
  /** KEPT_BYTES for each kept read, in the engine's memory. */
  #keptWords!: BigInt64Array;
  readonly #keptAddress: number;
  /** The objects are reused. The first `keptReads` are in use. */
  readonly #kept: ScriptInput[] = [];
  keptReads = 0;
  #isScheduled = false;

  constructor(options: ScriptIntakeOptions) {
    const { engine } = options;
    this.#options = options;
    this.#keptAddress = engine.exports.takeRoom(KEPT_READS_MAX * KEPT_BYTES) >>> 0;
    engine.follow(() => {
      this.#keptWords = new BigInt64Array(engine.memory.buffer, this.#keptAddress, (KEPT_READS_MAX * KEPT_BYTES) / 8);
    });
  }

  /** Keeps a read from the byte offset `at` of `words`, or returns false. The read buffer must be free. */
  keep(connection: Connection, words: BigInt64Array, at: number, length: number): boolean {
    if (length > KEPT_BYTES) return false;
    if (this.keptReads === KEPT_READS_MAX) this.runKept();
    const offset = this.keptReads * KEPT_BYTES;
    copyWords(this.#keptWords, offset >> 3, words, at >> 3, (length + 7) >> 3);
    if (this.keptReads === this.#kept.length) this.#kept.push({ connection, at: 0, end: 0 });
    const input = this.#kept[this.keptReads++] as ScriptInput;
    input.connection = connection;
    input.at = this.#keptAddress + offset;
    input.end = input.at + length;
    if (!this.#isScheduled) this.#options.dispatcher.beforeTurn(this.#endTurn);
    this.#isScheduled = true;
    return true;
  }

  readonly #endTurn = (): void => {
    this.#isScheduled = false;
    this.#options.units.endTurnWith(this.runKept);
  };

  /** Runs the kept reads: one burst for the scripts at their start, then the rest. The read buffer must be free. */
  readonly runKept = (): void => {
    const count = this.keptReads;
    if (count === 0) return;
    this.keptReads = 0;
    if (this.#options.mayShareBurst()) this.#runSharedBurst(count);
    for (let i = 0; i < count; i++) {
      const { connection, at, end } = this.#kept[i] as ScriptInput;
      if (at !== end && !connection.closed) this.#options.readRest(connection, at, end);
    }
  };

  #runSharedBurst(count: number): void {
    const { commands, units, noteRead } = this.#options;
    let ready = 0;
    for (; ready < count; ready++) {
      const { connection } = this.#kept[ready] as ScriptInput;
      if (!connection.runsScripts || connection.unframed.head !== undefined || !this.#isNext(connection)) break;
      noteRead(connection);
    }
    if (ready === 0) return;
    units.isFraming = true;
    commands.takeScripts(this.#kept, ready, false);
    units.isFraming = false;
    units.endRead();
  }

  /**
   * Runs the scripts at the start of one client's input, and returns where the rest begins. With `mayYield`, a client
   * that has used up its slice waits for the next turn.
   */
  take(connection: Connection, at: number, end: number, mayYield: boolean): number {
    if (at === end || !this.#isNext(connection)) return at;
    const input = { connection, at, end };
    const inputs = [input];
    let next: AfterBurst;
    do next = this.#options.commands.takeScripts(inputs, 1, mayYield);
    while (next === 'burst' && input.at !== end && this.#isNext(connection));
    if (next === 'next turn' && input.at !== end) connection.yieldToOthers();
    else connection.runsScripts = input.at !== at;
    return input.at;
  }

  /** Whether the connection's next request may run now: its earlier ones are answered, and all others are placed. */
  #isNext(connection: Connection): boolean {
    const { dispatcher, mustWait } = this.#options;
    if (connection.staged !== 0 || connection.exchanges.length !== 0) return false;
    dispatcher.flushStaged();
    if (!dispatcher.order.isAllPlaced && !dispatcher.order.admits(false)) return false;
    return !connection.closed && !connection.isWaiting && !mustWait(connection);
  }
}
