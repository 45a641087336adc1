/**
 * What the acceptor and the consensus thread say to each other beside the rings: seldom, and as objects.
 */

import type { ClientAddress } from './client-address.js';

/** Options for node:tls; strings and numbers only. */
export type NodeTls = Readonly<Record<string, unknown>>;

/** Data of an entry that is too long for the proposal ring. Posted before its PROPOSAL_LARGE. */
interface LargeProposal {
  readonly type: 'large';
  readonly number: number;
  readonly data: Uint8Array;
}

/** The main thread has applied the entry at `index` (LocalNext, GenesisNext), so the applier may continue. */
interface LocalDone {
  readonly type: 'local-done';
  readonly index: number;
}

/** An operator's request. Answered with AdminResult. */
export type AdminAction =
  | { readonly action: 'transfer'; readonly target: string }
  | { readonly action: 'add'; readonly id: string; readonly address: string; readonly asVoter: boolean }
  | { readonly action: 'promote'; readonly id: string }
  | { readonly action: 'remove'; readonly id: string }
  /** Sent only by nodes: node `id` has no data and must catch up before it votes again. */
  | { readonly action: 'readmit'; readonly id: string }
  /** Forces this node to continue without a quorum. `gone` lists the nodes whose data is lost for good. */
  | { readonly action: 'recover'; readonly gone: readonly string[] };

export type AdminRequest = AdminAction & { readonly type: 'admin'; readonly number: number };

/** Takes a snapshot now. Answered with AdminResult when it is complete. */
interface SnapshotRequest {
  readonly type: 'snapshot';
  readonly number: number;
}

/**
 * Completes a log that was switched on at run time: takes a snapshot, which covers the earlier data, then replaces the
 * old files in the log's directory. Answered with AdminResult.
 */
interface SucceedRequest {
  readonly type: 'succeed';
  readonly number: number;
}

/** A shard is about to move to a new memory: stop writing to the old one. Answered with ShardHeld. */
interface HoldShard {
  readonly type: 'hold-shard';
  readonly shard: number;
}

/** The shard has moved to `memory`. */
interface ShardMoved {
  readonly type: 'shard-moved';
  readonly shard: number;
  /** A WebAssembly.Memory. */
  readonly memory: object;
}

/** New thresholds for automatic snapshots (consensus/compaction/parts.ts). */
interface SnapshotLimits {
  readonly type: 'snapshot-limits';
  readonly minBytes: number;
  readonly percentage: number;
}

/** WAIT and WAITAOF. Answered once `replicas` nodes have stored all of this node's proposals so far, or on timeout. */
export interface WaitRequest {
  readonly type: 'wait';
  readonly number: number;
  /** Not counting this node. */
  readonly replicas: number;
  readonly timeoutMs: number;
}

/** Describes one published message. `channel` holds the name's bytes as latin1. */
export type PublishedHead = readonly [isShard: boolean, channel: string, length: number];

/** Messages published here, to be broadcast to the other nodes. `bytes` is their concatenation. */
interface PublishRequest {
  readonly type: 'publish';
  readonly heads: readonly PublishedHead[];
  readonly bytes: Uint8Array;
}

/**
 * Gives each shard its batch at the same position in the log. Either answers SnapshotWanted or, with a negative
 * `number`, comes from the main thread's own initiative. Answered with CutMade.
 */
export interface CutWanted {
  readonly type: 'cut';
  readonly number: number;
  readonly batches: readonly Uint8Array[];
}

/** The digest of a node that stores keys which lookups do not find. It matches no digest, not even itself. */
export const UNFOUND_KEYS = 'keys not found';

/** The result of SnapshotWanted. On success the file has been synced. */
export interface SnapshotDone {
  readonly type: 'snapshot-done';
  readonly number: number;
  /** 16 hexadecimal digits, the same for the same data; UNFOUND_KEYS; '' after an error. */
  readonly digest: string;
  /** '' on success. */
  readonly error: string;
}

