/** All nodes hold the same data after multi-shard commands, expiry, and writes over every protocol. */

import { expect, it } from 'vitest';
import { compareContents } from '../../support/cluster/contents.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask } from '../../support/cluster/retry.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { library } from '../../support/functions.js';
import { TextClient } from '../../support/text-client.js';
import { waitFor } from '../../support/wait.js';

const TIMEOUT_MS = 120_000;
const { cluster, open } = useCluster(3, { shards: 4, 'enable-debug-command': 'yes' });

async function leaderAndFollower(): Promise<[ClusterNode, ClusterNode]> {
  const leader = await cluster().leader();
  return [leader, cluster().others(leader.id)[0] as ClusterNode];
}

it('replicates multi-shard commands', { timeout: TIMEOUT_MS }, async () => {
  const nodes = await leaderAndFollower();
  for (const [i, node] of nodes.entries()) {
    const client = await open(node);
    const key = (k: number) => `${i}:k${k}`;
    const pairs = Array.from({ length: 20 }, (_, k) => [key(k), `v${k}`]).flat();
    expect(await client.call('MSET', ...pairs)).toBe('OK');
    expect(await client.call('MSETNX', key(20), 'x', key(0), 'y')).toBe(0);
    for (let k = 0; k < 8; k++) expect(await client.call('RENAME', key(k), key(k + 100))).toBe('OK');
    expect(await client.call('COPY', key(8), key(200))).toBe(1);
    expect(await client.call('DEL', key(9), key(10), key(11), key(12))).toBe(4);
    expect(await client.call('BITOP', 'OR', key(300), key(13), key(14), key(15))).toBe(3);
  }
  await cluster().settle();
  expect(await compareContents(cluster().nodes)).toBe(2 * 18);
  const client = await open(nodes[1]);
  expect(await client.call('FLUSHALL')).toBe('OK');
  await cluster().settle();
  expect(await compareContents(cluster().nodes)).toBe(0);
});

it('concurrent RENAMEs on two nodes never lose or duplicate the key', {
  timeout: TIMEOUT_MS,
}, async () => {
  const nodes = await leaderAndFollower();
  await ask(nodes[0], 'SET', 'here', 'only one');
  const clients = await Promise.all(nodes.map((node) => open(node)));
  await Promise.all(
    clients.map(async (client, i) => {
      const names = i === 0 ? ['here', 'there'] : ['there', 'here'];
      for (let n = 0; n < 50; n++) {
        expect(['OK', '-ERR no such key']).toContain(await client.call('RENAME', ...names));
        const got = (await client.call('MGET', 'here', 'there')) as (string | null)[];
        expect(got.filter((value) => value !== null)).toEqual(['only one']);
      }
    }),
  );
  await cluster().settle();
  await compareContents(cluster().nodes);
});

it('a follower that lags calls no replaced function', { timeout: TIMEOUT_MS }, async () => {
  const [leader, follower] = await leaderAndFollower();
  const client = await open(follower);
  await ask(follower, 'FUNCTION', 'LOAD', 'REPLACE', library('f', 'return 1'));
  for (const link of cluster().around(follower.id)) link.hold();
  await ask(leader, 'FUNCTION', 'LOAD', 'REPLACE', library('f', 'return 2'));
  const reply = client.call('FCALL', 'f', 0);
  await ask(follower, 'PING');
  for (const link of cluster().around(follower.id)) link.clear();
  expect(String(await reply)).toMatch(/^(2$|-CLUSTERDOWN)/);
});

it.each([
  [['DIGEST'], /^0+$/],
  [['DIGEST-VALUE', 'fresh'], /^0+$/],
  [['OBJECT', 'fresh'], /no such key/],
  [['SDSLEN', 'fresh'], /no such key/],
])('a follower that lags does not answer DEBUG %j from old data', { timeout: TIMEOUT_MS }, async (words, old) => {
  const [leader, follower] = await leaderAndFollower();
  const client = await open(follower);
  await ask(follower, 'FLUSHALL');
  expect(String(await ask(follower, 'DEBUG', ...words))).toMatch(old);
  for (const link of cluster().around(follower.id)) link.hold();
  await ask(leader, 'SET', 'fresh', 'value');
  const reply = client.call('DEBUG', ...words);
  await ask(follower, 'PING');
  for (const link of cluster().around(follower.id)) link.clear();
  expect(String(await reply)).not.toMatch(old);
});

