/** Settings and dependencies shared by the files of this folder. */
import type { FromConsensus, LogLine } from '../../rings/messages/consensus.js';
import type { Applier } from '../apply/applier.js';
import type { Origins } from '../apply/origins.js';
import type { ShardCommits } from '../apply/shard-commits.js';
import type { SharedState } from '../apply/shared-state.js';
import type { Disk } from '../log/disk.js';
import type { DiskLog } from '../log/disk-log.js';
import type { RaftNode } from '../raft/node.js';
import type { Transport } from '../transport.js';
import type { Checksum } from './incoming-file.js';

/**
 * A snapshot is due when the log since the last one has reached both `minBytes` and `percentage` of that snapshot's
 * size, or when applying it has taken `replayMs` (0: no limit). A percentage of 0 disables automatic snapshots.
 */
export interface SnapshotLimits {
  readonly minBytes: number;
  readonly percentage: number;
  readonly replayMs: number;
}

export interface SnapshotSettings extends SnapshotLimits {
  readonly id: string;
  /** Log bytes to keep for lagging nodes even if a snapshot covers them. */
  readonly keepBytes: number;
  /** Chunk size and rate limit of snapshot transfers. */
  readonly chunkBytes: number;
  readonly sendBytesPerSecond: number;
  /** Interval between replica comparisons; 0 disables them. */
  readonly compareMs: number;
}

export interface CompactionParts {
  readonly raft: RaftNode;
  readonly log: DiskLog;
  readonly disk: Disk;
  readonly applier: Applier;
  readonly shards: readonly Pick<ShardCommits, 'usedBytes' | 'takeApplyMicros'>[];
  readonly origins: Origins;
  readonly transport: Transport;
  readonly post: (message: FromConsensus) => void;
  readonly monotonic: () => number;
  readonly now: () => number;
  readonly checksum: () => Checksum;
  /** Whether this node has caught up. No snapshot is taken before that. */
  readonly isRecovered: () => boolean;
  /** Called when the shards have loaded a snapshot. */
  readonly restored: (state: SharedState) => void;
  /** Puts an entry into the log, as the leader. */
  readonly propose: (data: Uint8Array) => void;
  /** Schedules a round. */
  readonly wake: () => void;
}

export type Fields = LogLine['fields'];

export function note({ post }: Pick<CompactionParts, 'post'>, message: string, fields: Fields): void {
  post({ type: 'log', level: 'notice', message, fields });
}

export function warn({ post }: Pick<CompactionParts, 'post'>, message: string, fields: Fields): void {
  post({ type: 'log', level: 'warning', message, fields });
}
