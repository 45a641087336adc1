/**
 * Borrows several shards at one point in the order of requests. An idle shard is taken at once. A busy one gets a loan
 * request in its ring, at which its thread hands the memory over (shard/duty-cycle.ts). So every other command has run
 * on all these shards or on none, unless it waits for a held key.
 */

import type { ShardPort } from '../../shards/shard-port.js';
import type { InternalRequests } from '../internal-requests.js';

export class Loans {
  readonly #internal: InternalRequests;
  readonly #takesIdle: boolean;

  /** Without `takesIdle`, every loan goes through the rings. */
  constructor(internal: InternalRequests, takesIdle: boolean) {
    this.#internal = internal;
    this.#takesIdle = takesIdle;
  }

  /** Takes all the shards if they are idle, or else none. */
  tryTake(ports: readonly ShardPort[]): boolean {
    if (!this.#takesIdle) return false;
    for (let i = 0; i < ports.length; i++) {
      if ((ports[i] as ShardPort).tryBorrow(true)) continue;
      this.giveBack(ports.slice(0, i));
      return false;
    }
    return true;
  }

  /** Calls `use` when the shards are lent, except those that a long unit keeps. Only one call may be outstanding. */
  async take(wanted: readonly ShardPort[], use: (ports: readonly ShardPort[]) => void): Promise<void> {
    for (;;) {
      const ports = wanted.filter((port) => !port.isKept);
      const requests: Promise<unknown>[] = [];
      for (const port of ports) {
        if (this.#takesIdle && port.tryBorrow(true)) port.ownership.lend();
        else requests.push(this.#internal.askForLoan(port.shard));
      }
      if (requests.length !== 0) await Promise.all(requests);
      // A shard that failed or moved to a new memory meanwhile has been seized.
      const lent = ports.filter(({ ownership, isKept }) => ownership.isLent && !isKept);
      if (lent.length === ports.length) return use(ports);
      this.giveBack(lent);
    }
  }

  giveBack(ports: readonly ShardPort[]): void {
    for (const port of ports) {
      if (port.isKept) continue;
      const wasAwaited = port.ownership.isLent;
      port.giveBack();
      // Its thread may have been woken meanwhile, and gone back to sleep.
      if (wasAwaited && (port.queuedBytes !== 0 || !port.committed.isEmpty)) port.wake();
    }
  }
}
