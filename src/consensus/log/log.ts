/** What the consensus thread needs of either store of the log: disk-log.ts, where the members are described, or memory-log.ts. */
import type { LogView } from '../raft/log-view.js';
import type { DiskLog } from './disk-log.js';

type Shared =
  | 'hardState'
  | 'failure'
  | 'hasUnsynced'
  | 'sizeBytes'
  | 'segmentCount'
  | 'beforeChange'
  | 'append'
  | 'lendEnd'
  | 'adopt'
  | 'close';

/** A log in memory neither syncs nor fails. */
type OfDisk = 'syncInBackground' | 'failLent' | 'tryResume';

export type Log = LogView & Pick<DiskLog, Shared> & Partial<Pick<DiskLog, OfDisk>>;
