/**
 * Spreads maps and reports. Each node asks every group's leader once a second. A leader also pushes its map to all nodes
 * when its group has changed it. Guests hear through their host.
 */
import { createHash } from 'node:crypto';
import type { Environment } from '../../acceptor/environment.js';
import { LOADING } from '../../acceptor/scheduling/gate.js';
import type { Links } from './links/links.js';
import { type ClusterMap, type GroupId, type GroupNode, liveGroups, residentsOf } from './protocol/map.js';
import { checkMap } from './protocol/parse.js';
import type { GroupReport } from './protocol/report.js';
import type { GroupReplica } from './replica.js';

export const GOSSIP_MS = 1000;
/** A group whose leader has not reported for this long counts as down. */
export const DOWN_MS = 4 * GOSSIP_MS;
const OPTIONS = { purpose: 'gossip', timeoutMs: 2 * GOSSIP_MS };

/** The reply to GROUP GOSSIP. It has the map if the sender's is different, and a report if the node leads. */
export interface News {
  readonly map?: ClusterMap | undefined;
  readonly report?: GroupReport | undefined;
  /** The commit index that each group has last reported. Only for a sender without a digest. */
  readonly commits?: Readonly<Record<GroupId, number>> | undefined;
}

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

export class Gossip {
  readonly #environment: Environment;
  readonly #replica: GroupReplica;
  readonly #links: Links;
  readonly #ownReport: () => GroupReport | undefined;
  readonly #heard = new Map<GroupId, Heard>();
  /** By group and name, whether a member has answered when it was last asked. A report starts this anew. */
  readonly #answers = new Map<GroupId, Map<string, boolean>>();
  readonly #asking = new Set<GroupId>();
  readonly #digests = new WeakMap<ClusterMap, string>();

  constructor(environment: Environment, replica: GroupReplica, links: Links, ownReport: () => GroupReport | undefined) {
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

  reachOf(group: GroupId): Reach {
    const { report, at } = this.heardOf(group);
    if (report !== undefined && this.#environment.elapsed() - at < DOWN_MS) return 'up';
    const answers = this.#links.nodesOf(group).map(({ name }) => this.#answers.get(group)?.get(name));
    if (answers.includes(true)) return 'leaderless';
    return answers.length === 0 || answers.includes(undefined) ? 'unknown' : 'silent';
  }

  /** Asks all nodes of other groups for their maps. Resolves to the last commit index of this group that any knows. */
  async survey(): Promise<number> {
    const own = this.#replica.state?.id as GroupId;
    const news = await Promise.all(this.#others().map((node) => this.#call(node, ['']).catch(() => undefined)));
    return Math.max(0, ...news.map((one) => one?.commits?.[own] ?? 0));
  }

  /** Asks all groups now. Resolves when they have answered or failed. */
  async askAll(): Promise<void> {
    const { map, state } = this.#replica;
    const isOwn = (id: GroupId): boolean => id === state?.id && this.#ownReport() !== undefined;
    const others = (map === undefined ? [] : liveGroups(map)).filter(({ id }) => !isOwn(id) && !this.#asking.has(id));
    await Promise.all(others.map(({ id }) => this.#ask(id)));
  }

  /** Resolves when all nodes have answered or failed. */
  async push(): Promise<void> {
    await Promise.allSettled(this.#others().map((node) => this.#exchange(node, true)));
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

  answer(digest: string, heard: ClusterMap | undefined): News {
    if (heard !== undefined) this.#replica.hear(heard);
    const { map } = this.#replica;
    return {
      map: map && digest !== this.#digestOf(map) ? map : undefined,
      report: this.#ownReport(),
      commits: digest === '' ? this.#commits() : undefined,
    };
  }

  #commits(): Record<GroupId, number> {
    return Object.fromEntries([...this.#heard].map(([group, { report }]) => [group, report?.commit ?? 0]));
  }

  async #ask(group: GroupId): Promise<void> {
    const { elapsed, log } = this.#environment;
    const before = this.heardOf(group);
    const [node] = this.#links.nodesOf(group);
    if (node === undefined) return;
    this.#asking.add(group);
    const answers = this.#answers.get(group) ?? new Map<string, boolean>();
    this.#answers.set(group, answers);
    try {
      const { map, report } = await this.#exchange(node, false);
      if (report?.group === group) {
        this.#heard.set(group, { report, at: elapsed(), error: '' });
        answers.clear();
      }
      answers.set(node.name, true);
      // The node lacks something that this one knows.
      if (map !== undefined && this.#digestOf(map) !== this.#digestOf(this.#replica.map ?? map))
        await this.#exchange(node, true);
    } catch (failure) {
      const error = (failure as Error).message;
      answers.set(node.name, error.endsWith(LOADING));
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

  async #exchange(node: GroupNode, sendsMap: boolean): Promise<News> {
    const map = this.#replica.map as ClusterMap;
    return this.#call(node, [this.#digestOf(map), ...(sendsMap ? [JSON.stringify(map)] : [])]);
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
        .update(JSON.stringify([map.claims, versions]))
        .digest('base64');
      this.#digests.set(map, digest);
    }
    return digest;
  }
}
