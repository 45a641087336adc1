/**
 * Six nodes in three zones under torture, whose machines go silent, flap, or fail by the zone. Every group keeps a
 * majority, so a client of a healthy node must get an answer for every key within the time of a fail-over.
 */
import type { ClusterNode } from '../support/cluster/node.js';
import { settleMoves, tagIn } from '../support/groups.js';
import { addressOf, Growing, untilStatus } from '../support/growing.js';
import type { Random } from '../support/random.js';
import { request } from '../support/raw-client.js';
import type { Options } from '../support/server-process.js';
import { sleep, soon } from '../support/wait.js';
import { keepMoving } from './moves.js';
import type { Subject } from './subject.js';

const ZONES = [...'ABCABC'];
/** One in every fourth bin. */
const PROBED = Array.from({ length: 32 }, (_, i) => `${tagIn(4 * i)}probe`);
const FLAPS = 3;
const FREEZE_MS = 2000;
/** So long that no wait ends by a timeout. */
const WRITE_TIMEOUT_MS = 30_000;

export interface Waits {
  /** The longest that a client of a healthy node may wait. */
  readonly limitMs: number;
  longestMs: number;
}

export async function zonedCluster(options: Options, waits: Waits): Promise<Subject> {
  const all = new Growing();
  for (const [i, zone] of ZONES.entries()) await all.make(`${zone}${i}`);
  const { nodes } = all;
  const common = { ...options, shards: 1, 'cluster-write-timeout': WRITE_TIMEOUT_MS, 'replace-after': 0, replicas: 3 };
  const join = nodes.map(addressOf).join();
  for (const [i, node] of nodes.entries())
    all.configure(node, { ...common, join, 'availability-zone': ZONES[i] as string });

  async function heal(): Promise<void> {
    for (const node of nodes) {
      node.resume();
      if (!node.isRunning) node.start();
    }
    await Promise.all(nodes.map((node) => node.ready()));
    for (const node of nodes) {
      await untilStatus(
        node,
        ({ groups, zones = [], isSeating }) =>
          !isSeating &&
          groups.filter(({ isUp, bins }) => isUp && bins.length !== 0).length >= 3 &&
          groups.length === nodes.length &&
          groups.every((group) =>
            group.nodes.every(({ isConnected, lag }) => isConnected && lag !== null && lag < 100),
          ) &&
          zones.every(({ stops }) => stops.length === 0),
      );
    }
  }

  /** Reads and writes at a healthy node, on links that were open before. */
  async function measure(victims: readonly ClusterNode[], random: Random, fail: (node: ClusterNode) => unknown) {
    const client = await random.pick(nodes.filter((node) => !victims.includes(node))).open();
    const pass = () => {
      for (const [i, key] of PROBED.entries()) client.send(request(i % 2 === 0 ? 'GET' : 'DEL', key));
      return client.replies(PROBED.length);
    };
    try {
      await pass();
      await Promise.all(victims.map(fail));
      const began = performance.now();
      await soon(pass(), waits.limitMs).catch(() => {
        throw new Error(`a client of a healthy node has waited for more than ${waits.limitMs} ms`);
      });
      const ms = Math.round(performance.now() - began);
      waits.longestMs = Math.max(waits.longestMs, ms);
      return ms;
    } finally {
      client.close();
    }
  }

  return {
    isPartitioned: true,
    nodes,
    leader: async () => nodes[0] as ClusterNode,
    outputs: () => all.outputs(),
    settle: () => heal().then(() => settleMoves(nodes)),
    heal,
    async disturb(random) {
      await heal();
      const [node, kind] = [random.pick(nodes), random.pick(['silent', 'flapping', 'zone silent', 'zone killed'])];
      const victims = kind.startsWith('zone') ? nodes.filter(({ id }) => id[0] === node.id[0]) : [node];
      const times = [await measure(victims, random, (one) => (kind === 'zone killed' ? one.kill() : one.stop()))];
      for (let flaps = kind === 'flapping' ? FLAPS : 1; flaps > 1; flaps--) {
        await sleep(Math.max(0, FREEZE_MS - (times.at(-1) as number)));
        node.resume();
        await sleep(2 * FREEZE_MS);
        times.push(await measure(victims, random, (one) => one.stop()));
      }
      return `${kind}: ${victims.map(({ id }) => id).join(' ')} (clients waited ${times.join(', ')} ms)`;
    },
    accompany: (workload, random) => keepMoving(nodes, workload, random),
    end: () => all.end(),
  };
}
