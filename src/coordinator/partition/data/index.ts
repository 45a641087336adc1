/** The keys of this node by bin (docs/internals/partitioning.md). The work for each key is in engine/bins. */

import { setTimeout as after } from 'node:timers/promises';
import type { TrackingParts } from '../../../acceptor/clients/tracking/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import { commandId } from '../../../config/commands/table.js';
import { databasesWithRules, policyOf } from '../../../config/index.js';
import { BIN_ABSENT, BIN_IMPORTING } from '../../../engine/layout/bins.js';
import type { BinData } from '../bin-data.js';
import { CHUNK_BYTES, CHUNK_WEIGHT, callShard, type DataParts, shardsOf, tableOf } from './calls.js';
import { Census } from './census.js';
import { countDatabases } from './databases.js';
import { ShardExports } from './export.js';
import { Loader } from './loader.js';

const TOMBSTONES = commandId('_tombstones');
const BARRIER = new Uint8Array(0);
/** Nothing waits for garbage to go, so clients get this long between its chunks. */
const GARBAGE_PAUSE_MS = 5;

/** Deletes the keys of some bins: this node lists its own, and has all replicas delete those. */
async function purge(parts: DataParts, loader: Loader, bins: readonly number[], token: number): Promise<void> {
  // Earlier entries may add keys.
  await loader.delete(token, BARRIER);
  const table = tableOf(bins);
  const chunk = { records: [] as Buffer[], bytes: 0, keys: 0 };
  const send = (): Promise<void> => {
    Object.assign(chunk, { bytes: 0, keys: 0 });
    return loader.delete(token, Buffer.concat(chunk.records.splice(0)));
  };
  for (const shard of shardsOf(parts, bins)) {
    for (let cursor = 0; cursor >= 0;) {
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

/** A group evicts if its policies may take this part of its keys. */
const EVICTABLE_PART = 0.9;

function evictsMost({ config: { current }, ports }: DataParts & Pick<Environment, 'config'>): boolean {
  // Counting the keys of database 0 visits every slot.
  if (databasesWithRules(current).length === 0 && !current.maxmemoryPolicy.startsWith('volatile'))
    return current.maxmemoryPolicy !== 'noeviction';
  let [keys, evictable] = [0, 0];
  for (let database = 0; database < current.databases; database++) {
    const policy = policyOf(current, database);
    for (const { exports } of ports.map(({ engine }) => engine)) {
      keys += exports.keysIn(database) >>> 0;
      if (policy !== 'noeviction')
        evictable += exports[policy.startsWith('allkeys') ? 'keysIn' : 'volatileKeysIn'](database) >>> 0;
    }
  }
  return keys === 0 ? policyOf(current, 0) !== 'noeviction' : evictable >= EVICTABLE_PART * keys;
}

const SET_STATES = commandId('_bins');
const NO_STATES = new Uint8Array(0);

const isHidden = (state: number | undefined): boolean => state === BIN_ABSENT || state === BIN_IMPORTING;

export function makeBinData(parts: DataParts & Pick<TrackingParts & Environment, 'tracking' | 'config'>): BinData {
  const { acceptor, ports, tracking } = parts;
  const loader = new Loader(parts);
  const census = new Census(parts);
  let current: Uint8Array = NO_STATES;
  let exports = 0;
  return {
    async setStates(states = NO_STATES, token, hasAll) {
      const hasLostBins = states.some((state, bin) => isHidden(state) && !isHidden(current[bin]));
      current = states.slice();
      loader.keepOnly(token);
      acceptor.engine.exports.setPartitioned(states.length === 0 ? 0 : 1);
      await Promise.all(ports.map(({ shard }) => callShard(parts, shard, SET_STATES, [states, token, Number(hasAll)])));
      // This node will not hear of changes to the keys that have left.
      if (hasLostBins) tracking.invalidateAll();
    },
    export: (bins, hottestFirst) => ShardExports.begin(parts, ++exports, bins, hottestFirst),
    hasRoomFor: (bytes) => loader.hasRoomFor(bytes),
    async load(token, chunk) {
      if (token === 0) throw new Error('no import has the token 0');
      await loader.load(token, chunk);
    },
    purge: (bins, token) => purge(parts, loader, bins, token),
    evicts: () => evictsMost(parts),
    liveBytes: () => ports.reduce((sum, { engine }) => sum + engine.exports.liveBytes(), 0),
    sizes: () => census.sizes(),
    databases: () => countDatabases(parts),
  };
}
