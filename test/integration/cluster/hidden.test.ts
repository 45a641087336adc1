/** With `cluster-topology hidden`, every node looks like a single server, and operators still see the cluster. */
import { expect, it, onTestFinished } from 'vitest';
import { Cluster } from '../../support/cluster/cluster.js';
import { clusterCommand } from '../../support/growing.js';

it('answers as a single server does', { timeout: 120_000 }, async () => {
  const cluster = await Cluster.make(3, { shards: 1, 'cluster-topology': 'hidden', 'availability-zone': 'rack 1' });
  onTestFinished(() => cluster.end());
  await cluster.heal();
  for (const node of cluster.nodes) {
    expect((await clusterCommand(node, 'wait', '--nodes', '3')).code).toBe(0);
    const client = await node.open();
    for (const words of ['CLUSTER SLOTS', 'CLUSTER SHARDS', 'CLUSTER INFO', 'READONLY', 'SENTINEL MASTERS'])
      expect(await client.call(...words.split(' '))).toBe('-ERR This instance has cluster support disabled');
    await client.call('CLIENT', 'SETNAME', 'cluster-client');
    expect(await client.call('MSET', 'a', '1', 'b', '2')).toBe('OK');
    expect(String(await client.call('INFO'))).toMatch(
      /redis_mode:standalone.*zone:rack 1.*role:master.*cluster_enabled:0/s,
    );
    expect(String(await client.call('HELLO'))).toMatch(/mode,standalone,role,master.*availability_zone,rack 1/);
    expect(String(await client.call('ROLE'))).toMatch(/^master/);
    client.close();
  }
});
