/** `cluster-miss-when-down`: a lookup in a group that is down gets the very reply that a missing key gets. */
import { connect } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { MISSES } from '../../../src/acceptor/clients/misses.js';
import { commandByName } from '../../../src/config/commands/table.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { QUICK_FAILOVER } from '../../support/cluster/tick.js';
import { infoField } from '../../support/diskless.js';
import { ask, Groups, tagIn } from '../../support/groups.js';
import { binary } from '../../support/memcached-binary.js';
import { request } from '../../support/raw-client.js';
import { sleep, waitFor } from '../../support/wait.js';
import { LONG, startCluster, type Three } from '../diskless/support.js';

const [LIVE, LOST] = [0, 1].map(tagIn) as [string, string];
const OPTIONS = { 'cluster-miss-when-down': 'yes', shards: 2, 'cluster-write-timeout': 2000 };
const [GET, GETQ, NOOP, GETK, GETKQ] = [0x00, 0x09, 0x0a, 0x0c, 0x0d];

async function talk(port: number, input: Buffer | string): Promise<string> {
  return (await buffer(connect(port, '127.0.0.1').end(input))).toString('latin1');
}

/** All replies to lookups of LOST, alone and among other keys. */
function lookUp({ ports }: ClusterNode): Promise<unknown[]> {
  const reads = [...MISSES.keys()].flatMap((name) => {
    const arity = commandByName(name)?.arity;
    return arity === undefined ? [] : request(name, LOST, ...Array(Math.abs(arity) - 2).fill(0));
  });
  const many = Array.from({ length: 3000 }, (_, i) => `${i}`);
  reads.push(request('MGET', LOST, LIVE, ...many.slice(0, 9)), request('EXISTS', LIVE, LOST), request('MGET', ...many));
  const text = `get ${LOST} ${LIVE} ${LOST}\r\ngets ${LOST}\r\nmg ${LOST} v k O7\r\nmg ${LOST} v q\r\nmg ${btoa(LOST)} b k\r\nmn\r\n`;
  return Promise.all([
    talk(ports.client, request('MGET', ...[1, 3, 65, 127].map(tagIn))),
    talk(ports.client, Buffer.concat(reads)),
    talk(ports.client, Buffer.concat([request('HELLO', 3), ...reads])).then((all) => all.split('modules')[1]),
    talk(ports.memcached, text),
    talk(
      ports.memcached,
      Buffer.concat([...[GET, GETQ, GETK, GETKQ].map((code) => binary(code, { key: LOST })), binary(NOOP)]),
    ),
    ...['GET', 'HEAD'].map(async (method) => (await fetch(urlOf(ports), { method })).status),
  ]);
}

const urlOf = ({ http }: ClusterNode['ports']) => `http://127.0.0.1:${http}/v1/keys/${encodeURIComponent(LOST)}`;
const missesAt = async (node: ClusterNode) => Number(await infoField(node, 'cluster', 'cluster_down_misses'));

