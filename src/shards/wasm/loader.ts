/**
 * Fetches requests that are too large for the ring (engine/job/load.ts). Copies their frames and long arguments from
 * another thread's memory in slices, so that the shard can run other requests in between.
 *
 *   batch   header | u32 memory | u32 address of the frame | u32 bytes of the frame | spare, so that a frame fits
 */
import { bufferOf } from '../../base/system/growing-memory.js';
import { engineCommandId } from '../../config/commands/numbers.js';
import {
  BATCH_FLAGS,
  BATCH_HEADER,
  BATCH_REMOTE,
  FRAME_COMMAND,
  FRAME_HEADER,
  FRAME_SPELLING_SHIFT,
  LOAD_MORE,
} from '../../engine/layout/batch.js';
import { CHUNK_ELSEWHERE, CHUNK_HEADER, CHUNK_NEXT, CHUNK_USED } from '../../engine/layout/chunk.js';
import { copyBytes } from './copy.js';
import type { Engine } from './engine.js';

/** Bytes that are copied at a time. */
const SLICE = 512 * 1024;

/** A copy in progress, into this shard's memory. */
interface Copy {
  from: Uint8Array;
  at: number;
  left: number;
  to: number;
}

/** Header of the `_fail` frame that replaces a request for `command`. */
function headerOfFailure(command: number): number[] {
  return [FRAME_HEADER, engineCommandId('_fail'), 0, command << FRAME_SPELLING_SHIFT, 0, 0];
}

interface Load {
  entry: number;
  memory: number;
  copy: Copy | undefined;
  /** Address of the argument's next chunk, or 0. */
  chunk: number;
}

export class Loader {
  readonly #engine: Engine;
  readonly #memories: readonly (Uint8Array | undefined)[];
  readonly #loads: Load[] = [];

  constructor(engine: Engine, memories: readonly (WebAssembly.Memory | undefined)[]) {
    this.#engine = engine;
    this.#memories = memories.map((memory) => memory && new Uint8Array(bufferOf(memory)));
  }

  /**
   * Suspends the batch at `batch` and starts copying its frame. If memory runs out, rewrites the batch so that the
   * engine answers it with an error, and returns false.
   */
  begin(batch: number): boolean {
    const { unsigned, exports } = this.#engine;
    const at = (batch + BATCH_HEADER) >> 2;
    const memory = unsigned[at] as number;
    const address = unsigned[at + 1] as number;
    const bytes = unsigned[at + 2] as number;
    const entry = exports.loadBegin(batch, bytes) >>> 0;
    if (entry === 0) {
      this.#refuse(batch, new DataView(this.#memory(memory).buffer).getUint16(address + FRAME_COMMAND, true));
      return false;
    }
    const copy = { from: this.#memory(memory), at: address, left: bytes, to: exports.loadFrame(entry) >>> 0 };
    // Copy the header now, so that the engine can already identify the command (engine/job/partial-write.ts).
    copyBytes(this.#engine.bytes, copy.to, copy.from, copy.at, FRAME_HEADER);
    this.#loads.push({ entry, memory, copy, chunk: 0 });
    return true;
  }

  #refuse(batch: number, command: number): void {
    const { bytes, unsigned } = this.#engine;
    bytes[batch + BATCH_FLAGS] = (bytes[batch + BATCH_FLAGS] as number) & ~BATCH_REMOTE;
    unsigned.set(headerOfFailure(command), (batch + BATCH_HEADER) >> 2);
  }

  #memory(number: number): Uint8Array {
    return this.#memories[number] as Uint8Array;
  }

  get isBusy(): boolean {
    return this.#loads.length !== 0;
  }

  /** Drops the loads if the shard was emptied while the acceptor had locked it. */
  forgetLost(): void {
    if (this.#loads.length !== 0 && this.#engine.exports.firstLoad() === 0) this.#loads.length = 0;
  }

  /** Copies a slice; false when there is nothing to load. */
  step(): boolean {
    const load = this.#loads[0];
    if (load === undefined) return false;
    const { copy } = load;
    if (copy !== undefined) {
      this.#copySlice(copy);
      if (copy.left !== 0) return true;
      load.copy = undefined;
    }
    if (load.chunk !== 0) {
      this.#nextChunk(load, copy?.to ?? 0);
    } else if (!this.#nextArgument(load)) {
      this.#loads.shift();
    }
    return true;
  }

  #copySlice(copy: Copy): void {
    const bytes = Math.min(copy.left, SLICE);
    copyBytes(this.#engine.bytes, copy.to, copy.from, copy.at, bytes);
    copy.at += bytes;
    copy.to += bytes;
    copy.left -= bytes;
  }

  /** Begins the next argument; false when the request is complete. */
  #nextArgument(load: Load): boolean {
    const { exports } = this.#engine;
    const to = exports.loadNext(load.entry) >>> 0;
    if (to === 0) return false;
    if (to === LOAD_MORE) return true;
    load.chunk = exports.loadSource(load.entry) >>> 0;
    this.#nextChunk(load, to);
    return true;
  }

  #nextChunk(load: Load, to: number): void {
    const memory = this.#memory(load.memory);
    const view = new DataView(memory.buffer, load.chunk, CHUNK_HEADER + 4);
    const left = view.getUint32(CHUNK_USED, true);
    const elsewhere = view.getUint32(CHUNK_ELSEWHERE, true);
    load.copy =
      elsewhere === 0
        ? { from: memory, at: load.chunk + CHUNK_HEADER, left, to }
        : { from: this.#memory(elsewhere), at: view.getUint32(CHUNK_HEADER, true), left, to };
    load.chunk = view.getUint32(CHUNK_NEXT, true);
  }
}
