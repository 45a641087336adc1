/** The shards that units may use right now: those of the lock round, if any, and idle ones locked on the spot. */

import type { ShardPort } from '../../../acceptor/shards/shard-port.js';
import type { Dispatcher } from '../../../acceptor/turn/dispatcher.js';
import { ShardSet } from '../../../base/shard-set.js';

const NONE: readonly ShardPort[] = [];

export class LockedShards {
  readonly #dispatcher: Dispatcher;
  readonly #locked = new ShardSet();
  /** The first `#takenCount` elements are the shards that were locked on the spot, and that `unlock` must give back. */
  readonly #taken: ShardPort[];
  #takenCount = 0;
  #ofRound = NONE;

  constructor(dispatcher: Dispatcher) {
    this.#dispatcher = dispatcher;
    this.#taken = [...dispatcher.ports];
  }

  /** Adds the shards of a lock round. The lock scheduler unlocks them itself. */
  include(ofRound: readonly ShardPort[]): void {
    this.#ofRound = ofRound;
    for (const { shard } of ofRound) this.#locked.add(shard);
  }

  /**
   * Whether no request waits behind the lock round on any of its shards. Otherwise an idle shard may already have run a
   * later request, and must not be added to the round.
   */
  get isCurrent(): boolean {
    return this.#ofRound === NONE || this.#ofRound.every(hasNoRequests);
  }

  /**
   * Locks a shard, unless it is locked already. Returns false if it cannot be had at the same point in the order of
   * requests as the others.
   */
  take(shard: number): boolean {
    const port = this.#dispatcher.ports[shard] as ShardPort;
    if (this.#locked.has(shard)) return !port.isLongLocked;
    if (this.#dispatcher.dispatch === 'ring' || !this.isCurrent || !port.tryLock(true)) return false;
    this.#locked.add(shard);
    this.#taken[this.#takenCount++] = port;
    return true;
  }

  takeAll(shards: ShardSet): boolean {
    for (let shard = shards.next(0); shard >= 0; shard = shards.next(shard + 1)) if (!this.take(shard)) return false;
    return true;
  }

  unlock(): void {
    while (this.#takenCount !== 0) {
      const port = this.#taken[--this.#takenCount] as ShardPort;
      if (!port.isLongLocked) port.unlock();
    }
    this.#locked.clear();
    this.#ofRound = NONE;
  }
}

export function hasNoRequests(port: ShardPort): boolean {
  return port.queuedBytes === 0 && !port.hasBacklog;
}
