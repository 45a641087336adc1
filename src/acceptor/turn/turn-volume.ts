/**
 * Estimates a turn's bytes. A large turn ends before the event loop has read all sockets. This keeps long values in
 * the CPU cache while they are copied, and limits how many replies must be buffered for merging.
 */

/** Bytes of replies, or of long requests, at which a turn ends early: a quarter of a typical per-core cache. */
const LONG = 128 * 1024;
/** From this size on, a request takes longer to copy than to run. */
export const LONG_REQUEST = 4096;
/** The moving average of the reply size covers this many turns. */
const MEAN_OVER = 8;

export class TurnVolume {
  #due = 0;
  #mean = 0;
  #replyBytes = 0;
  #replies = 0;

  /** Adds to the number of replies expected in this turn. */
  noteDue(replies: number): void {
    this.#due += replies;
  }

  /** Whether so many staged bytes are mostly long requests. */
  hasLongRequests(stagedBytes: number): boolean {
    return stagedBytes >= this.#due * LONG_REQUEST;
  }

  isLong(stagedBytes: number): boolean {
    return this.#due * this.#mean >= LONG || (stagedBytes >= LONG && this.hasLongRequests(stagedBytes));
  }

  /** Called when the lanes have been chosen. */
  begin(): void {
    this.#due = 0;
  }

  noteReplies(count: number, bytes: number): void {
    this.#replies += count;
    this.#replyBytes += bytes;
  }

  /** Updates the average at the end of a turn. */
  end(): void {
    if (this.#replies === 0) return;
    this.#mean += (this.#replyBytes / this.#replies - this.#mean) / MEAN_OVER;
    this.#replies = 0;
    this.#replyBytes = 0;
  }
}
