/** The keys of this node by bin (docs/moving-keys.md). The work for each key is in engine/bins. */
import { commandId } from '../../commands/table.js';
import { BIN_ABSENT, BIN_IMPORTING } from '../../engine/layout/bins.js';
import type { TrackingParts } from '../../clients/tracking/parts.js';
import type { BinData } from '../bin-data.js';
import { callShard, type DataParts } from './calls.js';
import { Census } from './census.js';
import { ShardExports } from './export.js';
import { Loader } from './loader.js';
import { purge } from './purge.js';

const SET_STATES = commandId('_bins');
const NO_STATES = new Uint8Array(0);

const isHidden = (state: number | undefined): boolean => state === BIN_ABSENT || state === BIN_IMPORTING;

export function makeBinData(parts: DataParts & Pick<TrackingParts, 'tracking'>): BinData {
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
    export: (bins) => ShardExports.begin(parts, ++exports, bins),
    async load(token, chunk) {
      if (token === 0) throw new Error('no import has the token 0');
      await loader.load(token, chunk);
    },
    purge: (bins, token) => purge(parts, loader, bins, token),
    sizes: () => census.sizes(),
  };
}
