/** Restarts the nodes of a full `ringshard cache --join` in turn, while a site's users view and edit their pages. */
import { randomBytes, randomUUID } from 'node:crypto';
import { expect, onTestFailed } from 'vitest';
import { makeCluster } from '../../integration/diskless/support.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { type Diskless, infoField } from '../../support/diskless.js';
import { ask } from '../../support/groups.js';
import { range } from '../library.js';
import { startBalancer } from './balancer.js';

export const LONG = { timeout: 900_000 };

const OPTIONS = { maxmemory: '12mb', 'shutdown-timeout': 200 };
/** Random, so that compression gains little. */
const COLD_VALUE = randomBytes(3000).toString('base64');
/** About a fortieth of the cache. Counted by rounds and not by time, so sessions are as recent on a slow machine. */
const COLD_KEYS_A_ROUND = 200;

interface Page {
  /** Who the site thinks is logged in. */
  readonly user: string | undefined;
  /** The version that each of the page's parts shows. */
  readonly versions: readonly number[];
  /** Changes whenever a part is rendered, and not taken from the cache. */
  readonly rendering: string | undefined;
}

/** Logged in, and the only one who edits a page. So a view has just one right answer. */
export interface User {
  readonly name: string;
  edit(version: number): Promise<unknown>;
  view(): Promise<Page>;
}

const evictedAt = (nodes: readonly ClusterNode[]) =>
  Promise.all(nodes.map(async (node) => Number(await infoField(node, 'stats', 'evicted_keys'))));

async function addCold(node: ClusterNode): Promise<void> {
  await ask(node, 'MSET', ...range(COLD_KEYS_A_ROUND).flatMap(() => [`cold:${randomUUID()}`, COLD_VALUE]));
}

/** Repeats `step` until each of the nodes has evicted further keys. */
async function untilEvicting(nodes: readonly ClusterNode[], step: () => Promise<void>): Promise<void> {
  const before = await evictedAt(nodes);
  do await step();
  while ((await evictedAt(nodes)).some((count, i) => count === before[i]));
}

class Deploy {
  /** The nodes to which the balancer may open connections, if they are ready. */
  listed: readonly ClusterNode[];
  /** All but the one that is being restarted. */
  serving: readonly ClusterNode[];
  users: readonly User[] = [];
  stage = 'before the restarts';
  readonly #cluster: Diskless;
  #version = 0;
  /** For each view that came wholly from the cache, its user's name. */
  readonly #hits = new Set<string>();

  constructor(cluster: Diskless) {
    this.#cluster = cluster;
    this.listed = cluster.nodes;
    this.serving = cluster.nodes;
  }

  async #view(user: User): Promise<string | undefined> {
    const page = await user.view();
    expect(page.user, `logged out ${this.stage}`).toBe(user.name);
    expect([...new Set(page.versions)], `the page of ${user.name} ${this.stage}`).toEqual([this.#version]);
    expect(page.rendering).toBeTruthy();
    return page.rendering;
  }

  /** The views leave each page in the cache, where the next edit has to replace it. */
  async round(): Promise<void> {
    this.#version++;
    const visits = this.users.map(async (user) => {
      await user.edit(this.#version);
      const rendering = await this.#view(user);
      if ((await this.#view(user)) === rendering) this.#hits.add(user.name);
    });
    await Promise.all([...visits, addCold(this.serving[0] as ClusterNode)]);
  }

  async #workDuring(stage: string, change: Promise<unknown>): Promise<void> {
    this.stage = stage;
    let isDone = false;
    void Promise.allSettled([change]).then(() => {
      isDone = true;
    });
    while (!isDone) await this.round();
    await change;
  }

  async workUntilFull(stage: string): Promise<void> {
    this.stage = stage;
    await untilEvicting(this.serving, () => this.round());
  }

  async restart(node: ClusterNode): Promise<void> {
    this.serving = this.#cluster.others(node);
    // As docs/guide/sites.md advises. With /readyz alone, a page fails on a machine so slow that it outlasts the
    // hand-over by a second. Connections that a site keeps stay on the node to its end.
    this.listed = this.serving;
    await this.round();
    this.#hits.clear();
    await this.#workDuring(`while ${node.id} stops`, node.terminate());
    this.listed = this.#cluster.nodes;
    expect(node.process.text).toContain('handed its slots over, with all keys');
    await this.workUntilFull(`while ${node.id} is away`);
    await this.#workDuring(`while ${node.id} starts`, this.#cluster.heal());
    this.serving = this.#cluster.nodes;
    expect(this.#hits, 'users who got cached pages').toEqual(new Set(this.users.map(({ name }) => name)));
  }
}

/** `startSite` gets the balancer's port. */
export async function checkDeploy(startSite: (cachePort: number) => Promise<User[]>): Promise<void> {
  const cluster = await makeCluster(3, 1, OPTIONS);
  const { nodes } = cluster;
  const first = nodes[0] as ClusterNode;
  const deploy = new Deploy(cluster);
  onTestFailed(() => console.log(`Failed ${deploy.stage}.\n${cluster.outputs()}`));
  for (const node of nodes) node.command = ['cache'];
  await (await cluster.heal()).settle();
  await untilEvicting(nodes, () => addCold(first));
  deploy.users = await startSite(await startBalancer(() => deploy.listed));
  await deploy.round();

  for (const node of nodes) {
    await deploy.restart(node);
    await deploy.workUntilFull(`while ${node.id} gets its share`);
  }
  // Again without that pause, as Kubernetes does it: a node stops while slots still move to the one before it.
  for (const node of nodes) await deploy.restart(node);
  await deploy.workUntilFull('after the restarts');

  // The checks above prove nothing if the site keeps its sessions or pages anywhere else.
  for (const user of deploy.users) {
    const { rendering } = await user.view();
    await ask(first, 'FLUSHALL');
    const page = await user.view();
    expect(page.user, 'logged in after a flush').not.toBe(user.name);
    expect(page.rendering, 'cached after a flush').not.toBe(rendering);
  }
}
