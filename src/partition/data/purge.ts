/** Deletes the keys of some bins: this node lists its own, and has all replicas delete those. */
import { setTimeout as after } from 'node:timers/promises';
import { commandId } from '../../commands/table.js';
import { CHUNK_BYTES, CHUNK_WEIGHT, callShard, type DataParts, shardsOf, tableOf } from './calls.js';
import type { Loader } from './loader.js';

const TOMBSTONES = commandId('_tombstones');
const BARRIER = new Uint8Array(0);
/** Nothing waits for garbage to go, so clients get this long between its chunks. */
const GARBAGE_PAUSE_MS = 5;

export async function purge(parts: DataParts, loader: Loader, bins: readonly number[], token: number): Promise<void> {
  // Earlier entries may add keys.
  await loader.delete(token, BARRIER);
  const table = tableOf(bins);
  const chunk = { records: [] as Buffer[], bytes: 0, keys: 0 };
  const send = (): Promise<void> => {
    Object.assign(chunk, { bytes: 0, keys: 0 });
    return loader.delete(token, Buffer.concat(chunk.records.splice(0)));
  };
  for (const shard of shardsOf(parts, bins)) {
    for (let cursor = 0; cursor >= 0; ) {
      const reply = await callShard(parts, shard, TOMBSTONES, [cursor, table]);
      const [records, keys, next] = reply as [Buffer, number, number];
      chunk.records.push(records);
      chunk.bytes += records.length;
      chunk.keys += keys;
      cursor = next;
      if (chunk.bytes < CHUNK_BYTES && chunk.keys < CHUNK_WEIGHT) continue;
      await send();
      if (token === 0) await after(GARBAGE_PAUSE_MS);
    }
  }
  if (chunk.keys !== 0) await send();
}
