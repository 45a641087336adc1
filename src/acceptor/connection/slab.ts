/**
 * A bump allocator for encoded messages that go to several clients. They are stored back to back, so a client's
 * messages of one turn usually form one range, shared by all subscribers. Space is reused once no socket needs it.
 */
const SLAB_SIZE = 256 * 1024;
/** Texts of at least this size get their own buffer. */
const OWN_MIN = SLAB_SIZE / 4;

/** A range of a buffer. */
export interface Text {
  readonly bytes: Buffer;
  readonly start: number;
  readonly end: number;
}

/** Wraps a whole buffer, which must not be a slab. */
export function wholeOf(bytes: Buffer): Text {
  return { bytes, start: 0, end: bytes.length };
}

export class Slab implements Text {
  /** Empty until it is first used. */
  #slab = Buffer.allocUnsafeSlow(0);
  #used = 0;
  /** Sockets may still need the bytes before this offset. */
  #kept = 0;
  /** The range that `begin` allocated last. */
  bytes = this.#slab;
  start = 0;
  end = 0;

  /** Allocates `size` bytes for the caller to fill. */
  begin(size: number): this {
    if (size >= OWN_MIN) {
      this.bytes = Buffer.allocUnsafeSlow(size);
      this.start = 0;
      this.end = size;
      return this;
    }
    if (this.#used + size > this.#slab.length) {
      this.#slab = Buffer.allocUnsafeSlow(SLAB_SIZE);
      this.#used = 0;
      this.#kept = 0;
    }
    this.bytes = this.#slab;
    this.start = this.#used;
    this.#used += size;
    this.end = this.#used;
    return this;
  }

  /** Bytes allocated in the current slab. */
  get used(): number {
    return this.#used;
  }

  /** Call after all texts have been written to sockets. `kept`: some of those writes are still pending. */
  reuse(kept: boolean): void {
    if (kept) this.#kept = this.#used;
    else this.#used = this.#kept;
  }
}

/** Whether a buffer may be a slab, whose bytes change when the turn is over. */
export function isSlab(buffer: Buffer): boolean {
  return buffer.length === SLAB_SIZE;
}
