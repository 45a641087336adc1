/**
 * Makes a unit wait for a long lock in turn with the requests that the framer has parked. Those are not in the log yet,
 * so a unit that went there at once would overtake them.
 */
import type { Dispatcher } from '../../../acceptor/turn/dispatcher.js';
import { ShardWaiter } from '../../../acceptor/turn/long-locks.js';
import type { Way } from './client-order.js';

/** Calls `start` once: now, or when the long locks have ended or turned busy. */
export function behindLongLocks(dispatcher: Dispatcher, way: Way, start: () => void): void {
  const { longLocks, order } = dispatcher;
  if (!mustWait(dispatcher, way)) {
    start();
    return;
  }
  const resume = (): boolean => {
    if (!order.isAllPlaced) return false;
    behindLongLocks(dispatcher, way, start);
    return true;
  };
  longLocks.wait(longLocks.shards.next(0), new ShardWaiter(() => order.wait(resume)));
}

function mustWait({ longLocks, ports }: Dispatcher, way: Way): boolean {
  if (longLocks.shards.isEmpty || !longLocks.busy.isEmpty) return false;
  // A dry run needs all shards anyway. An entry would lose its place to later writes for the free shards.
  return way === 'dry run' || ports.every(({ shard }) => longLocks.shards.has(shard));
}
