/** A database other than 0 lies in one group. The cluster says so once that group runs out of memory. */
import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { ask, settleMoves, statusOf } from '../../support/groups.js';
import { clusterCommand } from '../../support/growing.js';
import type { HistoryDocument } from '../../support/history.js';
import { LONG, runAll, startCluster, type Three } from './support.js';

it('names the database and the remedy in the server log, the status and the dashboard', LONG, async () => {
  const cluster = await startCluster(3, 1, { maxmemory: '16mb', 'maxmemory-policy': 'allkeys-lru' });
  const [a] = cluster.nodes as Three;
  // If the database moved, a second leader would warn too.
  for (const node of cluster.nodes) await ask(node, 'CONFIG', 'SET', 'cluster-balance', 'no');
  await settleMoves(cluster.nodes);
  const incidents = async (): Promise<string[]> => {
    const response = await fetch(`http://127.0.0.1:${a.ports.http}/dashboard/history`);
    const history = (await response.json()) as HistoryDocument;
    return history.incidents.flatMap(({ title, detail, isOver }) => (isOver ? [] : `${title}: ${detail}`));
  };
  const advice = /database 1 fills .*use database 0 with a key prefix/i;
  const warnings = (): string[] =>
    cluster
      .outputs()
      .split('\n')
      .filter((line) => advice.test(line));
  const writes = Array.from({ length: 3000 }, (_, i) => ['SET', `page:${i}`, randomBytes(6000).toString('base64')]);
  await runAll(a, [['SELECT', '1'], ...writes]);

  for (const node of cluster.nodes)
    await expect.poll(async () => (await clusterCommand(node, 'status')).text).toMatch(advice);
  await expect
    .poll(async () => (await clusterCommand(a, 'status', '--json')).text)
    .toMatch(/"database": ?1,.*REDIS_CACHE_DB=0/s);
  await expect.poll(incidents).toContainEqual(expect.stringMatching(advice));
  await expect.poll(warnings).not.toEqual([]);

  await runAll(a, [['SELECT', '1'], ['FLUSHDB']]);
  await expect.poll(async () => (await statusOf(a)).fullDatabases).toEqual([]);
  await expect.poll(incidents).not.toContainEqual(expect.stringMatching(advice));
  expect(warnings()).toEqual([expect.stringContaining(' # ')]);
});
