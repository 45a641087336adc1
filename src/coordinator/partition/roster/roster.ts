/**
 * The roster of a partitioned cluster without disks (docs/internals/diskless.md): the *incarnations* of the nodes that may
 * serve, and the groups that are given up. A node that restarts is a new incarnation, so no member ever forgets a promise.
 * This file has what nodes tell each other about it, with GROUP ROSTER.
 */
import { majorityOf } from '../../../base/majority.js';
import { type HostPort, hostPortText } from '../../../rings/messages/client-address.js';
import type { GroupId } from '../protocol/map.js';
import { isCount, isFlag, isGroupId, isHostPort, isText, listOf, optional, shape } from '../protocol/parse.js';

export interface Member {
  /** Random, and new for each incarnation. */
  readonly id: string;
  readonly name: string;
  /** The address of the member's client port. */
  readonly address: HostPort;
}

export interface Roster {
  /** The id of the incarnation that has founded the cluster. */
  readonly cluster: string;
  /** Each roster is chosen by a quorum of the one before. */
  readonly number: number;
  readonly members: readonly Member[];
  /** The members, and the other nodes that `join` still leads to. A majority of those could begin another cluster. */
  readonly size: number;
  /** Those of the others that have said that they stop. */
  readonly stopped?: readonly Member[] | undefined;
  readonly replicas: number;
  /** The groups that are given up, and the one that takes their bins, or ''. */
  readonly lost: readonly GroupId[];
  readonly heir: GroupId;
}

/** A node's account of the groups that its servers belong to. */
export interface Holdings {
  /** The groups whose logs it has and expects to go on, and those of them that it leads. */
  readonly logs: readonly GroupId[];
  readonly leads: readonly GroupId[];
  /** All groups whose logs it has. Undefined if it cannot tell at the moment. */
  readonly copies?: readonly GroupId[] | undefined;
  /** The group in which it is a resident, or ''. */
  readonly home: GroupId;
  /** The names of the silent nodes without which a group could go on, once they are expelled. */
  readonly awaited: readonly string[];
  readonly isDrained: boolean;
}

/** Every request and every reply is one of these. */
export interface Report extends Holdings {
  readonly self: Member;
  /** The options that all nodes must share. */
  readonly options: Readonly<Record<string, string>>;
  /** The sender's `replicas` option; 0 if that is not set. */
  readonly replicas: number;
  /**
   * The cluster and number of the sender's roster: '' and 0 without one. The roster itself is sent only to a node that
   * may lack it.
   */
  readonly cluster: string;
  readonly number: number;
  readonly roster?: Roster | undefined;
  /** The sender has been in no roster for so long that all leases granted by an earlier incarnation have expired. */
  readonly isIdle: boolean;
  /** The sender has founded the cluster, and has yet to begin the first group. */
  readonly isFounding: boolean;
  /** The ids of the members that it does not reach. */
  readonly silent: readonly string[];
  /** The nodes that its `join` leads to, and whether it has been told to stop. */
  readonly listed?: number;
  readonly isStopping?: boolean;
  /** The node has been told to stop, and waits until the cluster can spare it. */
  readonly wantsToStop?: boolean;
  /** It has given its bins away without some of their keys. */
  readonly hasLeftKeys?: boolean;
}

/** A step of Paxos, by which the members choose the next roster. Without `next`, it only asks for a promise. */
export interface Proposal {
  readonly ballot: number;
  readonly next?: Roster | undefined;
}

export interface Vote {
  /** The highest ballot that the member has promised. */
  readonly ballot: number;
  readonly accepted?: Proposal | undefined;
}

export interface RosterRequest extends Report {
  readonly proposal?: Proposal | undefined;
}

export interface RosterReply extends Report {
  /** The sender grants a lease, which counts from when the request was sent. */
  readonly grants: boolean;
  readonly vote?: Vote | undefined;
}

/**
 * The members that grant a lease, or choose the next roster. Two first rosters may list the same nodes, so theirs is a
 * majority of all. No cluster that has more nodes goes on with one.
 */
export function quorumOf({ number, members, size }: Roster): number {
  return majorityOf(number === 1 ? size : Math.max(members.length, Math.min(size, 2)));
}

/** The fewest nodes without which the others are no majority. */
export function blockingOf({ size }: Roster): number {
  return size - majorityOf(size) + 1;
}

export function stoppedOf({ members, stopped = [] }: Pick<Roster, 'members' | 'stopped'>): Member[] {
  const isSame = (a: Member, b: Member): boolean =>
    a.name === b.name || hostPortText(a.address) === hostPortText(b.address);
  return stopped.filter((node, i) => ![...members, ...stopped.slice(i + 1)].some((other) => isSame(node, other)));
}

export function hasMember({ members }: Roster, id: string): boolean {
  return members.some((member) => member.id === id);
}

const isMember = shape({ id: isText, name: isText, address: isHostPort });
const isRoster = shape({
  ...{ cluster: isText, number: isCount, members: listOf(isMember), size: isCount, replicas: isCount },
  ...{ lost: listOf(isGroupId), heir: isText, stopped: optional(listOf(isMember)) },
});
const isProposal = shape({ ballot: isCount, next: optional(isRoster) });
const isMessage = shape({
  ...{ self: isMember, options: shape({}), replicas: isCount, cluster: isText, number: isCount },
  ...{ roster: optional(isRoster), isIdle: isFlag, isFounding: isFlag, silent: listOf(isText) },
  ...{ logs: listOf(isGroupId), leads: listOf(isGroupId), home: isText, awaited: listOf(isText), isDrained: isFlag },
  ...{
    copies: optional(listOf(isGroupId)),
    listed: optional(isCount),
    wantsToStop: optional(isFlag),
    isStopping: optional(isFlag),
    hasLeftKeys: optional(isFlag),
  },
  proposal: optional(isProposal),
  vote: optional(shape({ ballot: isCount, accepted: optional(isProposal) })),
});

/** While nothing changes, each node repeats one request and one reply. */
const KEPT_MAX = 256;
const KEPT_LENGTH_MAX = 1024;
const parsed = new Map<string, RosterRequest & RosterReply>();

export function parseRosterMessage(json: string): RosterRequest & RosterReply {
  const known = parsed.get(json);
  if (known !== undefined) return known;
  const value: unknown = JSON.parse(json);
  if (!isMessage(value)) throw new Error('this is no message about a roster');
  const message = value as RosterRequest & RosterReply;
  if (parsed.size === KEPT_MAX) parsed.clear();
  if (json.length <= KEPT_LENGTH_MAX && message.roster === undefined) parsed.set(json, message);
  return message;
}
