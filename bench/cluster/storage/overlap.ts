/** The time for a pipeline of one plain connection, on a cache cluster whose nodes are far apart. */
import { Diskless } from '../../../test/support/diskless.js';
import { OVERLAP, OVERLAP_ROWS } from '../../figures/rows.js';
import { OURS } from '../../support/contestants.js';
import type { Metrics } from '../../support/metrics.js';
import { RespClient } from '../../support/resp-client.js';
import { MAIN } from '../../support/servers.js';
import type { Options } from '../options.js';

const PAGE = 'x'.repeat(40_000);
const WARMING_ROUNDS = 10;

const tenKeys = (key: string): string[] => Array.from({ length: 10 }, (_, i) => `${key}:${i}`);

const REQUESTS: Record<(typeof OVERLAP_ROWS)[number]['id'], (key: string) => string[][]> = {
  del: (key) => [['DEL', key]],
  mget: (key) => [['MGET', ...tenKeys(key)]],
  set: (key) => [['SET', `page:${key}`, PAGE]],
  invalidate: (key) => [['CACHE.INVALIDATE', key]],
  mixed: (key) => [
    ['CACHE.INVALIDATE', key],
    ['GET', key],
  ],
  batch: (key) => [['MULTI'], ...tenKeys(key).map((one) => ['SET', one, 'value']), ['EXEC']],
};

async function timeOf(client: RespClient, requests: string[][]): Promise<number> {
  const began = performance.now();
  const error = (await client.pipeline(requests)).find((reply) => reply instanceof Error);
  if (error !== undefined) throw error;
  return performance.now() - began;
}

export async function measureOverlap({ rounds, smoke }: Options, metrics: Metrics): Promise<void> {
  const cluster = await Diskless.make(3, 1, { 'cluster-cross-slot': 'split' }, true);
  for (const node of cluster.nodes) node.main = MAIN;
  try {
    await (await cluster.heal()).settle();
    const client = await RespClient.connect(cluster.nodes[0]?.ports.client ?? 0);
    for (const { id, label } of OVERLAP_ROWS) {
      const requests = Array.from({ length: OVERLAP.requests }, (_, i) => REQUESTS[id](`key:${i}`)).flat();
      for (let round = smoke ? 0 : -WARMING_ROUNDS; round < rounds; round++) {
        for (const delay of OVERLAP.roundTripsMs) {
          for (const link of cluster.links) link.distance(delay);
          const ms = await timeOf(client, requests);
          const group = `${OVERLAP.requests} at once, ${delay} ms between the nodes`;
          if (round >= 0)
            metrics.add({ id: `${OVERLAP.id}/${id}/${delay}`, label, group, unit: 'ms' }, OURS, round, ms);
        }
      }
    }
    client.close();
  } finally {
    await cluster.end();
  }
}
