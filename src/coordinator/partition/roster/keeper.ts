/**
 * Keeps a node in a roster. In each round it sends its report to the other nodes, whose replies renew its lease. It also
 * founds a cluster, proposes the next roster (plan.ts), and gives up one that has lost its majority.
 */
import { isDeepStrictEqual } from 'node:util';
import { majorityOf } from '../../../base/majority.js';
import { type HostPort, hostPortText } from '../../../rings/messages/client-address.js';
import { LEASE_ROUNDS } from '../../../rings/messages/trouble.js';
import type { Liveness } from '../links/liveness.js';
import type { ClusterMap, GroupId } from '../protocol/map.js';
import { Contacts, type Failure } from './contacts.js';
import { Incarnation } from './incarnation.js';
import { admitted, firstRoster, hasNoGroup, nextRoster, type Picture, withShortList } from './plan.js';
import {
  blockingOf,
  type Holdings,
  hasMember,
  type Member,
  type Proposal,
  quorumOf,
  type Report,
  type Roster,
  type RosterReply,
  type RosterRequest,
  stoppedOf,
  type Vote,
} from './roster.js';

/** Under a lease, the addresses in `join` are looked up and asked once in this many rounds. */
export const LIST_ROUNDS = 20;
/** Ballots of different members differ in their remainder by this. */
const MEMBERS_MAX = 4096;
/** Each further node in the order of names lets this many rounds pass before it founds a cluster. */
const FOUNDER_ROUNDS = 8;

type Ending = 'expelled' | 'majority lost' | 'no group';
/** What a node may have to do: found a cluster, leave its own, or propose this next roster. */
type Step = 'found' | Ending | Roster;

export type KeeperEvent =
  | { readonly type: 'changed'; readonly roster: Roster; readonly before: Roster | undefined }
  | { readonly type: 'keys left'; readonly node: string }
  | { readonly type: Ending };

export interface Listed extends HostPort {
  readonly entry?: string;
}

export interface KeeperPorts {
  readonly liveness: Liveness;
  readonly roundMs: number;
  /** How long silent nodes are waited for, before a cluster is founded or given up. */
  readonly patienceMs: number;
  /** 0: never. */
  readonly replaceAfterMs: () => number;
  readonly now: () => number;
  /** See base/system/suspends.ts. */
  readonly leaseClock: () => number;
  readonly randomId: () => string;
  readonly describe: () => Pick<Member, 'name' | 'address'> & Pick<Report, 'options' | 'replicas'>;
  /** What the servers of this incarnation hold. */
  readonly holdings: (incarnation: Incarnation) => Holdings;
  readonly map: () => ClusterMap | undefined;
  /** The addresses that `join` leads to, each with the host that the list has for it. */
  readonly listed: () => readonly Listed[];
  readonly call: (address: HostPort, request: RosterRequest) => Promise<RosterReply | Failure>;
  readonly notify: (event: KeeperEvent) => void;
}

/** This node's roster, unless the receiver's last report shows that it has that. */
function rosterFor(receiver: Report | undefined, { cluster, number, roster }: Report): Roster | undefined {
  return receiver?.cluster === cluster && receiver.number >= number ? undefined : roster;
}

export class Keeper {
  readonly #ports: KeeperPorts;
  readonly contacts: Contacts;
  incarnation: Incarnation;
  /** The addresses with a request for a lease under way. */
  readonly #asking = new Set<string>();
  /** The last roster that this node had a lease under, and how many nodes were listed then. */
  #former: { readonly roster: Roster; readonly listed: number } | undefined;
  /** By group of the map, the round in which it was first seen there. */
  #seenIn = new Map<GroupId, number>();
  #hasHadGroup = false;
  #isDrained = false;
  #wantsToStop = false;
  #isStopping = false;
  #hasLeftKeys = false;
  /** The step that is due, and for how many rounds it has been. */
  #due: { readonly step: Step; readonly rounds: number } | undefined;
  #isProposing = false;
  #ballot = 0;

  constructor(ports: KeeperPorts) {
    this.#ports = ports;
    this.contacts = new Contacts(ports.liveness, ports.roundMs);
    this.incarnation = this.#newIncarnation();
  }

