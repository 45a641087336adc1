/**
 * Where replies lie while the socket takes them. A write to a socket mostly completes at once; the place is then used for
 * the next reply, while it is still in the processor's cache. When it does not, the socket keeps what it was given, and
 * the pool goes on behind it. A slab is used again when no socket needs anything in it: fresh memory costs a page fault
 * for each 4 KiB, which takes longer than copying a reply there.
 */
import { copyBytes, copyWords, WORDS_MOST } from '../../wasm/copy.js';
import type { ClientSocket } from './client-socket.js';

const SLAB_SIZE = 1024 * 1024;
/** Longer replies are written in pieces of this size. */
export const WRITE_MOST = SLAB_SIZE / 4;
/** Slabs that are kept for later at the most, those that sockets still need apart. */
const FREE_MAX = 32;
const NOTHING = Buffer.alloc(0);

/** Some bytes of a memory. */
export interface Place {
  readonly from: Uint8Array;
  readonly start: number;
  readonly length: number;
}

interface Slab {
  readonly bytes: Buffer;
  readonly words: BigInt64Array;
  /** Its first bytes, by their number up to WORDS_MOST; made when they are first needed. */
  readonly beginnings: (Buffer | undefined)[];
  /** The socket may still need what lies before it. */
  used: number;
  /** Writes out of it of which the socket has not said yet that they are done. */
  writes: number;
  readonly taken: () => void;
}

export class WritePool {
  #slab = this.#newSlab();
  readonly #free: Slab[] = [];
  /** The fewest that were free since the last `trim`. */
  #spare = 0;
  /** The memory that was written from last, and its words. */
  #source: Uint8Array = NOTHING;
  #sourceWords: BigInt64Array = new BigInt64Array(0);

  /** Bytes of slabs that nobody needs now. */
  get idleBytes(): number {
    return this.#free.length * SLAB_SIZE;
  }

  /** Writes a copy of bytes in a memory that will change. */
  write(socket: ClientSocket, from: Uint8Array, start: number, length: number): void {
    const end = start + length;
    for (let at = start; at < end; at += WRITE_MOST) {
      this.#writePiece(socket, from, at, Math.min(WRITE_MOST, end - at));
    }
  }

  #writePiece(socket: ClientSocket, from: Uint8Array, start: number, length: number): void {
    const slab = this.#slabFor(length);
    if (length <= WORDS_MOST && (start & 7) === 0 && this.#hasWords(from)) {
      copyWords(slab.words, slab.used >> 3, this.#sourceWords, start / 8, (length + 7) >> 3);
    } else {
      copyBytes(slab.bytes, slab.used, from, start, length);
    }
    this.#hand(socket, slab, length);
  }

  /** Whether a memory consists of whole words, which `#sourceWords` are then. */
  #hasWords(from: Uint8Array): boolean {
    if (from === this.#source) return true;
    if (((from.byteOffset | from.length) & 7) !== 0) return false;
    this.#source = from;
    this.#sourceWords = new BigInt64Array(from.buffer, from.byteOffset, from.length / 8);
    return true;
  }

  /** Writes copies of several places with one write; they are no longer than WRITE_MOST together. */
  writeTogether(socket: ClientSocket, places: readonly Place[]): void {
    const length = places.reduce((sum, place) => sum + place.length, 0);
    if (length === 0) return;
    const slab = this.#slabFor(length);
    let at = slab.used;
    for (const { from, start, length: bytes } of places) {
      copyBytes(slab.bytes, at, from, start, bytes);
      at += bytes;
    }
    this.#hand(socket, slab, length);
  }

  /** The current slab, with room for so many bytes. */
  #slabFor(length: number): Slab {
    let slab = this.#slab;
    if (slab.writes === 0) slab.used = 0;
    if (slab.used + length > SLAB_SIZE) {
      slab = this.#free.pop() ?? this.#newSlab();
      slab.used = 0;
      this.#slab = slab;
      this.#spare = Math.min(this.#spare, this.#free.length);
    }
    return slab;
  }

  #hand(socket: ClientSocket, slab: Slab, length: number): void {
    const bytes = this.#view(slab, length);
    // To be told of a write costs a microsecond, and mostly it is over when the call returns: only then one asks, with a
    // write of nothing behind it. Encrypted ones are never over at once, and telling costs them nothing.
    if (socket.encrypted === true) {
      socket.write(bytes, slab.taken);
    } else {
      socket.write(bytes);
      if (socket.writableLength === 0) return;
      socket.write(NOTHING, slab.taken);
    }
    slab.writes++;
    // The next piece begins where copying is fastest: at a word's beginning.
    slab.used += (length + 7) & ~7;
  }

  #view({ bytes, used, beginnings }: Slab, length: number): Buffer {
    if (used !== 0 || length > WORDS_MOST) return bytes.subarray(used, used + length);
    const known = beginnings[length];
    if (known !== undefined) return known;
    const made = bytes.subarray(0, length);
    beginnings[length] = made;
    return made;
  }

  #newSlab(): Slab {
    const bytes = Buffer.allocUnsafeSlow(SLAB_SIZE);
    const slab: Slab = {
      bytes,
      words: new BigInt64Array(bytes.buffer),
      beginnings: new Array(WORDS_MOST + 1).fill(undefined),
      used: 0,
      writes: 0,
      taken: () => {
        if (--slab.writes === 0 && slab !== this.#slab && this.#free.length < FREE_MAX) this.#free.push(slab);
      },
    };
    return slab;
  }

  /** Gives up the slabs that were not needed since the last call. */
  trim(): void {
    this.#free.splice(0, this.#spare);
    this.#spare = this.#free.length;
  }
}
