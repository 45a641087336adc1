/** The simulated network that other tests rely on. Times are only checked from below. */
import { describe, expect, it } from 'vitest';
import { useCluster } from '../../support/cluster/use-cluster.js';

describe('links between nodes', () => {
  const { cluster, open } = useCluster(3, { shards: 1, 'cluster-write-timeout': 60_000 });

  it('delay a write by the round trip and by its size', async () => {
    const client = await open(await cluster().leader());
    cluster().distance(100, 8);
    const began = performance.now();
    expect(await client.call('SET', 'k', 'x'.repeat(100_000))).toBe('OK');
    expect(performance.now() - began).toBeGreaterThanOrEqual(200);
  });
});
