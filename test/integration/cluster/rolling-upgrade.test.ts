/**
 * A rolling upgrade from the last release, back, and forward again, under a checking load. `RELEASED_MAIN` names that
 * release's dist/main.js. Without it this build stands in, so that only the feature level differs.
 */
import { expect, it, onTestFailed, onTestFinished } from 'vitest';
import { LOWEST_LEVEL, NEWEST_LEVEL } from '../../../src/config/commands/levels.js';
import { verify } from '../../support/cluster/workload/verify.js';
import { Workload } from '../../support/cluster/workload/workload.js';
import { Diskless, infoField } from '../../support/diskless.js';
import { SEED } from '../../support/seed.js';
import { waitFor } from '../../support/wait.js';

const TIMEOUT_MS = 400_000;
const { RELEASED_MAIN } = process.env;

it.each([
  ['a store', 3, { 'cluster-storage': 'disk', replicas: 'all' }],
  ['a cache with one copy', 1, {}],
] as const)('%s loses no write', { timeout: TIMEOUT_MS }, async (_, copies, options) => {
  const common = { 'max-feature-level': LOWEST_LEVEL, 'shutdown-timeout': 200 };
  const cluster = await Diskless.make(3, copies, { ...common, ...options });
  const { nodes } = cluster;
  onTestFinished(() => cluster.end());
  onTestFailed(() => console.error(nodes.map(({ output }) => output).join('\n')));
  for (const node of nodes) node.main = RELEASED_MAIN;
  await (await cluster.heal()).settle();
  const size = { clients: 4, keys: 2, pauseMs: 20 };
  const workload = new Workload(cluster, { seed: SEED, prefix: 'up:', hasGroups: true, isTagged: true, ...size });
  onTestFinished(() => workload.end());
  const roll = async (main: string | undefined, level: number) => {
    for (const node of nodes) {
      await node.terminate();
      node.main = main;
      node.override({ 'max-feature-level': level });
      await (await cluster.heal()).settle();
      const { length } = workload.noted;
      await waitFor(() => workload.noted.length > length + 3, TIMEOUT_MS);
    }
  };
  await roll(undefined, LOWEST_LEVEL);
  await roll(RELEASED_MAIN, LOWEST_LEVEL);
  await roll(undefined, 0);
  for (const node of nodes)
    await waitFor(async () => Number(await infoField(node, 'server', 'feature_level')) === NEWEST_LEVEL, TIMEOUT_MS);
  await workload.end();
  expect((await verify(cluster, workload)).undecided).toEqual([]);
});
