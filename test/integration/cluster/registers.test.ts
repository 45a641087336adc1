/** The registers of three nodes: commands on all keys, scripts under ACL, and the comparison. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openRegisters, type Registers } from '../../../src/consensus/leaderless/files/registers.js';
import { NodeDisk } from '../../../src/consensus/log/node-disk.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { compileEngine } from '../../support/engine.js';
import type { RawClient } from '../../support/raw-client.js';

const used = useCluster(3, { 'leaderless-database': 15, 'cluster-compare-interval': 1 });

async function open(node: ClusterNode): Promise<RawClient> {
  const client = await used.open(node);
  await client.call('SELECT', 15);
  await expect.poll(() => client.call('EXISTS', 'none')).toBe(0);
  return client;
}

it('shows a node the keys that it has missed', async () => {
  const [a, b] = used.cluster().nodes as [ClusterNode, ClusterNode];
  const writer = await open(a);
  await writer.call('SET', 'old', 1);
  await (await open(b)).call('GET', 'old');
  await b.kill();
  await writer.call('DEL', 'old');
  await writer.call('SET', 'new', 1);
  b.start();
  await b.ready();
  const reader = await open(b);
  expect(await reader.call('KEYS', '*')).toEqual(['new']);
  expect([await reader.call('FLUSHDB'), await writer.call('GET', 'new')]).toEqual(['OK', null]);
});

it('keeps a Bloom filter, which SCAN finds by its type', async () => {
  const [a, b] = used.cluster().nodes as [ClusterNode, ClusterNode];
  const [writer, reader] = await Promise.all([open(a), open(b)]);
  await writer.call('XADD', 'stream', '*', 'f', 'v');
  expect([await writer.call('BF.ADD', 'filter', 'x'), await reader.call('BF.MADD', 'filter', 'x', 'y')]).toEqual([
    1,
    [0, 1],
  ]);
  expect(await reader.call('SCAN', 0, 'TYPE', 'MBbloom--', 'COUNT', 1000)).toEqual(['0', ['filter']]);
});

it("holds a script to its user's rules and its flags", async () => {
  const client = await open(used.cluster().node('a'));
  const rules = ['on', 'nopass', '+@all', '-append', '-getset', '%W~job:*', '~lock:*', '(+append ~lock:open)'];
  expect(await client.call('ACL', 'SETUSER', 'worker', ...rules)).toBe('OK');
  await client.call('AUTH', 'worker', 'any');
  const call = (key: string, name: string) => client.call('EVAL', `return redis.call('${name}', KEYS[1], 'v')`, 1, key);
  expect([await call('lock:1', 'set'), await call('lock:open', 'append')]).toEqual(['OK', 1]);
  expect(await call('lock:1', 'append')).toMatch(/ACL failure in script: No permissions to access a key/);
  expect(await call('lock:1', 'getset')).toMatch(
    /ACL failure in script: User worker has no permissions to run the 'getset'/,
  );
  expect(await call('job:1', 'set')).toMatch(/NOPERM/);
  const source = "#!lua flags=no-writes\nreturn redis.call('del', KEYS[1])";
  expect(await client.call('EVAL', source, 1, 'lock:1')).toMatch(/read-only scripts/);
});

it('reports a register that differs under the same ballot', async () => {
  const [a, b, c] = used.cluster().nodes as [ClusterNode, ClusterNode, ClusterNode];
  // With one node down, the two others must have the value.
  await c.kill();
  await (await open(a)).call('SET', 'spoiled', 'a');
  expect(used.cluster().outputs()).not.toMatch(/different values/);
  await b.kill();
  const disk = await NodeDisk.open(join(b.directory, 'leaderlessdir'));
  const store = await new Promise<Registers>((resolve, reject) =>
    openRegisters(disk, { module: compileEngine(), wake: () => {} }, (error, opened) =>
      opened ? resolve(opened) : reject(error),
    ),
  );
  store.set('spoiled', Buffer.concat([store.get('spoiled') as Uint8Array, Buffer.from('b')]));
  store.work();
  await expect.poll(() => store.synced).toBe(1);
  await new Promise<void>((resolve) => store.close(resolve));
  b.start();
  const client = await used.open(a);
  await expect.poll(() => client.call('INFO', 'raft')).toMatch(/raft_mismatch:register=spoiled,node=b/);
  await expect.poll(() => a.output).toMatch(/different values for one ballot/);
});
