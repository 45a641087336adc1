/** Log entries and a node's persistent state (dissertation, figure 3.1). */

/** 1 to 40 characters of A-Z a-z 0-9 . _ : - */
export type NodeId = string;

/** The no-op that a leader appends at the start of its term (sections 3.6.2, 6.4). */
export const ENTRY_EMPTY = 0;
/** Client commands, opaque to the core. */
export const ENTRY_COMMANDS = 1;
/** A membership (membership-codec.ts). It takes effect as soon as it is in a node's log (section 4.1). */
export const ENTRY_MEMBERSHIP = 2;

export type EntryKind = typeof ENTRY_EMPTY | typeof ENTRY_COMMANDS | typeof ENTRY_MEMBERSHIP;

export interface Entry {
  /** Consecutive, from 1. */
  readonly index: number;
  /** The term of the leader that created the entry. Never decreases along the log. */
  readonly term: number;
  readonly kind: EntryKind;
  /** Never copied, so it must not change while the entry is in use. */
  readonly data: Uint8Array;
}

/** Must be durable, along with the entries, before the node grants a vote or acknowledges an append. */
export interface HardState {
  /** The latest term the node has seen. Never decreases. */
  readonly term: number;
  /** The node's vote in that term; '' if none. */
  readonly votedFor: NodeId | '';
  /** The commit index. May be stale: it is only a hint for startup. */
  readonly commit: number;
}

/** The members of the group (chapter 4). Each list is sorted and has no duplicates. */
export interface Membership {
  /** In a joint configuration, the new voters. */
  readonly voters: readonly NodeId[];
  /** The voters of the old configuration while both must agree (section 4.3); empty otherwise. */
  readonly outgoing: readonly NodeId[];
  /** Receive the log but count toward no quorum. Disjoint from both lists of voters. */
  readonly learners: readonly NodeId[];
  /** Voters of the old configuration that become learners when the joint one ends. */
  readonly learnersNext: readonly NodeId[];
  /** The leader ends the joint configuration by itself, as soon as it is committed. */
  readonly autoLeave: boolean;
  /** Learners that the leader makes voters as soon as they have caught up (section 4.2.1). */
  readonly nominees?: readonly NodeId[];
  /** Addresses of added nodes, replicated with the membership that adds them. Opaque to the core. */
  readonly addresses?: Readonly<Record<NodeId, string>>;
  /**
   * How many of `voters` commit an entry, if that is less than a majority (quorum.ts). Changes of the voters keep it.
   * 0: a majority was chosen. Absent: nothing was ever chosen, which also means a majority.
   */
  readonly writeQuorum?: number;
  /** The same for `outgoing`. */
  readonly outgoingQuorum?: number;
}

/** A snapshot covers all entries up to `index`. `term` is the term of that entry. */
export interface SnapshotMeta {
  readonly index: number;
  readonly term: number;
  /** The latest membership at `index`. */
  readonly membership: Membership;
}
