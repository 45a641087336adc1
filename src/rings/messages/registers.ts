/**
 * Messages about the leaderless database between the main thread and the consensus thread (docs/internals/paxos.md).
 * Strings have one byte per character.
 */
import type { PaxosCounters } from './paxos-counters.js';

/** A user's ACL rules as they apply to one key. */
export interface KeyRules {
  readonly user: string;
  /** A call needs one selector that allows it whole. */
  readonly selectors: readonly {
    /** A bit for each allowed command id. */
    readonly commands: Uint32Array;
    /** Whether the key may be used, by the access that is needed (`keyAccess` of commands/key-spec.ts). */
    readonly allows: readonly boolean[];
  }[];
}

/** A command on one key. */
export interface RegisterCommand {
  /** The name, then the arguments. A script is always EVAL or EVAL_RO, with its source and one key. */
  readonly args: readonly string[];
  readonly protocol: number;
  /** What a script's calls may do; undefined if the user is unrestricted. */
  readonly rules?: KeyRules | undefined;
  /** The flags of a script's first line (transactions/runner/flags.ts). */
  readonly flags?: number | undefined;
}

export interface RegisterRequest extends RegisterCommand {
  /** Identifies the reply. */
  readonly number: number;
  /** Undefined for a command on the whole database, such as SCAN. */
  readonly key: string | undefined;
  readonly isRead: boolean;
}

/** One turn's requests. Those for one key take effect in order. */
export interface RegisterRequests {
  readonly type: 'register-requests';
  readonly requests: readonly RegisterRequest[];
}

/** Each request gets exactly one reply, in RESP, after `cluster-write-timeout` at the latest if it has a key. */
export interface RegisterReplies {
  readonly type: 'register-replies';
  readonly numbers: readonly number[];
  readonly replies: readonly string[];
}

/** Whether this node's shards have no key in the leaderless database. Only then may the cluster begin to use it. */
export interface RegistersAllowed {
  readonly type: 'registers-allowed';
  readonly isAllowed: boolean;
}

/** Part of ConsensusStatus. The field names are public JSON. */
export interface PaxosStatus extends Readonly<PaxosCounters> {
  readonly database: number;
  /** Counts the changes of acceptors; 0 until the cluster has begun to use the database. */
  readonly epoch: number;
  readonly acceptors: readonly string[];
  /** The acceptors that are taking over; empty unless a change is under way. */
  readonly nextAcceptors: readonly string[];
  /** Why this node can't serve the database; '' if it can. */
  readonly problem: string;
  /** Stored on this node, tombstones included. */
  readonly registers: number;
  readonly memoryBytes: number;
  readonly diskBytes: number;
  readonly syncs: number;
}

/** Whether a quorum may need `node`. That outlasts its removal from the Raft group, until the others have all keys. */
export function isAcceptor(paxos: PaxosStatus | undefined, node: string): boolean {
  return paxos !== undefined && (paxos.acceptors.includes(node) || paxos.nextAcceptors.includes(node));
}
