/**
 * Changes that concern several keys one after the other, and those who need a moment at which none of them is half made: an
 * snapshot of all shards. Whoever comes while somebody waits for such a moment begins behind it.
 *
 *   made here         those that need several shards (acceptor/commands/multi-shard/held.ts, acceptor/commands/multi-shard/spread.ts): counted
 *   made by shards    MSET, DEL ...: taken apart by the framer, or made in slices. Nobody counts them, so the shards are asked;
 *                     as long as somebody waits, new ones come here
 */
export interface ShardChanges {
  /** Whether new ones are to come here. */
  readonly divert: (on: boolean) => void;
  /** Waits until those are made that the framer has taken before. */
  readonly made: () => Promise<void>;
}

export class LongChanges {
  readonly #ofShards: ShardChanges;
  #underWay = 0;
  #moments = 0;
  /** Called when none is under way, and when nobody wants a moment any more. */
  #onIdle: (() => void)[] = [];
  #waiting: (() => void)[] = [];

  constructor(ofShards: ShardChanges) {
    this.#ofShards = ofShards;
  }

  /** Makes a change. */
  async make<T>(change: () => Promise<T>): Promise<T> {
    while (this.#moments !== 0) await new Promise<void>((go) => this.#waiting.push(go));
    this.#underWay++;
    try {
      return await change();
    } finally {
      if (--this.#underWay === 0) callAll(this.#onIdle.splice(0));
    }
  }

  /** Whether none that came here is being made, or waits to be. */
  get isIdle(): boolean {
    return this.#underWay === 0 && this.#waiting.length === 0;
  }

  /** Lets none begin until it is called with false. */
  hold(on: boolean): void {
    if (on) this.#beginMoment();
    else this.#endMoment();
  }

  #beginMoment(): void {
    if (this.#moments++ === 0) this.#ofShards.divert(true);
  }

  #endMoment(): void {
    if (--this.#moments !== 0) return;
    this.#ofShards.divert(false);
    callAll(this.#waiting.splice(0));
  }

  /** Calls `act` when no change is half made, and before any other begins. */
  async between<T>(act: () => T): Promise<T> {
    this.#beginMoment();
    try {
      if (this.#underWay !== 0) await new Promise<void>((go) => this.#onIdle.push(go));
      // What has been let go of may have kept others waiting in the middle.
      await this.#ofShards.made();
      return act();
    } finally {
      this.#endMoment();
    }
  }
}

function callAll(all: readonly (() => void)[]): void {
  for (const go of all) go();
}
