/** Options for saving and loading the RDB file. */

import { memory } from '../types/number.js';
import { type SavePoints, savePoints } from '../types/save-points.js';
import { boolean, fileName, oneOf } from '../types/text.js';
import { effective } from './option.js';

const MIB = 1024 ** 2;

export const SNAPSHOTS = {
  // Unlike Redis, off by default: a cache or an embedded server should leave no files unless asked to.
  save: effective(savePoints(), {
    default: [],
    defaultText: 'never; for a single store with a configuration file or a saved file, 3600 1 300 100 60 10000',
    summary: 'save after this many seconds if there were this many changes, and at shutdown; "": never',
    live: true,
  }),
  dbfilename: effective(fileName("dbfilename can't be a path, just a filename"), {
    default: 'dump.rdb',
    summary: 'name of the RDB file, in `dir`',
    protected: true,
    live: true,
  }),
  'rdb-unknown-types': effective(oneOf('refuse', 'skip'), {
    default: 'refuse',
    summary: 'how to treat an RDB file with unsupported types such as those of other modules: `skip` loads the rest',
  }),
  'snapshot-memory': effective(memory(0), {
    default: 0,
    defaultText: '0: what is free below maxmemory, at least 32mb and a twentieth of the data',
    summary: 'memory for the old values of keys changed during a save; above it, the save restarts',
    live: true,
  }),
  'stop-writes-on-bgsave-error': effective(boolean(), {
    default: true,
    summary: 'refuse writes if save points are set and the last save failed',
    live: true,
  }),
};

export const REDIS_SAVE_POINTS: SavePoints = [
  [3600, 1],
  [300, 100],
  [60, 10000],
];

/**
 * The default of `save` when there is a config file: Redis's, which the file's author expects. Cluster nodes get none,
 * because the log and the replicas protect their data, and a failed save would only block writes.
 */
export function savePointsWithFile(isCluster: boolean): SavePoints {
  return isCluster ? [] : REDIS_SAVE_POINTS;
}

/** The effective `snapshot-memory` limit in bytes, given `used` bytes of data. */
export function snapshotMemory(option: number, used: number): number {
  return option === 0 ? Math.max(32 * MIB, used / 20) : option;
}
