/**
 * Raft messages. Any of them may be lost, delayed, reordered or duplicated. The transport frames them without
 * interpreting them.
 */
import type { Entry, NodeId, SnapshotMeta } from './entry.js';

interface Envelope {
  readonly from: NodeId;
  readonly to: NodeId;
  /** The sender's term; in a pre-vote and in a granted answer to it, the term that the candidate would have. */
  readonly term: number;
}

/** Asks whether the receiver would grant a vote. Changes no node's term (section 9.6). */
export interface PreVote extends Envelope {
  readonly type: 'pre-vote';
  readonly lastIndex: number;
  readonly lastTerm: number;
}

export interface PreVoteReply extends Envelope {
  readonly type: 'pre-vote-reply';
  readonly granted: boolean;
}

export interface Vote extends Envelope {
  readonly type: 'vote';
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The leader requested this election (section 3.10), so voters ignore its lease. */
  readonly isTransfer: boolean;
}

export interface VoteReply extends Envelope {
  readonly type: 'vote-reply';
  readonly granted: boolean;
}

export interface Append extends Envelope {
  readonly type: 'append';
  /** The entry before the first of `entries`. */
  readonly prevIndex: number;
  readonly prevTerm: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
}

export interface AppendReply extends Envelope {
  readonly type: 'append-reply';
  readonly accepted: boolean;
  /** Accepted: the sender's log durably matches the leader's up to here. Refused: the prevIndex that did not match. */
  readonly index: number;
  /** Refused: the largest index at which the logs may agree, and its term in the sender's log. */
  readonly hintIndex: number;
  readonly hintTerm: number;
}

export interface Heartbeat extends Envelope {
  readonly type: 'heartbeat';
  /** Never more than the receiver is known to have. */
  readonly commit: number;
  /** The leader's tick at sending. The lease is counted from it. */
  readonly tick: number;
  /** A reply also confirms the reads up to this round (section 6.4). */
  readonly round: number;
}

export interface HeartbeatReply extends Envelope {
  readonly type: 'heartbeat-reply';
  readonly tick: number;
  readonly round: number;
}

/** A chunk of a snapshot (section 5.3), built by the driver from a ChunkRequest (ready.ts). */
export interface SnapshotChunk extends Envelope {
  readonly type: 'snapshot';
  readonly meta: SnapshotMeta;
  /** Byte offset of `data` in the snapshot. */
  readonly offset: number;
  readonly data: Uint8Array;
  readonly isLast: boolean;
}

export interface SnapshotReply extends Envelope {
  readonly type: 'snapshot-reply';
  /** Identifies the snapshot. */
  readonly index: number;
  /** Bytes received so far, and so the offset of the next chunk. */
  readonly received: number;
}

/** Begin an election at once (section 3.10). */
interface TimeoutNow extends Envelope {
  readonly type: 'timeout-now';
}

/** A request to transfer leadership to `target`, forwarded by a follower. */
interface Transfer extends Envelope {
  readonly type: 'transfer';
  readonly target: NodeId;
}

/** A follower asks for the index that it must apply before it serves a read (section 6.4). */
export interface ReadIndex extends Envelope {
  readonly type: 'read-index';
  readonly request: number;
}

export interface ReadIndexReply extends Envelope {
  readonly type: 'read-index-reply';
  readonly request: number;
  /** -1 if the node that was asked cannot provide a read index. */
  readonly index: number;
}

/** A follower asks for a read lease (grant.ts). */
export interface LeaseRequest extends Envelope {
  readonly type: 'lease-request';
  readonly request: number;
}

export interface LeaseGrant extends Envelope {
  readonly type: 'lease-grant';
  readonly request: number;
  /** Numbers the grants of a term, from 1. */
  readonly serial: number;
  /** See ReadLease. */
  readonly ticks: number;
  readonly index: number;
}

/** The leader asks for a release. */
interface LeaseRevoke extends Envelope {
  readonly type: 'lease-revoke';
  readonly serial: number;
}

/** The follower will use none of the grants up to `serial` any more. */
export interface LeaseRelease extends Envelope {
  readonly type: 'lease-release';
  readonly serial: number;
}

export type Message =
  | PreVote
  | PreVoteReply
  | Vote
  | VoteReply
  | Append
  | AppendReply
  | Heartbeat
  | HeartbeatReply
  | SnapshotChunk
  | SnapshotReply
  | TimeoutNow
  | Transfer
  | ReadIndex
  | ReadIndexReply
  | LeaseRequest
  | LeaseGrant
  | LeaseRevoke
  | LeaseRelease;
