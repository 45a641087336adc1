/**
 * Chunks of equal size for a table that may grow by many megabytes at once. V8 starts a full garbage collection for
 * about every 8 MB of new ArrayBuffers, but does not count SharedArrayBuffers. For the same reason it is in no hurry to
 * free them, so released chunks are reused until it does.
 */
export class ChunkPool {
  readonly #words: number;
  #spare: WeakRef<Int32Array[]> | undefined;

  constructor(words: number) {
    this.#words = words;
  }

  /** Returns a chunk of zeros. */
  take(): Int32Array {
    return this.#spare?.deref()?.pop()?.fill(0) ?? new Int32Array(new SharedArrayBuffer(this.#words * 4));
  }

  release(chunks: readonly Int32Array[]): void {
    this.#spare = new WeakRef(chunks.concat(this.#spare?.deref() ?? []));
  }
}
