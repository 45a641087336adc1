/**
 * Locks several shards at one point in the order of requests. An idle shard is taken at once. A busy one gets a lock
 * request in its ring, at which its thread hands the memory over (shards/duty-cycle.ts). So every other command has run
 * on all these shards or on none, unless it waits for a held key.
 */

import type { ShardPort } from '../../shards/shard-port.js';
import type { InternalRequests } from '../internal-requests.js';

export class ShardLocks {
  readonly #internal: InternalRequests;
  readonly #takesIdle: boolean;

  /** Without `takesIdle`, every lock round goes through the rings. */
  constructor(internal: InternalRequests, takesIdle: boolean) {
    this.#internal = internal;
    this.#takesIdle = takesIdle;
  }

  /** Takes all the shards if they are idle, or else none. */
  tryTake(ports: readonly ShardPort[]): boolean {
    if (!this.#takesIdle) return false;
    for (let i = 0; i < ports.length; i++) {
      if ((ports[i] as ShardPort).tryLock(true)) continue;
      this.unlock(ports.slice(0, i));
      return false;
    }
    return true;
  }

  /** Calls `use` when the shards are locked, except those with a long lock. Only one call may be outstanding. */
  async take(wanted: readonly ShardPort[], use: (ports: readonly ShardPort[]) => void): Promise<void> {
    for (;;) {
      const ports = wanted.filter((port) => !port.isLongLocked);
      const requests: Promise<unknown>[] = [];
      for (const port of ports) {
        if (this.#takesIdle && port.tryLock(true)) port.lock.handOver();
        else requests.push(this.#internal.askForLock(port.shard));
      }
      if (requests.length !== 0) await Promise.all(requests);
      // A shard that has failed or moved to a new memory meanwhile is no longer locked, so all are asked for again.
      const locked = ports.filter(({ lock, isLongLocked }) => lock.isHandedOver && !isLongLocked);
      if (locked.length === ports.length) return use(ports);
      this.unlock(locked);
    }
  }

  unlock(ports: readonly ShardPort[]): void {
    for (const port of ports) {
      if (port.isLongLocked) continue;
      const wasAwaited = port.lock.isHandedOver;
      port.unlock();
      // The shard's thread may have woken while the lock was held, and gone back to sleep.
      if (wasAwaited && (port.queuedBytes !== 0 || !port.committed.isEmpty)) port.wake();
    }
  }
}
