/**
 * Spreads maps and reports. Once a second, each node asks some leaders, in turn. In a small cluster
 * that is all of them; in a large one they pass on what they have heard. A leader also pushes its group's changes to all
 * nodes. Guests hear through their host.
 */
import { createHash } from 'node:crypto';
import { ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Environment } from '../../acceptor/environment.js';
import { GOSSIP_MS } from '../../rings/messages/trouble.js';
import type { Links } from './links/links.js';
import {
  type ClusterMap,
  findGroup,
  type GroupId,
  type GroupNode,
  liveGroups,
  partOf,
  residentsOf,
} from './protocol/map.js';
import { checkMap } from './protocol/parse.js';
import type { GroupReport } from './protocol/report.js';
import type { GroupReplica } from './replica.js';

/** The number of groups asked in a round, besides any whose report is overdue or has failed to come. */
const ASKED = 9;
const OVERDUE_MS = 2.5 * GOSSIP_MS;
/** A report is passed on only if it is this much newer than the asker's. */
const NEWER_MS = GOSSIP_MS / 2;
/** An odd multiplier that scatters 32-bit numbers. */
const SCATTER = 0x9e3779b1;
/** The digest of a node that wants no map in return. */
const WANTS_NO_MAP = '-';
const OPTIONS = { purpose: 'gossip', isPrompt: true };

/** The reply to GROUP GOSSIP. It has the map if the sender's is different, and a report if the node leads. */
export interface News {
  readonly map?: ClusterMap | undefined;
  readonly report?: GroupReport | undefined;
  /** The reports of other groups that are newer than the sender's, with their ages in milliseconds. */
  readonly relayed?: readonly (readonly [GroupReport, ageMs: number])[] | undefined;
  /** The commit index that each group has last reported. Only for a sender without a digest. */
  readonly commits?: Readonly<Record<GroupId, number>> | undefined;
}

/** By group, the age of a node's report in milliseconds. */
export type Ages = Readonly<Record<GroupId, number>>;

export interface Heard {
  readonly report: GroupReport | undefined;
  /** When the report came, or else when this node first asked, in monotonic milliseconds. */
  readonly at: number;
  /** Why the last attempt failed, or ''. */
  readonly error: string;
}

/**
 * - up: its leader has reported lately.
 * - leaderless: a member answers, but no leader does.
 * - silent: every member was asked, and none answers.
 * - unknown: this node has not found out yet.
 */
export type Reach = 'up' | 'leaderless' | 'silent' | 'unknown';

type GossipParts = Pick<Environment, 'elapsed' | 'log'>;
type Replica = Pick<GroupReplica, 'map' | 'state' | 'hear'>;
type GossipLinks = Pick<Links, 'nodesOf' | 'callNode' | 'addressOf' | 'liveness' | 'times'>;

export class Gossip {
  readonly #environment: GossipParts;
  readonly #replica: Replica;
  readonly #links: GossipLinks;
  readonly #ownReport: () => GroupReport | undefined;
  readonly #heard = new Map<GroupId, Heard>();
  readonly #asking = new Set<GroupId>();
  /** Where the last round began, in this node's order of the groups. */
  #next = 0;
  readonly #digests = new WeakMap<ClusterMap, string>();

  constructor(
    environment: GossipParts,
    replica: Replica,
    links: GossipLinks,
    ownReport: () => GroupReport | undefined,
  ) {
    this.#environment = environment;
    this.#replica = replica;
    this.#links = links;
    this.#ownReport = ownReport;
  }

  /** The latest report of a group's leader. */
  heardOf(group: GroupId): Heard {
    const own = group === this.#replica.state?.id ? this.#ownReport() : undefined;
    const now = this.#environment.elapsed();
    if (own !== undefined || !this.#heard.has(group)) this.#heard.set(group, { report: own, at: now, error: '' });
    return this.#heard.get(group) as Heard;
  }

  /** Whether a group's leader has reported lately, or has been asked only lately. */
  isUp(group: GroupId): boolean {
    return this.#isRecent(this.heardOf(group));
  }

  /** Undefined while the group is down. */
  reportOf(group: GroupId): GroupReport | undefined {
    const heard = this.heardOf(group);
    return this.#isRecent(heard) ? heard.report : undefined;
  }

  #isRecent({ at }: Heard): boolean {
    return this.#environment.elapsed() - at < this.#links.times.downMs;
  }

