/**
 * A barrier for multi-key changes that take several steps. A snapshot of all shards must start when none of them is
 * partly applied. Changes that arrive while a barrier is pending wait until it is lifted.
 *
 *   run by the acceptor   counted here (coordinator/handlers/multi-shard)
 *   run by shards         MSET, DEL ..., split by the framer or run in slices. They are not counted, so the shards
 *                         are polled. While a barrier is pending, new ones are diverted to the acceptor.
 */
export interface ShardChanges {
  /** Turns the diversion of new multi-key changes to the acceptor on or off. */
  readonly divert: (on: boolean) => void;
  /** Resolves when all changes framed so far are complete. */
  readonly made: () => Promise<void>;
}

export class LongChanges {
  readonly #ofShards: ShardChanges;
  #running = 0;
  #barriers = 0;
  /** Barriers that wait for changes to finish, and changes that wait for barriers to be lifted. */
  #onIdle: (() => void)[] = [];
  #waiting: (() => void)[] = [];

  constructor(ofShards: ShardChanges) {
    this.#ofShards = ofShards;
  }

  /** Runs a change once no barrier is pending. */
  async make<T>(change: () => Promise<T>): Promise<T> {
    while (this.#barriers !== 0) await new Promise<void>((go) => this.#waiting.push(go));
    this.#running++;
    try {
      return await change();
    } finally {
      if (--this.#running === 0) callAll(this.#onIdle.splice(0));
    }
  }

  /** Like `make`, without a promise if the change can start and finish at once. */
  makeNow<T>(change: () => T | Promise<T>): T | Promise<T> {
    if (this.#barriers !== 0) return this.make(async () => change());
    const result = change();
    return result instanceof Promise ? this.make(() => result) : result;
  }

  /** Whether no change is running or waiting in the acceptor. */
  get isIdle(): boolean {
    return this.#running === 0 && this.#waiting.length === 0;
  }

  /** Blocks new changes until called with false. */
  hold(on: boolean): void {
    if (on) this.#raiseBarrier();
    else this.#liftBarrier();
  }

  #raiseBarrier(): void {
    if (this.#barriers++ === 0) this.#ofShards.divert(true);
  }

  #liftBarrier(): void {
    if (--this.#barriers !== 0) return;
    this.#ofShards.divert(false);
    callAll(this.#waiting.splice(0));
  }

  /** Calls `act` when no change is partly applied, before any new one starts. */
  async between<T>(act: () => T): Promise<T> {
    this.#raiseBarrier();
    try {
      if (this.#running !== 0) await new Promise<void>((go) => this.#onIdle.push(go));
      // The keys just released may have blocked a shard's change halfway.
      await this.#ofShards.made();
      return act();
    } finally {
      this.#liftBarrier();
    }
  }
}

function callAll(all: readonly (() => void)[]): void {
  for (const go of all) go();
}
