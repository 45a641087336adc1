/**
 * Spreads maps and reports. Each node asks every group's leader once a second. A leader also pushes its map to all nodes
 * when its group has changed it. Guests hear through their host.
 */
import { createHash } from 'node:crypto';
import { type ClusterMap, type GroupId, type GroupNode, liveGroups, residentsOf } from '../../partition/map.js';
import { checkMap } from '../../partition/parse.js';
import type { GroupReport } from '../../partition/report.js';
import type { Environment } from '../environment.js';
import type { Links } from './links/links.js';
import type { GroupReplica } from './replica.js';

export const GOSSIP_MS = 1000;
const OPTIONS = { purpose: 'gossip', timeoutMs: 2 * GOSSIP_MS };

/** The reply to GROUP GOSSIP. It has the map if the sender's is different, and a report if the node leads. */
export interface News {
  readonly map?: ClusterMap | undefined;
  readonly report?: GroupReport | undefined;
}

export interface Heard {
  readonly report: GroupReport | undefined;
  /** When the report came, or else when this node first asked, in monotonic milliseconds. */
  readonly at: number;
  /** Why the last attempt failed, or ''. */
  readonly error: string;
}

export class Gossip {
  readonly #environment: Environment;
  readonly #replica: GroupReplica;
  readonly #links: Links;
  readonly #ownReport: () => GroupReport | undefined;
  readonly #heard = new Map<GroupId, Heard>();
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

  /** Asks all groups now. Resolves when they have answered or failed. */
  async askAll(): Promise<void> {
    const { map, state } = this.#replica;
    const isOwn = (id: GroupId): boolean => id === state?.id && this.#ownReport() !== undefined;
    const others = (map === undefined ? [] : liveGroups(map)).filter(({ id }) => !isOwn(id) && !this.#asking.has(id));
    await Promise.all(others.map(({ id }) => this.#ask(id)));
  }

  /** Resolves when all nodes have answered or failed. */
  async push(): Promise<void> {
    const { map, state } = this.#replica;
    const nodes = (map === undefined ? [] : liveGroups(map)).flatMap((group) =>
      group.id === state?.id ? [] : residentsOf(group),
    );
    await Promise.allSettled(nodes.map((node) => this.#exchange(node, true)));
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
    return { map: map && digest !== this.#digestOf(map) ? map : undefined, report: this.#ownReport() };
  }

  async #ask(group: GroupId): Promise<void> {
    const { elapsed, log } = this.#environment;
    const before = this.heardOf(group);
    const [node] = this.#links.nodesOf(group);
    if (node === undefined) return;
    this.#asking.add(group);
    try {
      const { map, report } = await this.#exchange(node, false);
      if (report?.group === group) this.#heard.set(group, { report, at: elapsed(), error: '' });
      // The node lacks something that this one knows.
      if (map !== undefined && this.#digestOf(map) !== this.#digestOf(this.#replica.map ?? map))
        await this.#exchange(node, true);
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

  async #exchange(node: GroupNode, sendsMap: boolean): Promise<News> {
    const map = this.#replica.map as ClusterMap;
    const words = ['GROUP', 'GOSSIP', this.#digestOf(map), ...(sendsMap ? [JSON.stringify(map)] : [])];
    const news: News = JSON.parse(String(await this.#links.callNode(node, words, OPTIONS)));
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
