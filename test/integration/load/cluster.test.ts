/** Cluster routing, including slot migration and node outages. */
import { describe, expect, it } from 'vitest';
import { FakeCluster } from '../../support/load/fake-cluster.js';
import { RespServer } from '../../support/load/resp-server.js';
import { errorsOf, inconsistenciesOf, load, loadWhile } from '../../support/load/runs.js';
import { useStarted } from '../../support/load/started.js';
import { waitFor } from '../../support/wait.js';

const started = useStarted();
const urlOf = ({ first }: FakeCluster) => `redis+cluster://127.0.0.1:${first.port}`;
const LOOPS = [
  { loop: 'closed', args: [] },
  { loop: 'open', args: ['--rate', 2000] },
] as const;

describe('cluster', () => {
  it.each(LOOPS)('$loop loop: every request goes to the node that serves its slot', async ({ args }) => {
    const cluster = await started(new FakeCluster());
    const { first, second } = cluster;
    const result = await load(urlOf(cluster), '-n', 1000, '-c', 4, '-T', 2, '-r', 300, '--preload', ...args);
    expect(inconsistenciesOf(result)).toEqual([]);
    expect(result.errors).toEqual([]);
    expect(result.totals).toMatchObject({ sent: 1000, succeeded: 1000, misses: 0 });
    expect(first.requests + second.requests).toBe(1300);
    expect(first.store.size + second.store.size).toBe(300);
    for (const node of [first, second]) {
      expect(node.store.size).toBeGreaterThan(100);
      expect(node.store.keys.every((key) => cluster.owner(cluster.slotOf(key)) === node)).toBe(true);
    }
  });

  it.each(LOOPS)('$loop loop: slots that move are followed', async ({ args }) => {
    const cluster = await started(new FakeCluster());
    const { first, second } = cluster;
    const requests = () => first.requests + second.requests;
    const redirections = () => first.redirected + second.redirected;
    const result = await loadWhile([urlOf(cluster), '-c', 4, '-T', 2, '--workload', 'set', ...args], async () => {
      await waitFor(() => requests() > 300);
      cluster.border = 4000;
      await waitFor(() => redirections() > 0);
      // Each thread gets MOVED until its slot map is refreshed. Wait for the redirections to stop.
      for (let seen = 0; seen < redirections();) {
        seen = redirections();
        const before = requests();
        await waitFor(() => requests() > before + 500);
      }
    });
    expect(inconsistenciesOf(result)).toEqual([]);
    expect(result.totals.failed).toBe(0);
    expect(errorsOf(result, 'moved')).toBeGreaterThan(0);
    expect(requests()).toBeLessThanOrEqual(result.totals.sent + redirections());
  });

  it('--verify passes while slots move', async () => {
    const cluster = await started(new FakeCluster());
    const { first, second } = cluster;
    const run = load(urlOf(cluster), '-n', 5000, '-c', 4, '-r', 50, '--verify', '--allow-misses', '-P', 4);
    await waitFor(() => first.requests + second.requests > 500);
    cluster.border = 12000;
    const result = await run;
    expect(second.redirected).toBeGreaterThan(0);
    expect(inconsistenciesOf(result)).toEqual([]);
    expect(result.verification).toMatchObject({ wrong: 0, stale: 0, missing: 0, lost: 0, passed: true });
  });

  it.each(LOOPS)('$loop loop: a node goes away and comes back', async ({ args }) => {
    const cluster = await started(new FakeCluster());
    const { first, second } = cluster;
    const result = await loadWhile([urlOf(cluster), '-c', 4, '-T', 2, '--timeout', '500ms', ...args], async (seen) => {
      await waitFor(() => second.requests > 100);
      await second.stop();
      // The resets are counted first, then the refused reconnects.
      await waitFor(() => seen.errors > 0);
      const { errors } = seen;
      await waitFor(() => seen.errors > errors);
      const before = { first: first.requests, second: second.requests };
      await second.start();
      await waitFor(() => second.requests > before.second + 50 && first.requests > before.first);
    });
    expect(inconsistenciesOf(result)).toEqual([]);
    expect(errorsOf(result, 'refused')).toBeGreaterThan(0);
  });

  it('fewer connections than nodes are refused', async () => {
    const cluster = await started(new FakeCluster());
    const result = await load(urlOf(cluster), '-n', 10, '-c', 2, '-T', 2);
    expect(result).toMatchObject({
      end: 'failed',
      failure: 'the cluster has 2 nodes: give at least as many --connections for each thread',
    });
  });

  it('reports a server without cluster support', async () => {
    const server = await started(new RespServer());
    const result = await load(`redis+cluster://127.0.0.1:${server.port}`, '-n', 10);
    expect(result).toMatchObject({ end: 'failed', failure: expect.stringContaining('cluster support disabled') });
  });
});
