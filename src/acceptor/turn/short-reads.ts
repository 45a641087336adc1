/**
 * Keeps short reads until the turn ends, and then handles them one after another. The framer's code stays in the CPU's
 * caches when no system call comes between, and the scripts of all clients can form one burst. A kept read has had no
 * effect yet, and every later read of a TCP socket comes after it.
 *
 * Next: transactions/eval/quick.ts for the scripts at the start, and `received` in framing.ts for the rest.
 */
import { copyWords } from '../../shards/wasm/copy.js';
import type { Engine } from '../../shards/wasm/engine.js';
import type { Connection } from '../connection/connection.js';
import type { ScriptInput } from './acceptor-requests.js';
import type { Dispatcher } from './dispatcher.js';
import type { UnitReplies } from './unit-replies.js';

const READS_MAX = 32;
/** The longest read that is kept, a multiple of 8. A longer one is enough work to be framed by itself. */
const SHORT_BYTES = 512;

export interface ShortReadsOptions {
  readonly engine: Engine;
  readonly dispatcher: Dispatcher;
  readonly units: UnitReplies;
  readonly readBuffer: Uint8Array;
  /** Tries one burst from the first `count` inputs. */
  readonly burst: (inputs: readonly ScriptInput[], count: number) => void;
  /** Handles `length` bytes in the read buffer. */
  readonly received: (connection: Connection, length: number) => void;
}

export class ShortReads {
  readonly #options: ShortReadsOptions;
  /** A place of SHORT_BYTES for each read, in the engine's memory. */
  readonly #places: BigInt64Array;
  readonly #address: number;
  readonly #readWords: BigInt64Array;
  /** The objects are reused. The first `#count` are in use. */
  readonly #inputs: ScriptInput[] = [];
  #count = 0;
  #isScheduled = false;

  constructor(options: ShortReadsOptions) {
    const { exports, memory } = options.engine;
    this.#options = options;
    this.#address = exports.takeRoom(READS_MAX * SHORT_BYTES) >>> 0;
    this.#places = new BigInt64Array(memory.buffer, this.#address, (READS_MAX * SHORT_BYTES) / 8);
    this.#readWords = new BigInt64Array(memory.buffer, options.readBuffer.byteOffset, SHORT_BYTES / 8);
  }

  /**
   * Takes a read of `length` bytes from word `index` on, or returns false. The read buffer must be free: earlier reads
   * may be run first.
   */
  offer(connection: Connection, words: BigInt64Array, length: number, index = 0): boolean {
    const mayWait = connection.readsMayWait && length <= SHORT_BYTES;
    if (!mayWait || this.#count === READS_MAX) this.run();
    if (mayWait) this.#keep(connection, words, length, index);
    return mayWait;
  }

  #keep(connection: Connection, words: BigInt64Array, length: number, index: number): void {
    const offset = this.#count * SHORT_BYTES;
    copyWords(this.#places, offset >> 3, words, index, (length + 7) >> 3);
    if (this.#count === this.#inputs.length) this.#inputs.push({ connection, at: 0, end: 0 });
    const input = this.#inputs[this.#count++] as ScriptInput;
    input.connection = connection;
    input.at = this.#address + offset;
    input.end = input.at + length;
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#options.dispatcher.beforeTurn(this.#endTurn);
  }

  readonly #endTurn = (): void => {
    this.#isScheduled = false;
    this.#options.units.endTurnWith(() => this.run());
  };

  /** Runs the reads that have been kept. The read buffer must be free. */
  run(): void {
    const count = this.#count;
    if (count === 0) return;
    const { engine, readBuffer, burst, received } = this.#options;
    this.#count = 0;
    burst(this.#inputs, count);
    for (let i = 0; i < count; i++) {
      const { connection, at, end } = this.#inputs[i] as ScriptInput;
      if (at === end || connection.closed) continue;
      if ((at & 7) === 0) copyWords(this.#readWords, 0, this.#places, (at - this.#address) >> 3, (end - at + 7) >> 3);
      else engine.bytes.copyWithin(readBuffer.byteOffset, at, end);
      received(connection, end - at);
    }
  }
}
