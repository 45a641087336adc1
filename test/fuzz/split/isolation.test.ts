/** The split transactions and scripts of many clients are serializable among plain writers, while slots and leaders move. */
import { expect, it, onTestFailed } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask, binOfKey } from '../../support/groups.js';
import { Random } from '../../support/random.js';
import { ifThorough, SEED, sized } from '../../support/seed.js';
import { ISOLATED, SplitClients } from '../../support/split-clients.js';
import { sleep } from '../../support/wait.js';
import { moveSome, startNodes } from './cluster.js';

const MOVES_MIN = 4;

it.each([
  { storage: 'memory', count: 3, replicas: 1, shards: 1 },
  { storage: 'disk', count: 2, replicas: 2, shards: 2 },
  ...ifThorough({ storage: 'memory', count: 4, replicas: 3, shards: 1 }),
])('$count groups of $replicas in $storage, $shards shards', { timeout: 600_000 }, async (shape) => {
  const { storage, count, replicas, shards } = shape;
  const nodes = await startNodes(storage, count, replicas, shards);
  const first = nodes[0] as ClusterNode;
  const random = new Random(SEED);
  onTestFailed(() => console.log(`SEED=${SEED} npx vitest run test/fuzz/split/isolation`));
  // A follower answers an MGET of its own group's keys without regard to locks.
  const forms = [...ISOLATED, 'scanning', 'watched', ...(replicas === 1 ? (['mget', 'mget'] as const) : [])] as const;
  const clients = new SplitClients(() => nodes, { seed: SEED, prefix: '', clients: 12, keys: 10, forms });
  const bins = [...new Set([0, ...clients.keys.map(binOfKey)])];
  try {
    for (let moves = 0; clients.history.length < sized(6000) || moves < MOVES_MIN; await sleep(50)) {
      moves += Number(await moveSome(nodes, bins, random));
      // A leader refuses that.
      if (replicas > 1 && random.chance(0.3)) await ask(random.pick(nodes), 'CLUSTER', 'FAILOVER').catch(() => {});
    }
  } finally {
    await clients.end();
  }
  await clients.verify(first);
  expect(Object.fromEntries(clients.errors)).toEqual({});
  for (const form of forms)
    expect(
      clients.history.filter(({ name, outcome }) => name.startsWith(form) && outcome === 'done'),
      form,
    ).not.toEqual([]);

  const canary = new SplitClients(() => nodes, { seed: SEED, prefix: 'c', clients: 12, keys: 10, forms: ['pipeline'] });
  while (canary.history.length < 1000) await sleep(50);
  await canary.end();
  await expect(canary.verify(first)).rejects.toThrow('a cycle');
});