/** The result of LoadWanted. After an error the shards are empty. */
export interface SnapshotLoaded {
  readonly type: 'snapshot-loaded';
  readonly number: number;
  /** The shared state stored in the snapshot (shared-state.ts); '' after an error. */
  readonly state: string;
  /** '' on success. */
  readonly error: string;
  /** The only problem is that the snapshot does not meet the requested SnapshotGrade. */
  readonly isDoubtful: boolean;
}

/** An answer to FirstSnapshotWanted. */
interface FirstSnapshotDone {
  readonly type: 'first-snapshot-done';
  /** '' on success. */
  readonly error: string;
}

/** New certificates for future peer connections. */
interface NewTls {
  readonly type: 'tls';
  readonly tls: NodeTls;
}

/** This node's client address has changed. */
interface NewClientAddress {
  readonly type: 'clients';
  readonly address: ClientAddress;
}

interface StopRequest {
  readonly type: 'stop';
  /** The server keeps running without the log. */
  readonly goesOn: boolean;
}

export type ToConsensus =
  | NewTls
  | NewClientAddress
  | PublishRequest
  | LargeProposal
  | LocalDone
  | AdminRequest
  | SnapshotRequest
  | SucceedRequest
  | HoldShard
  | ShardMoved
  | SnapshotLimits
  | WaitRequest
  | CutWanted
  | SnapshotDone
  | SnapshotLoaded
  | FirstSnapshotDone
  | StopRequest;

/** A proposal has failed or its outcome is unknown. Its clients get `error`. */
export interface Refused {
  readonly type: 'refused';
  readonly data: Uint8Array;
  /** The error reply: code and text. */
  readonly error: string;
}

/** A LOG_LOCAL entry is next. All earlier entries are in the commit rings, but may not have run yet. */
export interface LocalNext {
  readonly type: 'local';
  readonly index: number;
  readonly data: Uint8Array;
  /** A client of this node is waiting for the reply. */
  readonly isOwn: boolean;
}

/** Writes a snapshot to `path`, or only computes its digest if `path` is ''. Answered first with CutWanted. */
export interface SnapshotWanted {
  readonly type: 'snapshot-wanted';
  readonly number: number;
  readonly path: string;
}

/** Converts the file saved without a log into the log's first snapshot. Sent before clients are served. */
export interface FirstSnapshotWanted {
  readonly type: 'first-snapshot';
  readonly path: string;
  /** For the snapshot's header (shared-state.ts). */
  readonly state: string;
}

/** The cut's batches have been passed to the shards. `state` goes into the snapshot's header (shared-state.ts). */
export interface CutMade {
  readonly type: 'cut-made';
  readonly number: number;
  /** '' if the cut was refused, which cancels the snapshot. */
  readonly state: string;
}

/**
 * The minimum quality of a usable snapshot. Up to version 0.1.0, replaying the whole log could make keys
 * unreachable: clients did not find them and created duplicates.
 *
 *   sure     the server looked up every key while it took the snapshot
 *   single   the snapshot has no duplicate keys
 */
export type SnapshotGrade = 'sure' | 'single' | 'any';

/** Replaces the shards' data with the snapshot at `path`. '' empties the shards. */
export interface LoadWanted {
  readonly type: 'load';
  readonly number: number;
  readonly path: string;
  readonly grade: SnapshotGrade;
  /** Rate limit for reading the file; 0: unlimited. */
  readonly bytesPerSecond: number;
}

/** Reads up to `number` may run once each shard has processed its commit ring up to its entry in `positions`. */
export interface ReadsAllowed {
  readonly type: 'reads';
  readonly number: number;
  readonly positions: readonly number[];
}

/** Reads up to `number` fail because no read index could be obtained. */
interface ReadsRefused {
  readonly type: 'reads-refused';
  readonly number: number;
  readonly error: string;
}

