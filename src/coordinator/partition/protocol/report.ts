/** The load report that a group's leader sends to other nodes. Reports are never stored, and do not affect safety. */
import type { GroupId } from './map.js';
import type { MoveId, MovePhase } from './state.js';

export interface MoveReport extends MoveId {
  readonly to: GroupId;
  readonly bins: readonly number[];
  readonly phase: MovePhase | 'done' | 'failed';
  /** Why it failed, or ''. */
  readonly error: string;
  /** Keys in the bins at the start. */
  readonly keys: number;
  /** A key that changes meanwhile is sent again. */
  readonly sentKeys: number;
  readonly sentBytes: number;
  /** Its source was about to stop, and has left the coldest keys behind. */
  readonly isCut?: boolean;
  /** Unix milliseconds. `endMs` is 0 while it runs. */
  readonly startMs: number;
  readonly endMs: number;
  /** How long requests for the bins were held. */
  readonly heldMs: number;
}

export interface BinLoad {
  readonly bin: number;
  readonly keys: number;
  /** In memory. */
  readonly bytes: number;
  /** In the disk cache. Left out if 0. */
  readonly diskBytes?: number;
  /** Per second, smoothed. */
  readonly requests: number;
}

/** The bytes that a move of the bin carries. Which of them are in memory depends only on what was used last. */
export function sizeOf({ bytes, diskBytes = 0 }: BinLoad): number {
  return bytes + diskBytes;
}

export interface DatabaseCount {
  readonly database: number;
  readonly keys: number;
  /** The keys that expire, and the hashes with fields that do. */
  readonly expires: number;
  readonly hashes: number;
}

export interface NodeReport {
  readonly name: string;
  /** How long the leader has had no connection to it; 0 if it has one. */
  readonly silentMs: number;
  /** In log entries. */
  readonly lag: number;
  /** A voter that answers but stores no entries, as with a full disk. */
  readonly isStalled: boolean;
}

export interface GroupReport {
  readonly group: GroupId;
  readonly leader: string;
  /** GroupState.exports, and whether that last move is still going on. */
  readonly exports: number;
  readonly isExporting: boolean;
  readonly isImporting: boolean;
  /** The leader's `maxmemory`; 0 for no limit. */
  readonly maxBytes: number;
  /** The part of its memory limit that it uses. The bins' bytes lag, and lack the index. */
  readonly fill: number;
  /** Whether it evicts to make room. */
  readonly evicts: boolean;
  /** These two are for release 0.5.0, which would otherwise plan without guests and zones. */
  readonly knowsGuests: true;
  readonly level: number;
  /** The log's commit index. */
  readonly commit: number;
  /** The bins that the group owns; none until the leader has measured them. */
  readonly bins: readonly BinLoad[];
  /** Those that have keys, when the bins were measured. 0.5.0 leaves this out. */
  readonly databases?: readonly DatabaseCount[];
  readonly nodes: readonly NodeReport[];
  /** The latest moves that this leader has run, oldest first. */
  readonly moves: readonly MoveReport[];
}
