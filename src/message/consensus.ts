/**
 * What the acceptor and the consensus thread say to each other beside the rings: seldom, and as objects.
 */

import type { ClientAddress } from './client-address.js';

/** What node:tls makes its connections with; text and numbers only. */
export type NodeTls = Readonly<Record<string, unknown>>;

/** Data of an entry that is too long for the proposal ring. Posted before its PROPOSAL_LARGE. */
interface LargeProposal {
  readonly type: 'large';
  readonly number: number;
  readonly data: Uint8Array;
}

/** The main thread has done what the entry of that index demands (LocalNext, GenesisNext): the log may go on. */
interface LocalDone {
  readonly type: 'local-done';
  readonly index: number;
}

/** What an operator asks for; answered with AdminResult. */
export type AdminAction =
  | { readonly action: 'transfer'; readonly target: string }
  | { readonly action: 'add'; readonly id: string; readonly address: string; readonly asVoter: boolean }
  | { readonly action: 'promote'; readonly id: string }
  | { readonly action: 'remove'; readonly id: string }
  /** Nodes only: that one has no data, and is to get all of it before it votes again. */
  | { readonly action: 'readmit'; readonly id: string }
  /** This node goes on without a majority. `gone`: nodes whose data will never come back. */
  | { readonly action: 'recover'; readonly gone: readonly string[] };

export type AdminRequest = AdminAction & { readonly type: 'admin'; readonly number: number };

/** A snapshot of this node's state is to be taken now; answered with AdminResult when it is there. */
interface SnapshotRequest {
  readonly type: 'snapshot';
  readonly number: number;
}

/**
 * The log has what the server does since it runs; with a snapshot of what it had before it is whole, and takes the place of what lay in
 * its directory. Answered with AdminResult when that is done, or can't be.
 */
interface SucceedRequest {
  readonly type: 'succeed';
  readonly number: number;
}

/** A shard is about to have another memory: nothing may be put into its old one. Answered with ShardHeld. */
interface HoldShard {
  readonly type: 'hold-shard';
  readonly shard: number;
}

/** It has that one now. */
interface ShardMoved {
  readonly type: 'shard-moved';
  readonly shard: number;
  /** A WebAssembly.Memory. */
  readonly memory: object;
}

/** When snapshots are due was set anew (consensus/compaction/parts.ts). */
interface SnapshotLimits {
  readonly type: 'snapshot-limits';
  readonly minBytes: number;
  readonly percentage: number;
}

/** WAIT and WAITAOF: says when so many nodes have all that this node has proposed until now, durably. */
export interface WaitRequest {
  readonly type: 'wait';
  readonly number: number;
  /** Other nodes, this one apart. */
  readonly replicas: number;
  readonly timeoutMs: number;
}

/** Whether it is for a shard channel, the channel's bytes as latin1, and the message's length. */
export type PublishedHead = readonly [isShard: boolean, channel: string, length: number];

/** What clients here have published, for those of other nodes: the messages lie one behind the other. */
interface PublishRequest {
  readonly type: 'publish';
  readonly heads: readonly PublishedHead[];
  readonly bytes: Uint8Array;
}

/**
 * An answer to SnapshotWanted, or a wish of the main thread's own, whose number is below 0: all shards are to be given these batches,
 * one each, at the same place of the log. Answered with CutMade.
 */
export interface CutWanted {
  readonly type: 'cut';
  readonly number: number;
  readonly batches: readonly Uint8Array[];
}

/** The digest of a node whose clients do not find all keys that it has: it equals nobody's, not even itself. */
export const UNFOUND_KEYS = 'keys not found';

/** A snapshot was written, and is on the disk; or it was not. */
export interface SnapshotDone {
  readonly type: 'snapshot-done';
  readonly number: number;
  /** 16 hexadecimal digits, the same for the same data; UNFOUND_KEYS; '' after an error. */
  readonly digest: string;
  /** '' if there was none. */
  readonly error: string;
}

/** The shards have what a snapshot has, or nothing. */
export interface SnapshotLoaded {
  readonly type: 'snapshot-loaded';
  readonly number: number;
  /** As the snapshot tells it (shared-state.ts); '' after an error. */
  readonly state: string;
  /** '' if there was none. */
  readonly error: string;
  /** The error is only that it is not `sure` or `single`, as it was to be. */
  readonly isDoubtful: boolean;
}

/** An answer to FirstSnapshotWanted. */
interface FirstSnapshotDone {
  readonly type: 'first-snapshot-done';
  /** '' if there was none. */
  readonly error: string;
}

/** Certificates were exchanged: connections between nodes that are made from now on have the new ones. */
interface NewTls {
  readonly type: 'tls';
  readonly tls: NodeTls;
}

/** Clients find this node there from now on. */
interface NewClientAddress {
  readonly type: 'clients';
  readonly address: ClientAddress;
}