/** The outcome of an AdminAction. With neither `error` nor `later`, it has completed. */
export interface AdminOutcome {
  readonly error?: string | undefined;
  /** The action is in the log and will complete by itself. The text says what it waits for. */
  readonly later?: string | undefined;
  /** The leader's term, in the answer to `readmit`. */
  readonly term?: number | undefined;
}

interface AdminResult extends AdminOutcome {
  readonly type: 'admin-result';
  readonly number: number;
}

export interface WaitResult {
  readonly type: 'wait-result';
  readonly number: number;
  /** How many other nodes have the writes, and whether this node has them. */
  readonly replicas: number;
  readonly isLocal: boolean;
}

/** The contents of the log's first entry: parameters that all nodes share. */
export interface Genesis {
  /** 40 hexadecimal digits. */
  readonly clusterId: string;
  readonly hashKey: readonly [bigint, bigint];
  readonly shards: number;
  readonly databases: number;
  /** The number of shard commands when the log was created. */
  readonly commands: number;
}

/** The applier waits at this entry until LocalDone confirms that all engines use its hash key. */
interface GenesisNext {
  readonly type: 'genesis';
  readonly index: number;
  readonly genesis: Genesis;
}

/** An answer to HoldShard. */
interface ShardHeld {
  readonly type: 'shard-held';
}

type ConsensusRole = 'leader' | 'follower' | 'candidate' | 'learner';

export interface PeerStatus {
  readonly id: string;
  /** host:port for peers; '' if it is not known. */
  readonly peerAddress: string;
  readonly clientAddress: ClientAddress;
  readonly isVoter: boolean;
  readonly isConnected: boolean;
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
  /** This node cannot serve yet: it is loading a snapshot or waiting for one from a peer. */
  readonly isLoading: boolean;
  /** Bytes received so far of an incoming snapshot. */
  readonly received: number;
  /** Snapshot bytes sent to peers since startup. */
  readonly sentBytes: number;
  /** When the last snapshot completed, in Unix milliseconds; 0 if none has since startup. */
  readonly takenMs: number;
  /** Why the last attempt failed; '' if it succeeded. */
  readonly error: string;
  /** The latest index at which this node's digest matched a peer's; 0 if none yet. */
  readonly agreedIndex: number;
  /** The number of digest mismatches, and a description of the last one or ''. */
  readonly mismatches: number;
  readonly mismatch: string;
}

export interface ConsensusStatus {
  readonly type: 'status';
  readonly id: string;
  readonly role: ConsensusRole;
  readonly term: number;
  /** '' when none is known. */
  readonly leader: string;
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
  /** Why no leader can be elected; '' if there is a leader or an election can succeed. */
  readonly missing: string;
  readonly snapshots: SnapshotStatus;
  /** Proposed here and not yet applied. */
  readonly pendingEntries: number;
  readonly pendingBytes: number;
  readonly elections: number;
  readonly peers: readonly PeerStatus[];
}

/** The peer port is open, or this node has no peers. */
interface Listening {
  readonly type: 'listening';
}

/** Everything that was committed at startup has been applied, so the node may serve clients. */
interface Recovered {
  readonly type: 'recovered';
  readonly index: number;
}

/** Messages published on another node. */
export interface Published {
  readonly type: 'published';
  readonly heads: readonly PublishedHead[];
  readonly bytes: Uint8Array;
}

/** An unrecoverable error: the process exits with this reason. */
interface Fatal {
  readonly type: 'fatal';
  readonly reason: string;
}

export interface LogLine {
  readonly type: 'log';
  readonly level: 'verbose' | 'notice' | 'warning';
  readonly message: string;
  readonly fields: Readonly<Record<string, string | number>>;
}

export type FromConsensus =
  | Published
  | Refused
  | LocalNext
  | SnapshotWanted
  | FirstSnapshotWanted
  | CutMade
  | LoadWanted
  | ReadsAllowed
  | ReadsRefused
  | AdminResult
  | WaitResult
  | GenesisNext
  | ShardHeld
  | ConsensusStatus
  | Listening
  | Recovered
  | Fatal
  | LogLine;
