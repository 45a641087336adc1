/** What snapshots of the state have to do with, and what they are told. */
import type { FromConsensus, LogLine } from '../../message/consensus.js';
import type { SharedState } from '../../message/shared-state.js';
import type { RaftNode } from '../../raft/node.js';
import type { Applier } from '../apply/applier.js';
import type { Origins } from '../apply/origins.js';
import type { Disk } from '../log/disk.js';
import type { DiskLog } from '../log/disk-log.js';
import type { Transport } from '../transport.js';
import type { Checksum } from './receiver.js';

/** A snapshot is due when the log behind the last one has so many bytes, and so many percent of that one's size; 0: never. */
export interface SnapshotLimits {
  readonly minBytes: number;
  readonly percentage: number;
}

export interface SnapshotSettings extends SnapshotLimits {
  readonly id: string;
  /** Of the log, for nodes that are behind, though a snapshot has it all. */
  readonly keepBytes: number;
  /** How snapshots travel to nodes that need one: in pieces of this size, and no faster than this. */
  readonly pieceBytes: number;
  readonly sendBytesPerSecond: number;
  /** Between two comparisons of all nodes' data, in milliseconds; 0: none. */
  readonly compareMs: number;
}

export interface CompactionParts {
  readonly raft: RaftNode;
  readonly log: DiskLog;
  readonly disk: Disk;
  readonly applier: Applier;
  readonly origins: Origins;
  readonly transport: Transport;
  readonly post: (message: FromConsensus) => void;
  readonly monotonic: () => number;
  readonly now: () => number;
  readonly checksum: () => Checksum;
  /** This node has all that it has acknowledged: there is time for a snapshot. */
  readonly isRecovered: () => boolean;
  /** The shards have what a snapshot has: entries behind it follow. */
  readonly restored: (state: SharedState) => void;
  /** Puts an entry into the log, as the leader. */
  readonly propose: (data: Uint8Array) => void;
  /** There is something to do. */
  readonly wake: () => void;
}

export type Fields = LogLine['fields'];

export function note({ post }: Pick<CompactionParts, 'post'>, message: string, fields: Fields): void {
  post({ type: 'log', level: 'notice', message, fields });
}

export function warn({ post }: Pick<CompactionParts, 'post'>, message: string, fields: Fields): void {
  post({ type: 'log', level: 'warning', message, fields });
}
