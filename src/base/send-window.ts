/**
 * Limits the chunks of a bulk transfer that are on their way. The limit doubles in each round trip until the chunks take
 * twice as long as one alone. So a long link is filled, and no long queue forms before a slow link or receiver.
 */

export const SEND_WINDOW_CHUNKS_MAX = 64;
const SEND_WINDOW_BYTES_MAX = 16 * 1024 ** 2;

export interface Flight {
  readonly bytes: number;
  readonly sentAt: number;
  /** The chunks that were on their way before it. */
  readonly behind: number;
}

export class SendWindow {
  #limit = 1;
  #count = 0;
  /** How long a chunk takes that meets no queue. */
  #leastMs = 0;
  /** On their way. */
  bytes = 0;

  get hasRoom(): boolean {
    return this.#count < this.#limit && this.bytes < SEND_WINDOW_BYTES_MAX;
  }

  send(bytes: number, now: number): Flight {
    this.bytes += bytes;
    return { bytes, sentAt: now, behind: this.#count++ };
  }

  confirm({ bytes, sentAt, behind }: Flight, now: number): void {
    const ms = now - sentAt;
    // A lone chunk measures anew, because the path may have become longer.
    this.#leastMs = behind === 0 ? ms : Math.min(this.#leastMs, ms);
    // A limit that is not being used has not been tested, and does not grow.
    const isUsed = 2 * Math.max(this.#count, behind + 1) >= this.#limit;
    if (ms > 2 * this.#leastMs) this.#limit = Math.max(1, this.#limit - 0.5);
    else if (isUsed) this.#limit = Math.min(SEND_WINDOW_CHUNKS_MAX, this.#limit + 1);
    this.#count--;
    this.bytes -= bytes;
  }
}
