/** The simulated network that other tests rely on. Times are only checked from below. */
import { describe, expect, it } from 'vitest';
import { countRoundTrips } from '../../support/cluster/round-trips.js';
import { useCluster } from '../../support/cluster/use-cluster.js';

describe('links between nodes', () => {
  const { cluster, open } = useCluster(3, { shards: 1, 'cluster-tick': 500, 'cluster-write-timeout': 60_000 });

  it('delay a write by the round trip and by its size', async () => {
    const client = await open(await cluster().leader());
    cluster().distance(100, 8);
    const began = performance.now();
    expect(await client.call('SET', 'k', 'x'.repeat(100_000))).toBe('OK');
    expect(performance.now() - began).toBeGreaterThanOrEqual(200);
  });

  it.runIf(process.platform === 'linux')('count one round trip for each write at the leader', async () => {
    const client = await open(await cluster().leader());
    const trips = await countRoundTrips(cluster(), async () => {
      for (let i = 0; i < 3; i++) await client.call('SET', 'k', 'v');
    });
    expect(trips).toBe(3);
  });
});