it('an existing index is refused without a log entry, but not by a follower that lags', {
  timeout: TIMEOUT_MS,
}, async () => {
  const [leader, follower] = await leaderAndFollower();
  const client = await open(follower);
  const create = ['FT.CREATE', 'i', 'SCHEMA', 't', 'TAG'];
  const lastIndex = async () => Number(/raft_last_index:(\d+)/.exec(String(await ask(leader, 'INFO', 'raft')))?.[1]);
  await ask(follower, ...create);
  const before = await lastIndex();
  for (let i = 0; i < 100; i++) expect(await ask(follower, ...create)).toBe('-Index already exists');
  // An election adds entries of its own.
  expect((await lastIndex()) - before).toBeLessThan(100);
  for (const link of cluster().around(follower.id)) link.hold();
  await ask(leader, 'FT.DROPINDEX', 'i');
  const reply = client.call(...create);
  await ask(follower, 'PING');
  for (const link of cluster().around(follower.id)) link.clear();
  expect(String(await reply)).toMatch(/^(OK$|-CLUSTERDOWN|-UNKNOWNOUTCOME)/);
  await ask(follower, ...create);
  await ask(follower, 'EVAL', "redis.call('FLUSHDB')", 0);
  for (const node of cluster().nodes) expect(await ask(node, 'FT._LIST')).toEqual([]);
});

it('keys expire at all nodes', { timeout: TIMEOUT_MS }, async () => {
  const [leader, other] = await leaderAndFollower();
  const client = await open(other);
  for (let i = 0; i < 20; i++) await client.call('SET', `short:${i}`, 'x', 'PX', 100 + i);
  await client.call('SET', 'long', 'x', 'EX', 1000);
  for (const node of [leader, other]) {
    await waitFor(async () => (await ask(node, 'EXISTS', 'short:0', 'short:19')) === 0, TIMEOUT_MS);
  }
  for (const node of cluster().nodes) {
    // Keys that are never read expire too.
    await waitFor(async () => {
      const keys = (await ask(node, 'KEYS', '*')) as string[];
      return !keys.some((key) => key.startsWith('short:'));
    }, TIMEOUT_MS);
  }
  await cluster().settle();
  await compareContents(cluster().nodes);
  expect(await ask(leader, 'PEXPIRETIME', 'long')).toBe(await ask(other, 'PEXPIRETIME', 'long'));
});

it('memcached and HTTP write and read at any node', { timeout: TIMEOUT_MS }, async () => {
  const { nodes } = cluster();
  await cluster().leader();
  for (const node of nodes) {
    const text = await TextClient.open(node.ports.memcached);
    const key = `m:${node.id}`;
    expect(await text.ask(`set ${key} 7 0 2\r\n10\r\n`)).toBe('STORED\r\n');
    const seen = await text.ask(`gets ${key}\r\n`);
    const cas = /^VALUE \S+ 7 2 (\d+)\r\n10\r\n/.exec(seen)?.[1];
    expect(cas, seen).toBeDefined();
    text.close();
    for (const other of nodes) {
      const at = await TextClient.open(other.ports.memcached);
      expect(await at.ask(`gets ${key}\r\n`), `what ${other.id} says of ${node.id}'s`).toBe(seen);
      expect(await at.ask(`cas ${key} 7 0 2 ${Number(cas) + 1000}\r\n11\r\n`)).toBe('EXISTS\r\n');
      at.close();
    }
    const url = `http://127.0.0.1:${node.ports.http}/v1/keys/h:${node.id}`;
    expect((await fetch(url, { method: 'PUT', body: 'over http' })).status).toBe(201);
    for (const other of nodes) {
      const got = await fetch(`http://127.0.0.1:${other.ports.http}/v1/keys/h:${node.id}`);
      expect(await got.text()).toBe('over http');
    }
  }
});

it('a CAS id from one node is valid on the others', { timeout: TIMEOUT_MS }, async () => {
  const [leader, other] = await leaderAndFollower();
  for (const [asked, changed] of [
    [leader, other],
    [other, leader],
  ] as const) {
    // A value written by a Redis command gets its CAS id on demand.
    await ask(leader, 'SET', 'redis', 'value');
    const reader = await TextClient.open(asked.ports.memcached);
    const writer = await TextClient.open(changed.ports.memcached);
    const cas = /^VALUE redis 0 5 (\d+)\r\n/.exec(await reader.ask('gets redis\r\n'))?.[1];
    expect(cas).toBeDefined();
    expect(await writer.ask(`cas redis 0 0 5 ${cas}\r\nother\r\n`)).toBe('STORED\r\n');
    expect(await reader.ask(`cas redis 0 0 5 ${cas}\r\nagain\r\n`)).toBe('EXISTS\r\n');
    reader.close();
    writer.close();
  }
});
