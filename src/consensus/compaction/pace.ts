/**
 * How fast a node that is behind is given what it lacks, so that clients don't notice: as an option says, but at least twice as
 * fast as the log grows, since it would never have all of it otherwise; and several times as fast while nobody writes.
 */

/** The log's growth is looked at this often, in milliseconds. */
const LOOK_MS = 1000;
/** What was not used is not saved up for longer than this, in milliseconds: that would be a burst. */
const SAVED_MS = 20;
/** The log grows by less than this when nobody writes, in bytes a second: time goes on in it. */
const IDLE_GROWTH = 1024;
const IDLE_TIMES = 8;

export interface PaceOptions {
  readonly bytesPerSecond: number;
  /** May always go at once. */
  readonly pieceBytes: number;
  /** Bytes by which the log has grown since some moment. */
  readonly grown: () => number;
}

export class Pace {
  readonly #options: PaceOptions;
  #earnedAt = 0;
  #lookedAt = 0;
  #grown = 0;
  /** Bytes in a second. */
  rate: number;

  constructor(options: PaceOptions) {
    this.#options = options;
    this.rate = options.bytesPerSecond;
  }

  /** What may go now, if it was `left` when this was last asked for; below 0 after something that went ahead of its time. */
  earn(now: number, left: number): number {
    if (now - this.#lookedAt >= LOOK_MS) this.#look(now);
    const earned = ((now - this.#earnedAt) * this.rate) / 1000;
    this.#earnedAt = now;
    return Math.min(Math.max(this.#options.pieceBytes, (SAVED_MS * this.rate) / 1000), left + earned);
  }

  /** Milliseconds until more may go. */
  until(left: number): number {
    return Math.max(1, Math.ceil((-left * 1000) / this.rate));
  }

  #look(now: number): void {
    const { bytesPerSecond, grown } = this.#options;
    const growth = ((grown() - this.#grown) * 1000) / (now - this.#lookedAt);
    this.#grown = grown();
    this.#lookedAt = now;
    this.rate = growth < IDLE_GROWTH ? bytesPerSecond * IDLE_TIMES : Math.max(bytesPerSecond, 2 * growth);
  }
}
