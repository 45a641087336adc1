/** The shards that units may use right now: those of the lender's loan, if any, and idle ones borrowed on the spot. */
import { ShardSet } from '../../base/shard-set.js';
import type { ShardPort } from '../../acceptor/shards/shard-port.js';
import type { Dispatcher } from '../../acceptor/turn/dispatcher.js';

const NONE: readonly ShardPort[] = [];

export class OwnedShards {
  readonly #dispatcher: Dispatcher;
  readonly #owned = new ShardSet();
  readonly #borrowed: ShardPort[];
  #borrowedCount = 0;
  #lent = NONE;

  constructor(dispatcher: Dispatcher) {
    this.#dispatcher = dispatcher;
    this.#borrowed = [...dispatcher.ports];
  }

  /** Adds the shards of a loan. The lender returns them itself. */
  include(lent: readonly ShardPort[]): void {
    this.#lent = lent;
    for (const { shard } of lent) this.#owned.add(shard);
  }

  /** Whether no request has been sent to the lent shards after the loan's. Other shards may have run such a request. */
  get isCurrent(): boolean {
    return this.#lent === NONE || this.#lent.every(hasNoRequests);
  }

  /** Returns false if the shard cannot be had at the same point in the order of requests as the others. */
  take(shard: number): boolean {
    const port = this.#dispatcher.ports[shard] as ShardPort;
    if (this.#owned.has(shard)) return !port.isKept;
    if (this.#dispatcher.dispatch === 'ring' || !this.isCurrent || !port.tryBorrow(true)) return false;
    this.#owned.add(shard);
    this.#borrowed[this.#borrowedCount++] = port;
    return true;
  }

  takeAll(shards: ShardSet): boolean {
    for (let shard = shards.next(0); shard >= 0; shard = shards.next(shard + 1)) if (!this.take(shard)) return false;
    return true;
  }

  giveBack(): void {
    while (this.#borrowedCount !== 0) {
      const port = this.#borrowed[--this.#borrowedCount] as ShardPort;
      if (!port.isKept) port.giveBack();
    }
    this.#owned.clear();
    this.#lent = NONE;
  }
}

export function hasNoRequests(port: ShardPort): boolean {
  return port.queuedBytes === 0 && !port.hasBacklog;
}
