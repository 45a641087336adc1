/**
 * A bounded stream of bytes from one thread to another, in shared memory. It carries a snapshot that goes to no file.
 * The snapshot and loading threads block on it; threads with an event loop poll it.
 */

const WRITTEN = 0;
const READ = 1;
const STATE = 2;
const HEADER_BYTES = 16;

const OPEN = 0;
const ENDED = 1;
const BROKEN = 2;
/** A blocked thread looks at the state this often. */
const WAIT_MS = 20;

export class BytePipe {
  readonly buffer: SharedArrayBuffer;
  readonly #words: Int32Array;
  readonly #bytes: Uint8Array;

  /** `capacity` must be a power of two. */
  static withCapacity(capacity: number): BytePipe {
    return new BytePipe(new SharedArrayBuffer(HEADER_BYTES + capacity));
  }

  constructor(buffer: SharedArrayBuffer) {
    this.buffer = buffer;
    this.#words = new Int32Array(buffer, 0, HEADER_BYTES / 4);
    this.#bytes = new Uint8Array(buffer, HEADER_BYTES);
  }

  /** The bytes that can be read now. */
  get length(): number {
    return (Atomics.load(this.#words, WRITTEN) - Atomics.load(this.#words, READ)) | 0;
  }

  get room(): number {
    return this.#bytes.length - this.length;
  }

  /** The writer has written its last byte. */
  end(): void {
    Atomics.compareExchange(this.#words, STATE, OPEN, ENDED);
    Atomics.notify(this.#words, WRITTEN);
  }

  /** Either side gives up. The other side's blocking calls then throw. */
  break(): void {
    Atomics.store(this.#words, STATE, BROKEN);
  }

  /** Returns how many of the bytes there was room for. */
  write(source: Uint8Array): number {
    const at = Atomics.load(this.#words, WRITTEN) & (this.#bytes.length - 1);
    const count = Math.min(source.length, this.room);
    const first = Math.min(count, this.#bytes.length - at);
    this.#bytes.set(source.subarray(0, first), at);
    this.#bytes.set(source.subarray(first, count));
    this.#advance(WRITTEN, count);
    return count;
  }

  /** Returns how many bytes there were. */
  read(target: Uint8Array): number {
    const at = Atomics.load(this.#words, READ) & (this.#bytes.length - 1);
    const count = Math.min(target.length, this.length);
    const first = Math.min(count, this.#bytes.length - at);
    target.set(this.#bytes.subarray(at, at + first));
    target.set(this.#bytes.subarray(0, count - first), first);
    this.#advance(READ, count);
    return count;
  }

  /** Blocks until all is written. `check` is called meanwhile, and may throw. */
  writeAll(source: Uint8Array, check: () => void): void {
    for (let at = 0; at < source.length;) {
      const read = Atomics.load(this.#words, READ);
      this.#state();
      const count = this.write(source.subarray(at));
      at += count;
      if (count !== 0) continue;
      check();
      Atomics.wait(this.#words, READ, read, WAIT_MS);
    }
  }

  /** Blocks until there are bytes. Returns 0 at the end. */
  readSome(target: Uint8Array): number {
    for (;;) {
      const written = Atomics.load(this.#words, WRITTEN);
      const isEnded = this.#state() === ENDED;
      const count = this.read(target);
      if (count !== 0 || isEnded) return count;
      Atomics.wait(this.#words, WRITTEN, written, WAIT_MS);
    }
  }

  #state(): number {
    const state = Atomics.load(this.#words, STATE);
    if (state === BROKEN) throw new Error('the transfer was given up');
    return state;
  }

  #advance(word: number, count: number): void {
    if (count === 0) return;
    Atomics.add(this.#words, word, count);
    Atomics.notify(this.#words, word);
  }
}
