/** A streaming parser that classifies GET replies as hits or misses. All values must have the same length. */
import { bulkReplyBytes } from './requests.js';

const DOLLAR = 0x24;
const MINUS = 0x2d;
const MISS_BYTES = '$-1\r\n'.length;
/** `$` and the next byte distinguish a hit from a miss. */
const HEAD_BYTES = 2;

export class GetReplies {
  readonly #hitBytes: number;
  readonly #onReply: (isHit: boolean) => void;
  /** Head bytes seen, and bytes still to skip, of the current reply. */
  #head = 0;
  #rest = 0;
  #isHit = false;

  constructor(valueBytes: number, onReply: (isHit: boolean) => void) {
    this.#hitBytes = bulkReplyBytes(valueBytes);
    this.#onReply = onReply;
  }

  /** Returns false if the bytes are not GET replies. */
  take(bytes: Uint8Array, length: number): boolean {
    for (let at = 0; at < length;) {
      if (this.#rest > 0) {
        const some = Math.min(this.#rest, length - at);
        at += some;
        this.#rest -= some;
        if (this.#rest === 0) this.#onReply(this.#isHit);
      } else if (!this.#takeHead(bytes[at++] as number)) {
        return false;
      }
    }
    return true;
  }

  #takeHead(byte: number): boolean {
    this.#head++;
    if (this.#head < HEAD_BYTES) return byte === DOLLAR;
    this.#head = 0;
    this.#isHit = byte !== MINUS;
    this.#rest = (this.#isHit ? this.#hitBytes : MISS_BYTES) - HEAD_BYTES;
    return true;
  }
}