interface StopRequest {
  readonly type: 'stop';
  /** The server goes on without the log. */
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

/** An entry will not be in the log, or nobody can say whether it will be: its clients are told so. */
export interface Refused {
  readonly type: 'refused';
  readonly data: Uint8Array;
  /** As a client is told: code and text. */
  readonly error: string;
}

/** A LOG_LOCAL entry is next. The shards have been given all that comes before it, and may still have to run it. */
export interface LocalNext {
  readonly type: 'local';
  readonly index: number;
  readonly data: Uint8Array;
  /** Its clients are here. */
  readonly isOwn: boolean;
}

/** A snapshot of all shards is to be written to a file; '': only its digest is wanted. CutWanted is the first answer. */
export interface SnapshotWanted {
  readonly type: 'snapshot-wanted';
  readonly number: number;
  readonly path: string;
}

/** What the server has saved without a log is to become the snapshot that its log begins with. Nobody is served yet. */
export interface FirstSnapshotWanted {
  readonly type: 'first-snapshot';
  readonly path: string;
  /** For the snapshot's head (shared-state.ts). */
  readonly state: string;
}

/** The shards have been given their batches: the snapshot is of this moment, and its file is to say so (shared-state.ts). */
export interface CutMade {
  readonly type: 'cut-made';
  readonly number: number;
  /** '': there will be no cut, and no snapshot. */
  readonly state: string;
}

/**
 * How good a snapshot must be to be used. Up to version 0.1.0 servers could lose sight of keys when they began with the whole log: clients
 * missed these keys, and made others of the same name.
 *
 *   sure     it was taken by a server that looks each key up for it
 *   single   it has no key twice
 */
export type SnapshotGrade = 'sure' | 'single' | 'any';

/** The shards are to have what this snapshot has, and nothing else. '': nothing at all. */
export interface LoadWanted {
  readonly type: 'load';
  readonly number: number;
  readonly path: string;
  readonly grade: SnapshotGrade;
  /** Of the file, in a second; 0: as fast as it can be read. */
  readonly bytesPerSecond: number;
}

/** Reads up to that number may be answered, each shard once its commit ring is done up to that position. */
export interface ReadsAllowed {
  readonly type: 'reads';
  readonly number: number;
  readonly positions: readonly number[];
}

/** They can't be: nobody who knows could be asked. */
interface ReadsRefused {
  readonly type: 'reads-refused';
  readonly number: number;
  readonly error: string;
}

/** What has become of an operator's wish; neither of both: it is done. */
export interface AdminOutcome {
  readonly error?: string | undefined;
  /** It is in the log and will be done without anybody's help: what it waits for. */
  readonly later?: string | undefined;
  /** To a node that was taken back: the leader's term. */
  readonly term?: number | undefined;
}

interface AdminResult extends AdminOutcome {
  readonly type: 'admin-result';
  readonly number: number;
}

export interface WaitResult {
  readonly type: 'wait-result';
  readonly number: number;
  /** Other nodes that have it, and whether this one has. */
  readonly replicas: number;
  readonly isLocal: boolean;
}

/** The cluster's first entry: every node works with what it says. */
export interface Genesis {
  /** 40 hexadecimal digits. */
  readonly clusterId: string;
  readonly hashKey: readonly [bigint, bigint];
  readonly shards: number;
  readonly databases: number;
  /** How many commands shards knew when it began. */
  readonly commands: number;
}

/** The log waits at this entry until LocalDone says that all engines hash keys as it demands. */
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
  /** What the leader knows of its log; 0 elsewhere. */
  readonly matchIndex: number;
  readonly lagEntries: number;
  /** It becomes a voter by itself, when it has caught up. */
  readonly isNominee: boolean;
  /** It lacks more than the log has, and gets a snapshot of the leader's, which tells this; undefined elsewhere. */
  readonly image: SnapshotProgress | undefined;
}

/** In bytes. */
export interface SnapshotProgress {
  readonly sent: number;
  readonly size: number;
}

/** Snapshots of the state, and what is done with them. */
export interface SnapshotStatus {
  /** Entries that the newest one has in it; 0: there is none. */
  readonly index: number;
  /** Of all that are kept. */
  readonly bytes: number;
  readonly isTaking: boolean;
  /** This node has no data to serve with yet: it is being read from a snapshot, or comes from another node. */
  readonly isLoading: boolean;
  /** Bytes of another node's snapshot that have come, while one is being received. */
  readonly received: number;
  /** Bytes of snapshots that others were sent, since the start. */
  readonly sentBytes: number;
  /** When the last one was finished, in milliseconds since 1970; 0: not since the start. */
  readonly takenMs: number;
  /** Why there is none of the last attempt; '' if there is. */
  readonly error: string;
  /** Up to where this node's data has been found to be that of another node, 0: not compared yet. */
  readonly agreedIndex: number;
  /** How often it was found to differ, and what was found last: '' nothing. */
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
  /** What is missing for there to be a leader; '' while there is one, or might soon be. */
  readonly missing: string;
  readonly snapshots: SnapshotStatus;
  /** Proposed here and not yet applied. */
  readonly pendingEntries: number;
  readonly pendingBytes: number;
  readonly elections: number;
  readonly peers: readonly PeerStatus[];
}

/** Other nodes can connect, if there are to be any. */
interface Listening {
  readonly type: 'listening';
}

/** All that was committed when the node started has been applied: it may serve. */
interface Recovered {
  readonly type: 'recovered';
  readonly index: number;
}

/** What clients of another node have published. */
export interface Published {
  readonly type: 'published';
  readonly heads: readonly PublishedHead[];
  readonly bytes: Uint8Array;
}

/** It can't go on: the process ends with this reason. */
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