it('in a group without a quorum, and in one that is gone', LONG, async () => {
  const groups = await Groups.start(2, { replicas: 2, options: OPTIONS });
  onTestFinished(() => groups.end());
  const [asked, leader] = [await groups.leader(0), await groups.leader(1)];
  const follower = groups.groups[1]?.nodes.find((node) => node !== leader) as ClusterNode;
  await ask(asked, 'SET', LIVE, 'value');
  const missing = await lookUp(asked);
  await ask(asked, 'SET', LOST, 'value');
  expect((await lookUp(asked)).filter((replies, i) => replies === missing[i])).toEqual([]);
  await leader.kill();
  await waitFor(async () => (await ask(follower, 'GET', LOST)) === null);
  expect(await Promise.all([lookUp(follower), lookUp(asked)])).toEqual([missing, missing]);
  await follower.kill();
  expect(await lookUp(asked)).toEqual(missing);

  const before = await missesAt(asked);
  await ask(asked, 'MGET', LOST, LIVE, LOST);
  const metrics = await (await fetch(`http://127.0.0.1:${asked.ports.http}/metrics`)).text();
  expect(metrics).toContain(`ringshard_cluster_down_misses_total ${before + 2}\n`);

  const { client, memcached } = asked.ports;
  for (const line of [
    ...['SET % new', 'DEL % other', 'GETDEL %', 'GETEX % EX 9', 'CACHE.INVALIDATE tag', 'TYPE %', 'CACHE.GET %'],
    ...['MULTI\nGET %\nEXEC', 'CLIENT SETNAME strict-reads\nGET %', 'HELLO 3\nCLIENT TRACKING ON\nGET %'],
  ])
    expect(await talk(client, `${line.replace('%', LOST)}\n`), line).toContain('-CLUSTERDOWN');
  expect(await talk(memcached, `delete ${LOST}\r\nget ${LOST} ${LIVE}\r\n`)).toMatch(/^SERVER_ERROR .*\r\nVALUE/);
  for (const line of [`delete ${LOST} noreply`, 'flush_all', 'flush_all 2'])
    expect(await talk(memcached, `${line}\r\n`), line).toMatch(/^SERVER_ERROR/);
  expect((await fetch(urlOf(asked.ports), { method: 'DELETE' })).status).toBe(503);
  await ask(asked, 'CONFIG', 'SET', 'cluster-miss-when-down', 'no');
  await expect(ask(asked, 'MGET', LIVE, LOST)).rejects.toThrow('CLUSTERDOWN');
});

/**
 * Suspends `nodes`, and looks LOST up in two protocols once `isNoticed` holds. On a slow machine the nodes may be back too
 * late, so a miss is right too, but not an early one.
 */
async function expectPatience(asked: ClusterNode, nodes: ClusterNode[], isNoticed: () => Promise<boolean>) {
  const { client, memcached } = asked.ports;
  await ask(asked, 'SET', LOST, 'value');
  const since = performance.now();
  for (const node of nodes) node.stop();
  await waitFor(isNoticed);
  const lookups = [talk(client, request('GET', LOST)), talk(memcached, `get ${LOST}\r\n`)];
  const outcomes = lookups.map((lookup) => lookup.then((reply) => ({ reply, ms: performance.now() - since })));
  await sleep(200);
  for (const node of nodes) node.resume();
  for (const { reply, ms } of await Promise.all(outcomes))
    expect(reply).toMatch(ms < 4000 ? /\nvalue\r\n/ : /\nvalue\r\n|^\$-1|^END/);
}

const PATIENT = { ...OPTIONS, ...QUICK_FAILOVER, 'cluster-write-timeout': 5000 };

it('waits for a silent owner, and misses at once when that has lasted', LONG, async () => {
  const groups = await Groups.start(2, { options: PATIENT });
  onTestFinished(() => groups.end());
  const [asked, owner] = [await groups.leader(0), await groups.leader(1)];
  await expectPatience(asked, [owner], async () => {
    void ask(asked, 'GET', LOST);
    await sleep(2800);
    return true;
  });
  owner.stop();
  // If each of these waited, they would outlast the test.
  for (let i = 0; i < 100; i++) expect(await ask(asked, 'GET', LOST)).toBeNull();
  owner.resume();
  await waitFor(async () => (await ask(asked, 'GET', LOST)) === 'value');
});

it('waits for a quorum after writes have begun to fail', LONG, async () => {
  const [a, b, c] = (await startCluster(3, 'peers', PATIENT)).nodes as Three;
  await expectPatience(a, [b, c], async () => a.output.includes('this node is down'));
});

it('waits for a lease', LONG, async () => {
  const [a, b, c] = (await startCluster(3, 3, PATIENT)).nodes as Three;
  await expectPatience(a, [b, c], async () => (await infoField(a, 'persistence', 'loading')) === '1');
});

it('on a node without a lease', LONG, async () => {
  const [a, b, c] = (await startCluster(3, 1, OPTIONS)).nodes as Three;
  const missing = await lookUp(a);
  await ask(a, 'MSET', LIVE, 'value', LOST, 'value');
  for (const node of [b, c]) node.stop();
  await waitFor(async () => (await infoField(a, 'persistence', 'loading')) === '1');
  expect(await lookUp(a)).toEqual(missing);
});
