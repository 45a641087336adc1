/** Tells the shards that still work for a closed connection to end its long reads (engine/job/abandon.ts). */
import type { Connection } from '../connection/connection.js';
import { ABANDON, type InternalRequests } from './internal-requests.js';

export function abandonReads(internal: InternalRequests, shards: number, connection: Connection): Promise<unknown> {
  const calls: Promise<unknown>[] = [];
  for (let shard = 0; shard < shards; shard++) {
    if (!connection.exchanges.some((exchange) => exchange.isWaitingFor(shard))) continue;
    calls.push(internal.call(shard, ABANDON, [Buffer.from(`${connection.id}`)], { force: true }));
  }
  return Promise.all(calls);
}
