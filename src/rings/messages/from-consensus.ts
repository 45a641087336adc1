/** Messages from the consensus thread to the main thread. Their answers are in to-consensus.ts. */
import type { Mark } from './commit.js';
import type { ConsensusStatus } from './consensus-status.js';
import type { Genesis } from './genesis.js';
import type { RunCancelled, RunLasts, RunWanted } from './leader-run.js';
import type { QuestionNews } from './questions.js';
import type { RegisterReplies } from './registers.js';
import type { PublishedHead } from './to-consensus.js';

/** A proposal has failed or its outcome is unknown. Its clients get `error`. */
export interface Refused {
  readonly type: 'refused';
  readonly data: Uint8Array;
  /** The error reply: code and text. */
  readonly error: string;
}

/**
 * Answers a ReservationAction. `granted`: the log ends with `base`, which has been dispatched. `refused`: no
 * reservation has come in time. `decided`: the entry after `base` has been applied, whether it was the proposed one or
 * not. `failed`: that is not known, or the proposed one will never be in the log.
 */
export type ReservationNews = { readonly type: 'reservation' } & (
  | { readonly news: 'granted' | 'decided'; readonly base: number }
  | { readonly news: 'refused'; readonly error: string }
  | { readonly news: 'failed'; readonly base: number; readonly error: string }
);

/** A LOG_LOCAL entry is next. All earlier entries are in the commit rings, but may not have run yet. */
export interface LocalNext {
  readonly type: 'local';
  readonly index: number;
  readonly data: Uint8Array;
  /** A client of this node is waiting for the reply. */
  readonly isOwn: boolean;
}

/** An entry within `UnitsNext.data`: LOG_UNITS or LOG_WRITES, or at startup also LOG_BATCHES or LOG_TICK. */
export interface UnitsEntry extends Mark {
  readonly start: number;
  readonly end: number;
  readonly isOwn: boolean;
}

/** Like LocalNext, for consecutive entries of units up to `index`. The shards have not been given their marks. */
export interface UnitsNext {
  readonly type: 'units';
  readonly index: number;
  readonly entries: readonly UnitsEntry[];
  readonly data: Uint8Array;
}

/** Like LocalNext, for the first entry of a term. */
export interface TermNext {
  readonly type: 'term';
  readonly index: number;
  readonly term: number;
}

/** Like LocalNext, for an entry that raises the feature level. */
export interface LevelNext {
  readonly type: 'level';
  readonly index: number;
  readonly level: number;
}

/** Writes a snapshot to `path` or `pipe`, or with neither only computes its digest. Answered first with CutWanted. */
export interface SnapshotWanted {
  readonly type: 'snapshot-wanted';
  readonly number: number;
  readonly path: string;
  readonly pipe?: SharedArrayBuffer;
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

/** A snapshot that arrives through a pipe (rings/byte-pipe.ts). */
export interface SnapshotStream {
  readonly pipe: SharedArrayBuffer;
  /** As in CutMade. */
  readonly state: string;
  /** An estimate of its size. */
  readonly bytes: number;
}

/** Replaces the shards' data with the snapshot at `path` or in `stream`. With neither, it empties the shards. */
export interface LoadWanted {
  readonly type: 'load';
  readonly number: number;
  readonly path: string;
  readonly stream?: SnapshotStream;
  readonly grade: SnapshotGrade;
  /** Rate limit for reading the file; 0: unlimited. */
  readonly bytesPerSecond: number;
}

/** Reads up to `number` may run once each shard has processed its commit ring up to its entry in `positions`. */
export interface ReadsAllowed {
  readonly type: 'reads';
  readonly number: number;
  readonly positions: readonly number[];
  /** After a strict request: no entry with an earlier time than this is left to apply then. */
  readonly safeMs?: number;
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
  /** Also in that answer: how much of the log the node needs before it votes (raft/readmission.ts). */
  readonly lastIndex?: number | undefined;
  /** Also in that answer, from a group with `peers` and no disk: the id of its log (group/founding.ts). */
  readonly group?: string | undefined;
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

/** The commit lock (rings/commit-lock.ts) has passed to the acceptor. */
interface Paused {
  readonly type: 'paused';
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
  /** The message says that this node was removed from its group. */
  readonly isRemoval?: boolean;
}

/** This node was replaced as the leader. Its proposals wait for `DeposalStep` (propose/deposal.ts). */
interface Deposed {
  readonly type: 'deposed';
}

/** What has become of the permit to grant slot locks (propose/lock-permit.ts). It is lost with its term. */
export interface PermitNews {
  readonly type: 'lock-permit';
  readonly news: 'granted' | 'recalled' | 'lost';
}

export type FromConsensus =
  | PermitNews
  | Deposed
  | Published
  | QuestionNews
  | Refused
  | ReservationNews
  | RunWanted
  | RunCancelled
  | RunLasts
  | LocalNext
  | UnitsNext
  | LevelNext
  | TermNext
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
  | Paused
  | ConsensusStatus
  | Listening
  | Recovered
  | RegisterReplies
  | Fatal
  | LogLine;