  reachOf(group: GroupId): Reach {
    const { report, at } = this.heardOf(group);
    if (report !== undefined && this.isUp(group)) return 'up';
    const links = this.#links;
    const ageMs = this.#environment.elapsed() - at;
    const answers = links.nodesOf(group).map((node) => links.liveness.hasAnswered(links.addressOf(node), ageMs));
    if (answers.includes(true)) return 'leaderless';
    return answers.length === 0 || answers.includes(undefined) ? 'unknown' : 'silent';
  }

  /** Asks all nodes of other groups for their maps. Resolves to the last commit index of this group that any knows. */
  async survey(): Promise<number> {
    const own = this.#replica.state?.id as GroupId;
    const news = await Promise.all(this.#others().map((node) => this.#call(node, ['']).catch(() => undefined)));
    return Math.max(0, ...news.map((one) => one?.commits?.[own] ?? 0));
  }

  /** Call once per GOSSIP_MS. */
  askDue(): void {
    const { elapsed } = this.#environment;
    // Each node has an order of its own, so that reports spread fast and no leader is asked by all at once.
    const own = Number.parseInt(this.#replica.state?.id ?? '0', 16);
    const rank = (group: GroupId): number => Math.imul(Number.parseInt(group, 16) ^ own, SCATTER);
    const all = this.#unasked().sort((a, b) => rank(a) - rank(b));
    this.#next = (this.#next + ASKED) % Math.max(1, all.length);
    const groups = [...all.slice(this.#next), ...all.slice(0, this.#next)];
    for (const [i, group] of groups.entries()) {
      const { report, at, error } = this.heardOf(group);
      if (i < ASKED || report === undefined || error !== '' || elapsed() - at > OVERDUE_MS)
        void this.#ask(group, report !== undefined && i < ASKED && groups.length > ASKED);
    }
    for (const group of this.#heard.keys()) {
      if (this.#replica.map === undefined || findGroup(this.#replica.map, group) !== undefined) continue;
      this.#heard.delete(group);
    }
  }

  /** Asks all groups now. Resolves when they have answered or failed. */
  async askAll(): Promise<void> {
    await Promise.all(this.#unasked().map((group) => this.#ask(group)));
  }

  #unasked(): GroupId[] {
    const { map, state } = this.#replica;
    const isOwn = (id: GroupId): boolean => id === state?.id && this.#ownReport() !== undefined;
    return (map === undefined ? [] : liveGroups(map)).flatMap(({ id }) =>
      isOwn(id) || this.#asking.has(id) ? [] : id,
    );
  }

  /** Tells all nodes of the claims and of these groups. Resolves when they have answered or failed. */
  async push(changed: readonly GroupId[]): Promise<void> {
    const map = this.#replica.map as ClusterMap;
    const others = this.#others();
    const part = others.length > ASKED ? JSON.stringify(partOf(map, ({ id }) => changed.includes(id))) : undefined;
    const sendWhole = (node: GroupNode): Promise<News> => this.#exchange(node, [JSON.stringify(this.#replica.map)]);
    // A node refuses the part if it does not know all owners.
    const sendPart = (node: GroupNode): Promise<unknown> =>
      this.#call(node, [WANTS_NO_MAP, part as string]).catch((error) =>
        error instanceof ReplyError ? sendWhole(node) : {},
      );
    await Promise.allSettled(others.map(part === undefined ? sendWhole : sendPart));
  }

  #others(): GroupNode[] {
    const { map, state } = this.#replica;
    return (map === undefined ? [] : liveGroups(map)).flatMap((group) =>
      group.id === state?.id ? [] : residentsOf(group),
    );
  }

  /** Takes over the newer reports of another server in this process. */
  copy(other: Gossip): void {
    const { map } = this.#replica;
    for (const { id } of map === undefined ? [] : liveGroups(map)) {
      const heard = other.heardOf(id);
      if (heard.report !== undefined && heard.at > (this.#heard.get(id)?.at ?? 0)) this.#heard.set(id, heard);
    }
  }

  /** `heard` may be a part of a map. */
  answer(digest: string, heard: ClusterMap | undefined, ages?: Ages): News {
    if (heard !== undefined) this.#replica.hear(heard);
    const { map } = this.#replica;
    return {
      map: map && digest !== WANTS_NO_MAP && digest !== this.#digestOf(map) ? map : undefined,
      report: this.#ownReport(),
      relayed: ages && this.#newerThan(ages),
      commits: digest === '' ? this.#commits() : undefined,
    };
  }

  #newerThan(ages: Ages): [GroupReport, number][] {
    const now = this.#environment.elapsed();
    return Object.entries(ages).flatMap(([group, ageMs]) => {
      const { report, at = 0 } = group === this.#replica.state?.id ? {} : (this.#heard.get(group) ?? {});
      return report !== undefined && now - at < Math.min(ageMs - NEWER_MS, this.#links.times.downMs)
        ? [[report, Math.ceil(now - at)]]
        : [];
    });
  }

  #commits(): Record<GroupId, number> {
    return Object.fromEntries([...this.#heard].map(([group, { report }]) => [group, report?.commit ?? 0]));
  }

  /** With `wantsRelayed`, the node is asked for the other groups' reports too. */
  async #ask(group: GroupId, wantsRelayed = false): Promise<void> {
    const { elapsed, log } = this.#environment;
    const before = this.heardOf(group);
    const [node] = this.#links.nodesOf(group);
    if (node === undefined) return;
    this.#asking.add(group);
    try {
      const askedAt = elapsed();
      const { map, report, relayed = [] } = await this.#exchange(node, wantsRelayed ? ['', this.#agesText] : []);
      // Counted from the request, so that a report gets older on its way, never younger.
      for (const [other, ageMs] of relayed) this.#noteRelayed(other, askedAt - ageMs);
      if (report?.group === group) this.#heard.set(group, { report, at: elapsed(), error: '' });
      // The node lacks something that this one knows.
      if (map !== undefined && this.#digestOf(map) !== this.#digestOf(this.#replica.map ?? map))
        await this.#exchange(node, [JSON.stringify(this.#replica.map)]);
    } catch (failure) {
      const error = (failure as Error).message;
      if (before.error === '')
        log.warning('a group does not answer', {
          group,
          node: node.name,
          error,
          action: 'check that its nodes run and can be reached: ringshard cluster status',
        });
      this.#heard.set(group, { ...this.heardOf(group), error });
    } finally {
      this.#asking.delete(group);
    }
  }

  get #agesText(): string {
    const now = this.#environment.elapsed();
    const ageOf = ({ report, at }: Heard): number =>
      report === undefined ? 2 * this.#links.times.downMs : Math.floor(now - at);
    return JSON.stringify(Object.fromEntries(this.#unasked().map((id) => [id, ageOf(this.heardOf(id))])));
  }

  #noteRelayed(report: GroupReport, at: number): void {
    const known = this.heardOf(report.group);
    if (known.report === undefined || at > known.at) this.#heard.set(report.group, { ...known, report, at });
  }

  #exchange(node: GroupNode, words: readonly string[]): Promise<News> {
    return this.#call(node, [this.#digestOf(this.#replica.map as ClusterMap), ...words]);
  }

  async #call(node: GroupNode, words: readonly string[]): Promise<News> {
    const news: News = JSON.parse(String(await this.#links.callNode(node, ['GROUP', 'GOSSIP', ...words], OPTIONS)));
    if (news.map !== undefined) this.#replica.hear(checkMap(news.map));
    return news;
  }

  /** Maps with equal digests have nothing to tell each other. */
  #digestOf(map: ClusterMap): string {
    let digest = this.#digests.get(map);
    if (digest === undefined) {
      const versions = map.groups.map(({ id, version, isRetired }) => [id, version, isRetired]);
      digest = createHash('sha1')
        .update(JSON.stringify([map.claims, versions, ...(map.generation === undefined ? [] : [map.generation])]))
        .digest('base64');
      this.#digests.set(map, digest);
    }
    return digest;
  }
}