  #newIncarnation(): Incarnation {
    const { randomId, roundMs, now, leaseClock } = this.#ports;
    return new Incarnation(randomId(), LEASE_ROUNDS * roundMs, now, leaseClock);
  }

  get #others(): Member[] {
    const { roster, id } = this.incarnation;
    return roster?.members.filter((member) => member.id !== id) ?? [];
  }

  /** The number of nodes that `join` leads to, with this one. An address counts as one until a known node answers there. */
  get listed(): number {
    const own = this.#ports.describe();
    const nodes = this.#ports.listed().map((address) => {
      const outcome = hostPortText(address) === hostPortText(own.address) ? own.name : this.contacts.outcomeAt(address);
      return typeof outcome === 'string' ? outcome : hostPortText(address);
    });
    return new Set([own.name, ...nodes]).size;
  }

  /** The nodes of which it takes a majority to begin anew. A cluster has shrunk only if all lists have. */
  get nodes(): number {
    const { listed } = this;
    const former = this.#former;
    const remembered = former === undefined ? 0 : former.roster.size - Math.max(0, former.listed - listed);
    return Math.max(
      listed,
      remembered,
      ...this.contacts.reports.map((report) => (report.isDrained ? 0 : (report.listed ?? 0))),
    );
  }

  /** For a node outside the roster: the name of the one whose list keeps it out, as far as it can tell. */
  get shortList(): { readonly node: string; readonly members: number } | undefined {
    const own = this.#report();
    const inside = this.contacts.reports.filter(({ cluster }) => cluster !== '');
    const all = inside.flatMap(({ self, roster }) => roster?.members ?? self);
    const members = new Set([own.self, ...all].map(({ name }) => name)).size;
    const short = own.roster === undefined ? withShortList([own, ...inside], members) : undefined;
    return short && { node: short.self.name, members };
  }

  /** The stopped nodes whose closed ports may have to make up for members. One that is off the list may run elsewhere. */
  get #stopped(): Member[] {
    const { roster } = this.incarnation;
    const isListed = ({ address }: Member): boolean =>
      this.#ports
        .listed()
        .some(({ host, port, entry }) => port === address.port && [host, entry].includes(address.host));
    return roster !== undefined && blockingOf(roster) > quorumOf(roster) ? stoppedOf(roster).filter(isListed) : [];
  }

  /** How many further members may fail without ending this node's lease. */
  get toleratedFailures(): number {
    const { incarnation, contacts } = this;
    const { roster, hasLease } = incarnation;
    if (roster === undefined || !hasLease) return 0;
    const up = 1 + this.#running.length;
    const closed = this.#stopped.filter(({ address }) => contacts.failureAt(address)?.isClosed).length;
    return Math.max(up - Math.max(quorumOf(roster), blockingOf(roster) - closed), 0);
  }

  /** The other members that answer, and have not begun to stop. */
  get #running(): Member[] {
    const { contacts } = this;
    return this.#others.filter((member) => !contacts.isSilent(member) && !contacts.isStopping(member));
  }

  /** The names of those among them that have been told to stop, and whether that is all of them. */
  get waitingToStop(): { readonly names: readonly string[]; readonly areAll: boolean } {
    const { reports } = this.contacts;
    const running = this.#running;
    const waiting = running.filter(({ id }) => reports.some(({ self, wantsToStop }) => self.id === id && wantsToStop));
    return { names: waiting.map(({ name }) => name), areAll: waiting.length === running.length };
  }

  /** Tells the members that this node will stop once they can spare it. Their replies say whether they have the same wish. */
  async announceWish(): Promise<void> {
    this.#wantsToStop = true;
    await Promise.all(this.#others.map(({ address }) => this.#call(address)));
  }

  /** For how long members have been silent, up to the length of a lease. An earlier silence has not ended that. */
  get silentMs(): number {
    const longest = Math.max(0, ...this.#others.map((member) => this.contacts.silentMs(member)));
    return Math.min(longest, LEASE_ROUNDS * this.#ports.roundMs);
  }

  /** Tells the members that this node stops, so that they do not wait for it. */
  async announceStop(hasLeftKeys = false): Promise<void> {
    this.#hasLeftKeys = hasLeftKeys;
    this.#isStopping = true;
    await Promise.all(this.#others.map(({ address }) => this.#call(address)));
  }

  /** Call once per `roundMs`. */
  round(): void {
    const { incarnation, contacts } = this;
    const { roster } = incarnation;
    const strangers = [
      ...(this.#former?.roster.members ?? []).map(({ address }) => address),
      ...contacts.reports.map(({ self }) => self.address),
    ];
    const listed = this.#ports.listed();
    const members = [...this.#others, ...this.#stopped].map(({ address }) => address);
    contacts.beginRound(this.#others, [...members, ...listed, ...strangers]);
    const own = this.#report();
    if (incarnation.hasLease) this.#former = { roster: roster as Roster, listed: own.listed };
    const due = listed.filter(
      (address) => contacts.round % LIST_ROUNDS === 0 || contacts.outcomeAt(address) === undefined,
    );
    this.#askAll(incarnation.hasLease ? [...members, ...due] : [...members, ...listed, ...strangers], own);
    if (roster === undefined) this.#maybeFound(own);
    else this.#review(roster, own);
  }

  /** Throws if the nodes' options differ. */
  answer(request: RosterRequest): RosterReply {
    const { name, options } = this.#ports.describe();
    for (const [option, value] of Object.entries(options))
      if (request.options[option] !== value) throw new Error(`node ${name} has ${option} ${value}`);
    this.#hear(request);
    const { incarnation } = this;
    const { proposal } = request;
    const vote = proposal !== undefined && incarnation.isPeer(request) ? incarnation.vote(proposal) : undefined;
    const own = this.#report();
    return Object.assign(own, { roster: rosterFor(request, own), grants: incarnation.grants(request), vote });
  }

  /** Whether the heir can be sure that no unknown group has bins of a lost one. */
  knowsAllGroups(map: ClusterMap): boolean {
    const { lost, members } = this.incarnation.roster as Roster;
    const reports = [this.#report(), ...this.contacts.reports];
    const isKnown = (group: GroupId): boolean => group === '' || map.groups.some(({ id }) => id === group);
    const homes = map.groups.filter(({ id, isRetired }) => !isRetired && !lost.includes(id));
    return members.every(({ id, name }) => {
      const report = reports.find(({ self }) => self.id === id);
      if (report !== undefined && this.incarnation.isPeer(report)) return isKnown(report.home);
      return homes.some(({ nodes }) => nodes.some((node) => node.name === name));
    });
  }

  /** Whether a member has no log of the group. Its last report may be old, so it is asked again. */
  async lacksCopy({ id, address }: Member, group: GroupId): Promise<boolean> {
    const lacks = (report: Report | undefined): boolean =>
      report?.self.id === id && report.copies?.includes(group) === false;
    return this.contacts.reports.some(lacks) && lacks(await this.#call(address));
  }

  #report(): Report & { readonly listed: number } {
    const { incarnation } = this;
    const { id, roster, isIdle } = incarnation;
    const { name, address, options, replicas } = this.#ports.describe();
    const { logs, leads, copies, awaited, home, isDrained } = this.#ports.holdings(incarnation);
    const { cluster = '', number = 0 } = roster ?? {};
    this.#hasHadGroup ||= home !== '';
    this.#isDrained ||= isDrained;
    return {
      logs,
      leads,
      copies,
      awaited,
      home,
      isDrained,
      self: { id, name, address },
      options,
      replicas,
      cluster,
      number,
      roster,
      isIdle: isIdle && !this.#isDrained && !this.#isStopping,
      listed: this.listed,
      wantsToStop: this.#wantsToStop,
      isStopping: this.#isStopping,
      hasLeftKeys: this.#hasLeftKeys,
      isFounding: cluster === id && !this.#hasHadGroup,
      silent: this.#others.filter((member) => this.contacts.isSilent(member)).map((member) => member.id),
    };
  }

  #hear(report: Report): void {
    if (report.self.id === this.incarnation.id) return;
    this.contacts.noteReport(report);
    if (report.hasLeftKeys === true && this.contacts.noteLeftKeys(report.self))
      this.#ports.notify({ type: 'keys left', node: report.self.name });
    if (report.roster !== undefined) this.#learn(report.roster);
  }

  #learn(roster: Roster): void {
    const { incarnation } = this;
    const before = incarnation.roster;
    if (!incarnation.learn(roster)) return;
    this.#ports.notify({ type: 'changed', roster, before });
    if (incarnation.hasEnded) {
      this.#former = { roster, listed: this.listed };
      this.#leave('expelled');
      return;
    }
    this.#asking.clear();
    this.#askAll([...this.#others, ...this.#stopped].map(({ address }) => address));
  }

  #leave(type: Ending): void {
    this.incarnation.end();
    this.incarnation = this.#newIncarnation();
    this.#hasHadGroup = false;
    this.#due = undefined;
    if (!this.#isDrained && !this.#isStopping) this.#ports.notify({ type });
  }

  #askAll(addresses: readonly HostPort[], own: Report = this.#report()): void {
    if (this.incarnation.grants(own)) this.incarnation.noteGrant(own, this.#ports.leaseClock());
    for (const address of addresses) {
      const text = hostPortText(address);
      if (this.#asking.has(text)) continue;
      this.#asking.add(text);
      void this.#call(address, own).then(() => this.#asking.delete(text));
    }
  }

  async #call(address: HostPort, own: RosterRequest = this.#report()): Promise<RosterReply | undefined> {
    const { contacts, incarnation } = this;
    const isThere = (node: Member): boolean => hostPortText(node.address) === hostPortText(address);
    const [expected, stopped] = [this.#others.filter(isThere), this.#stopped.find(isThere)];
    const last = contacts.reports.find(({ self }) => self.id === expected[0]?.id);
    const request = { ...own, roster: rosterFor(last, own) };
    const askedAt = this.#ports.leaseClock();
    this.#ports.liveness.noteAsked(address);
    const reply = await this.#ports.call(address, request);
    if ('kind' in reply) {
      contacts.noteFailure(address, reply);
      if (stopped !== undefined && reply.isClosed === true) incarnation.noteClosed(stopped, askedAt);
      return undefined;
    }
    contacts.noteReply(address, reply, expected, request.cluster);
    this.#hear(reply);
    if (reply.grants === true && incarnation.isPeer(request)) incarnation.noteGrant(reply, askedAt);
    return reply;
  }

  /** Whether `step` has been due for more than so many rounds in a row. Call once per round. */
  #isDue(step: Step | undefined, rounds: number): boolean {
    const before = isDeepStrictEqual(step, this.#due?.step) ? (this.#due?.rounds ?? 0) : 0;
    this.#due = step && { step, rounds: before + 1 };
    return step !== undefined && before + 1 > rounds;
  }

  get #patienceRounds(): number {
    return this.#ports.patienceMs / this.#ports.roundMs;
  }

  /** Two nodes may both do this. Each node enters only one roster, so at most one of them gets a quorum. */
  #maybeFound(own: Report): void {
    const { contacts, nodes } = this;
    const { reports } = contacts;
    // The longest lists first, because they admit the most nodes.
    const idle = reports.filter(({ isIdle }) => isIdle).sort((a, b) => (b.listed ?? 0) - (a.listed ?? 0));
    const others = admitted(idle, [own.self], [own]);
    const isPossible =
      own.isIdle && others.length + 1 >= majorityOf(nodes) && reports.every(({ cluster }) => cluster === '');
    const isOpen = (address: HostPort): boolean => {
      const outcome = contacts.outcomeAt(address);
      return typeof outcome !== 'string' && outcome?.kind !== 'absent';
    };
    const rank = reports.filter(({ self, isDrained }) => !isDrained && self.name < own.self.name).length;
    const rounds = rank * FOUNDER_ROUNDS + (this.#ports.listed().some(isOpen) ? this.#patienceRounds : 0);
    if (this.#isDue(isPossible ? 'found' : undefined, rounds)) this.#learn(firstRoster(own, others, nodes));
  }

  #review(roster: Roster, own: Report): void {
    const { incarnation, contacts } = this;
    const picture = this.#picture(roster, own);
    const gone = this.#others.filter((member) => contacts.isGone(member)).length;
    // A member of two has taken part in every choice, so it can go on when the other is gone.
    const quorum = roster.size === 2 && gone === 1 ? 1 : incarnation.quorum;
    if (roster.members.length - gone < quorum) {
      this.#leave('majority lost');
    } else if (picture.up.length < quorum) {
      const isOutnumbered = contacts.reports.length + 1 >= majorityOf(this.nodes);
      if (this.#isDue(isOutnumbered ? 'majority lost' : undefined, this.#patienceRounds)) this.#leave('majority lost');
    } else if (hasNoGroup(picture)) {
      if (this.#isDue('no group', LEASE_ROUNDS)) this.#leave('no group');
    } else {
      // An accepted roster stops the grants, so its choice must be completed.
      const next = incarnation.accepted?.next ?? nextRoster(picture);
      const rank = picture.up.filter(({ self }) => self.name < own.self.name).length;
      if (this.#isDue(next, 1 + rank) && !this.#isProposing) void this.#propose(roster, next as Roster, quorum);
    }
  }

  #picture(roster: Roster, own: Report): Picture {
    const { contacts } = this;
    const { replaceAfterMs, map } = this.#ports;
    const { reports } = contacts;
    const members = [own, ...reports].filter(
      ({ self, cluster }) => cluster === roster.cluster && hasMember(roster, self.id),
    );
    const down = this.#others.filter(
      (member) =>
        contacts.isGone(member) ||
        members.filter(({ silent }) => silent.includes(member.id)).length >= quorumOf(roster),
    );
    const up = members.filter(({ self }) => !down.some(({ id }) => id === self.id));
    const hasOverdue = down.some((member) => contacts.silentMs(member) > (replaceAfterMs() || Infinity));
    const applicants = reports.filter(({ isIdle, self }) => isIdle && !hasMember(roster, self.id));
    const { round } = contacts;
    this.#seenIn = new Map(map()?.groups.map(({ id }) => [id, this.#seenIn.get(id) ?? round]));
    const recent = [...this.#seenIn].flatMap(([id, first]) => (round - first < this.#patienceRounds ? id : []));
    const stopped = down.filter((member) => contacts.isStopping(member));
    return { roster, up, down, stopped, hasOverdue, applicants, map: map(), recent };
  }

  /** One ballot of Paxos. */
  async #propose(roster: Roster, wanted: Roster, quorum: number): Promise<void> {
    const { incarnation } = this;
    const place = roster.members.findIndex(({ id }) => id === incarnation.id);
    const ballot = (Math.floor(this.#ballot / MEMBERS_MAX) + 1) * MEMBERS_MAX + place;
    this.#isProposing = true;
    const promises = await this.#poll(incarnation, roster, { ballot }, quorum);
    const [latest] = (promises ?? []).flatMap(({ accepted }) => accepted ?? []).sort((a, b) => b.ballot - a.ballot);
    const next = latest?.next ?? wanted;
    const votes = promises && (await this.#poll(incarnation, roster, { ballot, next }, quorum));
    this.#isProposing = false;
    this.#due = undefined;
    if (votes !== undefined) this.#learn(next);
  }

  /** Resolves to a quorum of votes for the ballot as soon as there is one, or else to undefined. */
  #poll(incarnation: Incarnation, roster: Roster, proposal: Proposal, quorum: number): Promise<Vote[] | undefined> {
    if (this.incarnation !== incarnation || incarnation.roster !== roster) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      const votes = new Map<string, Vote>();
      const count = (id: string, vote: Vote | undefined): void => {
        this.#ballot = Math.max(this.#ballot, vote?.ballot ?? 0);
        if (vote?.ballot === proposal.ballot && votes.set(id, vote).size >= quorum) resolve([...votes.values()]);
      };
      count(incarnation.id, incarnation.vote(proposal));
      const calls = this.#others.map(async ({ address }) => {
        const reply = await this.#call(address, { ...this.#report(), proposal });
        if (reply !== undefined) count(reply.self.id, reply.vote);
      });
      void Promise.all(calls).then(() => resolve(undefined));
    });
  }
}
