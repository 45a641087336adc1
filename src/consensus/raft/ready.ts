/**
 * The work that the core hands to its driver, and how the driver reports completion.
 *
 *   ready()   -> messages      to peers, at once, without waiting for the disk
 *             -> append        to the log: write, sync, then send append.messages, then advance({ type: 'appended' })
 *             -> apply         to the state machine, which answers advance({ type: 'applied' })
 *             -> chunks        snapshot chunks that peers need
 *             -> reads         answers to readIndex()
 *
 * Several appends may be in flight, and they must complete in order. The same holds for applies. Appends, applies
 * and the network do not wait for each other.
 */
import type { Entry, HardState, NodeId, SnapshotMeta } from './entry.js';
import type { Message } from './message.js';

/** Consecutive snapshot chunks received from the leader. */
export interface ReceivedChunk {
  readonly meta: SnapshotMeta;
  /** 0 starts a new snapshot and discards any partial one. Otherwise the end of the previous chunk. */
  readonly offset: number;
  readonly pieces: Uint8Array[];
}

/** One batch for the log, done in the order of the fields. */
export interface StorageAppend {
  /** Grows by one with each append. */
  readonly sequence: number;
  /** Goes into the incoming snapshot, which is not valid until `snapshot` is set. */
  readonly chunk: ReceivedChunk | undefined;
  /** A completely received snapshot, which replaces the whole log. */
  readonly snapshot: SnapshotMeta | undefined;
  /** Consecutive. They replace any stored entries from the first one's index on. */
  readonly entries: readonly Entry[];
  /** Undefined if unchanged. */
  readonly hardState: HardState | undefined;
  /** False: nothing in here needs a sync before the messages are sent and the append is answered. */
  readonly mustSync: boolean;
  /** May be sent once all of the above, and all earlier appends, are durable. */
  readonly messages: readonly Message[];
}

/** All appends up to this one are durable, and the log's view shows them. */
interface StorageAppended {
  readonly type: 'appended';
  readonly sequence: number;
}

/** One batch for the state machine. Its contents are committed, durable on this node, and immutable. */
export interface StorageApply {
  /** Load this snapshot, which is already stored, before applying the entries. */
  readonly snapshot: SnapshotMeta | undefined;
  /** Consecutive, each delivered once. Includes no-ops and memberships, which only advance the applied index. */
  readonly entries: readonly Entry[];
}

/** All applies up to and including the one that ends with this index are done. */
interface StorageApplied {
  readonly type: 'applied';
  readonly index: number;
}

export type StorageAnswer = StorageAppended | StorageApplied;

/** `to` needs this snapshot from this offset on. The driver chooses the size of chunks, and how many it sends ahead. */
export interface ChunkRequest {
  readonly to: NodeId;
  readonly term: number;
  readonly meta: SnapshotMeta;
  readonly offset: number;
}

/** The answer to a readIndex(). */
export interface ReadState {
  readonly request: number;
  /** The read may be served once this index is applied. -1: unavailable, retry. */
  readonly index: number;
}

export interface Ready {
  readonly messages: readonly Message[];
  readonly append: StorageAppend | undefined;
  readonly apply: StorageApply | undefined;
  readonly chunks: readonly ChunkRequest[];
  readonly reads: readonly ReadState[];
}
