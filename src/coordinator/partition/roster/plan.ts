/** Which roster should come next. A wrong plan costs keys, but is never unsafe (incarnation.ts). */
import { majorityOf } from '../../../base/majority.js';
import { DEFAULT_REPLICAS } from '../../../rings/messages/peer-address.js';
import { binsOf, type ClusterMap, findGroup, type Group, type GroupId, liveGroups } from '../protocol/map.js';
import { blockingOf, type Member, quorumOf, type Report, type Roster, stoppedOf } from './roster.js';

/** One member's view. */
export interface Picture {
  readonly roster: Roster;
  /** The reports of the members that answer, including this one. */
  readonly up: readonly Report[];
  /** The members that a quorum does not reach. */
  readonly down: readonly Member[];
  /** Those of them that have said that they stop. */
  readonly stopped: readonly Member[];
  /** One of them has been silent for `replace-after`. */
  readonly hasOverdue: boolean;
  /** The idle nodes. */
  readonly applicants: readonly Report[];
  readonly map: ClusterMap | undefined;
  /** The groups that the map has listed only for a short time. */
  readonly recent: readonly GroupId[];
}

/** The first node whose `join` is too short for so many members: a majority of its list and one of theirs could be apart. */
export function withShortList(reports: readonly Report[], members: number): Report | undefined {
  return reports.find(({ listed }) => listed !== undefined && majorityOf(listed) + majorityOf(members) <= members);
}

/** The applicants that `members` can take in. `reports` are those that the members have sent. */
export function admitted(
  applicants: readonly Report[],
  members: readonly Member[],
  reports: readonly Report[],
): Report[] {
  const taken: Report[] = [];
  for (const applicant of applicants) {
    const all = [...members, ...taken.map(({ self }) => self)];
    if (all.some(({ name }) => name === applicant.self.name)) continue;
    if (withShortList([...reports, ...taken, applicant], all.length + 1) === undefined) taken.push(applicant);
  }
  return taken;
}

export function firstRoster(founder: Report, others: readonly Report[], nodes: number): Roster {
  const all = [founder, ...others];
  const replicas = Math.max(...all.map((report) => report.replicas)) || DEFAULT_REPLICAS;
  const size = Math.max(all.length, nodes);
  return {
    cluster: founder.self.id,
    number: 1,
    members: all.map(({ self }) => self),
    size,
    replicas,
    lost: [],
    heir: '',
  };
}

function isComplete({ roster, up, down }: Picture): boolean {
  return up.length + down.length === roster.members.length;
}

/** Whether no member has any data that could be served. */
export function hasNoGroup(picture: Picture): boolean {
  return (
    isComplete(picture) && picture.up.every((report) => !report.isFounding && survivors(picture, [report]).length === 0)
  );
}

function survivors({ roster }: Picture, reports: readonly Report[], which: 'logs' | 'leads' = 'logs'): GroupId[] {
  return reports.flatMap((report) => report[which]).filter((group) => !roster.lost.includes(group));
}

/** Undefined if nothing needs to change. A node that is down is expelled only for a reason, since it may yet return. */
export function nextRoster(picture: Picture): Roster | undefined {
  const { roster, up, down, hasOverdue, applicants, map } = picture;
  const drained = up.filter(({ isDrained }) => isDrained).map(({ self }) => self);
  const members = roster.members.filter(({ id }) => ![...down, ...drained].some((member) => member.id === id));
  const stayed = members.length;
  const staying = up.filter(({ isDrained }) => !isDrained);
  // The list of a member that has not reported may be too short for a larger cluster.
  const room = isComplete(picture) ? undefined : roster.size - stayed;
  members.push(
    ...admitted(applicants, members, staying)
      .slice(0, room)
      .map(({ self }) => self),
  );
  const { lost, heir } = giveUp(picture);
  const isInGroup = (name: string): boolean =>
    map === undefined || liveGroups(map).some(({ nodes }) => nodes.some((node) => node.name === name));
  const isInTheWay = ({ name }: Member): boolean =>
    !isInGroup(name) || up.some(({ awaited }) => awaited.includes(name));
  const number = roster.number + 1;
  const resized = { ...roster, number, size: sizeOf(roster, up) };
  const needsFewer = resized.size < roster.size || quorumOf(resized) < quorumOf(roster);
  const hasLeavers = drained.length + picture.stopped.length !== 0 || hasOverdue || down.some(isInTheWay);
  const hasReason = members.length > stayed || hasLeavers || needsFewer;
  if (!hasReason && lost.length === roster.lost.length && heir === roster.heir) return undefined;
  const all = stoppedOf({ members, stopped: [...stoppedOf(roster), ...picture.stopped] });
  // A new member may be a further node, or one that returns. The lists tell.
  const size = sizeOf({ members, size: roster.size + members.length - stayed - drained.length, stopped: all }, up);
  const stopped = all.slice(Math.max(all.length - (size - members.length), 0));
  const next = { ...roster, number, members, size, stopped, lost, heir };
  return members.length >= quorumOf(next) && members.length + stopped.length >= blockingOf(next) ? next : undefined;
}

/** The size falls with the longest list. For a node that has stopped on purpose, any one list is enough. */
function sizeOf(roster: Pick<Roster, 'members' | 'size' | 'stopped'>, up: readonly Report[]): number {
  const lists = up.flatMap(({ listed }) => listed ?? []);
  const listed = Math.max(Math.min(...lists), Math.max(...lists) - stoppedOf(roster).length);
  return Math.max(roster.members.length, Math.min(roster.size, listed));
}

function giveUp(picture: Picture): Pick<Roster, 'lost' | 'heir'> {
  const { roster, up, map, recent } = picture;
  const alive = survivors(picture, up);
  if (map === undefined || !isComplete(picture) || alive.length === 0) return roster;
  // The map lists a new group before its node has begun it.
  const isStarting = ({ id, nodes }: Group): boolean =>
    recent.includes(id) &&
    binsOf(map, id).length === 0 &&
    nodes.every(({ name }) => up.some(({ self }) => self.name === name));
  const dead = liveGroups(map).flatMap((group) => (alive.includes(group.id) || isStarting(group) ? [] : group.id));
  if (dead.length === 0) return roster;
  const lost = [...new Set([...roster.lost, ...dead])];
  // Two heirs at a time could both take a bin.
  const isHeirGone =
    roster.heir === '' || lost.includes(roster.heir) || findGroup(map, roster.heir)?.isRetired === true;
  return { lost, heir: isHeirGone ? (survivors(picture, up, 'leads')[0] ?? (alive[0] as GroupId)) : roster.heir };
}
