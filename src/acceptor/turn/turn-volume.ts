/**
 * How much a turn will have to copy: the replies that are to be expected of its requests. A long turn ends before the event
 * loop has read all sockets, so that what is copied again and again on its way is still in the processor's cache, and
 * replies of several shards are put in order before there are too many of them to be kept.
 */

/** Bytes of replies at which a turn is long: a quarter of a core's own cache, mostly. */
const LONG = 128 * 1024;
/** Turns that the mean length of a reply is taken over. */
const MEAN_OVER = 8;

export class TurnVolume {
  #due = 0;
  #mean = 0;
  #replyBytes = 0;
  #replies = 0;

  /** So many replies will be due when the turn ends. */
  noteDue(replies: number): void {
    this.#due += replies;
  }

  get isLong(): boolean {
    return this.#due * this.#mean >= LONG;
  }

  /** What was framed is dispatched. */
  begin(): void {
    this.#due = 0;
  }

  /** Replies have come. */
  noteReplies(count: number, bytes: number): void {
    this.#replies += count;
    this.#replyBytes += bytes;
  }

  /** The turn is over. */
  end(): void {
    if (this.#replies === 0) return;
    this.#mean += (this.#replyBytes / this.#replies - this.#mean) / MEAN_OVER;
    this.#replies = 0;
    this.#replyBytes = 0;
  }
}
