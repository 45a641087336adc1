/** The status report that the consensus thread posts periodically and on important changes. */
import type { ClientAddress } from './client-address.js';
import type { PaxosStatus } from './registers.js';
import type { Trouble } from './trouble.js';

type ConsensusRole = 'leader' | 'follower' | 'candidate' | 'learner';

export interface PeerStatus {
  readonly id: string;
  /** host:port for peers; '' if it is not known. */
  readonly peerAddress: string;
  readonly clientAddress: ClientAddress;
  readonly isVoter: boolean;
  readonly isConnected: boolean;
  /** It is connected, but has not yet confirmed that it takes part in Raft (consensus/group/unconfirmed.ts). */
  readonly mayBeBlank: boolean;
  /** The highest feature level that it supports; undefined unless it is connected. */
  readonly maxLevel: number | undefined;
  /** Known only on the leader; 0 elsewhere. */
  readonly matchIndex: number;
  readonly lagEntries: number;
  /** A learner that is promoted automatically once it has caught up. */
  readonly isNominee: boolean;
  /** Progress of a snapshot transfer to this peer, known only on the leader. The field name is public JSON. */
  readonly image: SnapshotProgress | undefined;
}

/** In bytes. */
export interface SnapshotProgress {
  readonly sent: number;
  readonly size: number;
}

export interface SnapshotStatus {
  /** The last entry that the newest snapshot covers; 0 if there is no snapshot. */
  readonly index: number;
  /** Total size of the stored snapshots. */
  readonly bytes: number;
  readonly isTaking: boolean;
  /** The disk has no room for a snapshot of more data, so commands that add data are refused. */
  readonly isDiskFull: boolean;
  /** This node cannot serve yet: it is loading a snapshot or waiting for one from a peer. */
  readonly isLoading: boolean;
  /** Bytes received so far of an incoming snapshot. */
  readonly received: number;
  /** Snapshot bytes sent to peers since startup. */
  readonly sentBytes: number;
  /** When the last snapshot completed, in Unix milliseconds; 0 if none has since startup. */
  readonly takenMs: number;
  /** Snapshots taken since startup, failed attempts since the last of them, and the last attempt's duration or -1. */
  readonly taken: number;
  readonly failures: number;
  readonly lastMs: number;
  /** How long the running attempt has taken; -1 if there is none. */
  readonly runningMs: number;
  /** Why the last attempt failed; '' if it succeeded. */
  readonly error: string;
  /** The latest index at which this node's digest matched a peer's; 0 if none yet. */
  readonly agreedIndex: number;
  /** The number of digest mismatches, and a description of the last one or ''. */
  readonly mismatches: number;
  readonly mismatch: string;
}

/** Numbers of voters. The field names are public JSON. */
export interface QuorumStatus {
  /** The write quorum that the cluster has chosen; 0: a majority. */
  readonly chosen: number;
  /** What a write and an election need of today's voters. */
  readonly write: number;
  readonly election: number;
}

/**
 * What a node without a disk expects of its group (consensus/group/outlook.ts).
 *
 * - blank: this node has no log of it.
 * - open: the group has a leader, or can elect one.
 * - waiting: it can't, unless silent nodes return.
 * - alone: like waiting, but this node has every acknowledged write, so a roster may let it go on.
 * - lost: it never will.
 */
export type Outlook = 'blank' | 'open' | 'waiting' | 'alone' | 'lost';

export interface ConsensusStatus {
  readonly type: 'status';
  readonly id: string;
  readonly role: ConsensusRole;
  readonly term: number;
  /** '' when none is known. */
  readonly leader: string;
  /** The feature level (commands/levels.ts). */
  readonly level: number;
  readonly quorum: QuorumStatus;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastIndex: number;
  readonly firstIndex: number;
  readonly logBytes: number;
  readonly logSegments: number;
  readonly syncs: number;
  readonly lastSyncMs: number;
  /** '' while the log can be written. */
  readonly logError: string;
  /** Why this node cannot serve, or ''; and whether that has lasted so long that requests should not wait. */
  readonly trouble: Trouble | '';
  readonly isDown: boolean;
  /** Why no leader can be elected; '' if there is a leader or an election can succeed. */
  readonly missing: string;
  /** This node has learned that it is no member any more. `peers` may still list it. */
  readonly isRemoved: boolean;
  /** Undefined with a disk. */
  readonly outlook?: Outlook | undefined;
  readonly snapshots: SnapshotStatus;
  /** Proposed here and not yet applied. */
  readonly pendingEntries: number;
  readonly pendingBytes: number;
  readonly elections: number;
  readonly hasReadLease: boolean;
  readonly peers: readonly PeerStatus[];
  /** Of the leaderless database, if there is one. */
  readonly paxos?: PaxosStatus | undefined;
}
