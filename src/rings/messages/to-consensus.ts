/** Messages from the main thread to the consensus thread, which handles them in consensus/main-messages.ts. */
import type { ClientAddress } from './client-address.js';
import type { RunDone, RunLasts } from './leader-run.js';
import type { PeerSecrets } from './peer-address.js';
import type { AnswerPeer, AskPeers } from './questions.js';
import type { RegisterRequests, RegistersAllowed } from './registers.js';

/** Options for node:tls; strings and numbers only. */
export type NodeTls = Readonly<Record<string, unknown>>;

/** Data of an entry that is too long for the proposal ring. Posted before its PROPOSAL_LARGE. */
export interface LargeProposal {
  readonly type: 'large';
  readonly number: number;
  readonly data: Uint8Array;
}

/** The main thread has applied the entry at `index` (LocalNext, GenesisNext), so the applier may continue. */
interface LocalDone {
  readonly type: 'local-done';
  readonly index: number;
}

/**
 * Steps of a dry run (consensus/propose/own-reservation.ts): asks for a reservation, keeps it while a long script runs,
 * gives it up, or proposes the entry of writes, with or without one.
 */
export type ReservationAction = { readonly type: 'reservation' } & (
  | { readonly action: 'ask' | 'renew' | 'release' }
  | { readonly action: 'propose'; readonly data: Uint8Array }
);

/** An operator's request. Answered with AdminResult. */
export type AdminAction =
  | { readonly action: 'transfer'; readonly target: string }
  | { readonly action: 'add'; readonly id: string; readonly address: string; readonly asVoter: boolean }
  | { readonly action: 'promote'; readonly id: string }
  | { readonly action: 'remove'; readonly id: string }
  /** Sets the number of voters that commit a write; 0: a majority. */
  | { readonly action: 'quorum'; readonly size: number }
  /** Sent only by nodes: node `id` has no data and must catch up before it votes again. `run` changes with each start. */
  | { readonly action: 'readmit'; readonly id: string; readonly run?: number }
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

/** The shards cannot hold the data: apply nothing further, and never lead. */
interface Halt {
  readonly type: 'halt';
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

/** The acceptor has moved to `memory`. */
interface AcceptorMoved {
  readonly type: 'acceptor-moved';
  /** A WebAssembly.Memory. */
  readonly memory: object;
}

/** Move to `memory`, while no shard reads the old one. An `admin-result` follows, with an error if that has failed. */
interface MoveRequest {
  readonly type: 'move';
  readonly number: number;
  /** A WebAssembly.Memory. */
  readonly memory: object;
}

/** New thresholds for automatic snapshots (consensus/compaction/parts.ts). */
interface SnapshotLimits {
  readonly type: 'snapshot-limits';
  readonly minBytes: number;
  readonly percentage: number;
  readonly replayMs: number;
}

/** In place of a number of replicas: wait until this node's shards have been given its proposals. */
export const ONLY_APPLIED: number = Number.NEGATIVE_INFINITY;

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
  /** In an answer: later entries wait for a LocalDone with the cut's index. */
  readonly waits?: boolean;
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

interface NewSecrets {
  readonly type: 'secrets';
  readonly secrets: PeerSecrets;
}

/** This node's client address has changed. */
interface NewClientAddress {
  readonly type: 'clients';
  readonly address: ClientAddress;
}

/** One end of a channel between the consensus threads of a host and of its guest of `group`. */
interface GuestChannel {
  readonly type: 'guest-channel';
  readonly group: string;
  /** A MessagePort. */
  readonly port: object;
}

/** The server has begun to shut down. */
interface Leaving {
  readonly type: 'leaving';
}

/** The node is about to drop its log. An `admin-result` follows once all its proposals have been applied or refused. */
interface GiveUpRequest {
  readonly type: 'give-up';
  readonly number: number;
}

interface StopRequest {
  readonly type: 'stop';
  /** The server keeps running without the log. */
  readonly goesOn: boolean;
}

/** Answers `Deposed`: fails all pending proposals, any number of times, and then lets later ones pass. */
export interface DeposalStep {
  readonly type: 'deposal';
  readonly step: 'withdraw' | 'resume';
}

/** Asks for the permit to grant slot locks, or returns it (propose/lock-permit.ts). */
export interface PermitStep {
  readonly type: 'lock-permit';
  readonly step: 'ask' | 'return';
}

export type ToConsensus =
  | PermitStep
  | DeposalStep
  | NewTls
  | NewSecrets
  | GuestChannel
  | NewClientAddress
  | PublishRequest
  | AskPeers
  | AnswerPeer
  | LargeProposal
  | LocalDone
  | ReservationAction
  | RunDone
  | RunLasts
  | AdminRequest
  | SnapshotRequest
  | SucceedRequest
  | Halt
  | HoldShard
  | ShardMoved
  | AcceptorMoved
  | MoveRequest
  | SnapshotLimits
  | WaitRequest
  | CutWanted
  | SnapshotDone
  | SnapshotLoaded
  | FirstSnapshotDone
  | RegisterRequests
  | RegistersAllowed
  | Leaving
  | GiveUpRequest
  | StopRequest;
