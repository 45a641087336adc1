/** What a node does between SIGTERM and its shutdown. */
import { once } from 'node:events';
import { Agent, get, type IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { Cluster } from '../../support/cluster/cluster.js';
import type { Link } from '../../support/cluster/link.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { isReady } from '../../support/diskless.js';
import { ask, statusOf, tagIn } from '../../support/groups.js';
import type { RawClient } from '../../support/raw-client.js';
import { waitFor } from '../../support/wait.js';
import { distinctAt, fill, LONG, SPLIT, startCluster, type Three } from './support.js';

/** A wait that used its time up would outlast the test. */
const PATIENT = { 'shutdown-timeout': 3600 };
const WAITS = 'cannot spare this node yet';

it('serves through shutdown-delay, is not ready, and ends HTTP connections with a response', LONG, async () => {
  const [node] = (await startCluster(3, 1, { 'shutdown-delay': 3600 })).nodes as Three;
  await ask(node, 'SET', 'key', 'value');
  const agent = new Agent({ keepAlive: true });
  onTestFinished(() => agent.destroy());
  const headerOf = async (path: string) => {
    const [response] = (await once(get({ port: node.ports.http, path, agent }), 'response')) as [IncomingMessage];
    await text(response);
    return `${response.statusCode} ${response.headers.connection}`;
  };
  // The second request is not a plain one.
  const headers = () => Promise.all(['/v1/keys/key', '/livez'].map(headerOf));
  expect(await headers()).toEqual(['200 keep-alive', '200 keep-alive']);

  node.process.signal('SIGTERM');
  await waitFor(async () => !(await isReady(node)));
  expect(await headers()).toEqual(['200 close', '200 close']);
  expect(await ask(node, 'INCR', 'count')).toBe(1);
  const socket = connect(node.ports.http, '127.0.0.1');
  socket.write('GET /v1/keys/key HTTP/1.1\r\nHost: localhost\r\n\r\n'.repeat(3));
  expect((await text(socket)).match(/(?<=Connection: )\S+/g)).toEqual(['keep-alive', 'keep-alive', 'close']);

  node.process.signal('SIGTERM');
  expect(await node.ended()).toBe(1);
});

/** Writes until a time, by the clock of the first key's group: TIME stands still in a script. */
const BUSY_UNTIL = `redis.call('INCR', KEYS[1])
  repeat redis.call('SET', KEYS[1], 1, 'PX', 1e7) until redis.call('PEXPIRETIME', KEYS[1]) - 1e7 > tonumber(ARGV[1])
  return redis.call('EXISTS', unpack(KEYS, 2))`;

/** Resolves when BUSY_UNTIL has its locks, and has written. */
const hasBegun = (nodes: readonly ClusterNode[]) =>
  waitFor(async () => {
    const stats = await Promise.all(nodes.map((node) => ask(node, 'INFO', 'commandstats')));
    return stats.join().includes('cmdstat_incr:');
  });

it('lets its own split script end before it stops', LONG, async () => {
  const [node, ...others] = (await startCluster(3, 1, { ...SPLIT, 'shutdown-timeout': 30 })).nodes as Three;
  const { group, groups } = await statusOf(node);
  const keys = groups.flatMap(({ id, bins }) => (id === group ? [] : tagIn(bins[0] as number)));
  const client = await node.open();
  // The shutdown gives other requests a fifth of its time.
  const reply = client.call('EVAL', BUSY_UNTIL, keys.length, ...keys, Date.now() + 12_000);
  await hasBegun(others);
  expect((await Promise.all([reply, node.terminate()]))[0]).toBe(0);
});

it.each([1, 2])('loses no element of the clients that wait there for %i keys of other nodes', LONG, async (count) => {
  const [node, other] = (await startCluster(3, 1, { ...SPLIT, ...PATIENT })).nodes as Three;
  const { group, groups } = await statusOf(node);
  const keys = groups.flatMap(({ id, bins }) => (id === group ? [] : tagIn(bins[0] as number))).slice(0, count);
  const [producer, workers] = [await other.open(), await Promise.all(Array.from({ length: 20 }, () => node.open()))];
  onTestFinished(() => producer.close());
  let [pushed, popped, isOver] = [0, 0, false];
  const work = async (worker: RawClient): Promise<void> => {
    for (; ; popped++) {
      const reply = await worker.call('BRPOP', ...keys, 0).catch(() => undefined);
      if (reply === undefined) return;
      expect(reply).toEqual([keys[0], 'job']);
    }
  };
  const produce = async (): Promise<void> => {
    for (; !isOver; pushed++) expect(await producer.call('LPUSH', keys[0] as string, 'job')).toBeGreaterThan(0);
  };
  const [worked, produced] = [Promise.all(workers.map(work)), produce()];
  await waitFor(() => popped > 50);
  await Promise.all([node.terminate(), worked]);
  isOver = true;
  await produced;
  expect(await producer.call('LLEN', keys[0] as string)).toBe(pushed - popped);
});

it('hands all keys over although a split script keeps its locks to the end', LONG, async () => {
  const options = { ...SPLIT, 'shutdown-timeout': 20, 'cluster-write-timeout': 600_000 };
  const [a, b, c] = (await startCluster(3, 1, options)).nodes as Three;
  await fill(a, 'kept');
  const client = await a.open();
  onTestFinished(() => client.close());
  const { group, groups } = await statusOf(b);
  const keys = groups.flatMap(({ id, bins }) => (id === group ? bins.map(tagIn) : []));
  const reply = client.call('EVAL', BUSY_UNTIL, keys.length, ...keys, Date.now() + LONG.timeout);
  await hasBegun([b]);
  await b.terminate();
  expect(await reply).toMatch(/^-UNKNOWNOUTCOME the script was split /);
  expect(await distinctAt(c)).toEqual(['kept']);
});

it.each([1, 3])('a second node waits for the first, and no key is lost (%i copies)', LONG, async (replicas) => {
  const [a, b, c] = (await startCluster(3, replicas, PATIENT)).nodes as Three;
  await fill(a, 'kept');
  await b.terminate();
  const stopped = c.terminate();
  await waitFor(() => c.output.includes(WAITS));
  expect([await distinctAt(c), await isReady(c)]).toEqual([['kept'], false]);
  b.start();
  await stopped;
  expect([await distinctAt(a), await distinctAt(b)]).toEqual([['kept'], ['kept']]);
});

it.each([3, 'peers'] as const)('a node waits for one that is connected but has no data (%s)', LONG, async (shape) => {
  const cluster = await startCluster(3, shape, PATIENT, true);
  const leader = await cluster.leader();
  const [blank, waiting] = cluster.others(leader) as Three;
  await fill(leader, 'kept');
  await blank.terminate();
  // Without its link to the leader's peer port, the restarted node is not readmitted, and stays a voter.
  const toLeader = cluster.links.filter(({ from, to }) => from === blank.id && to === leader.id).at(-1) as Link;
  toLeader.hold();
  const from = waiting.output.length;
  blank.start();
  await waitFor(() => waiting.output.includes(`connected to a node node=${blank.id}`, from));
  await waitFor(async () => !String(await ask(waiting, 'INFO', 'raft')).includes('connected=0'));
  if (shape !== 'peers')
    await waitFor(
      async () => (await statusOf(waiting)).groups[0]?.nodes.every(({ isConnected }) => isConnected) === true,
    );

  const stopped = waiting.terminate();
  await waitFor(() => waiting.output.includes(WAITS) || !waiting.isRunning);
  expect(waiting.output).toContain(WAITS);
  toLeader.clear();
  await stopped;
  expect([await distinctAt(leader), await distinctAt(blank)]).toEqual([['kept'], ['kept']]);
});

it('of two nodes that are told together one waits, until all are told', LONG, async () => {
  const [a, b, c] = (await startCluster(3, 1, PATIENT)).nodes as Three;
  await fill(a, 'kept');
  const stopped = [b, c].map((node) => node.terminate());
  await Promise.race(stopped);
  await waitFor(() => (b.output + c.output).includes(WAITS));
  expect(await distinctAt(a)).toEqual(['kept']);
  await Promise.all([a.terminate(), ...stopped]);
});

it('a node with a disk waits for the quorum, and warns when its time is up', LONG, async () => {
  const cluster = await Cluster.start(3, PATIENT, false);
  onTestFinished(() => cluster.end());
  const [a, b, c] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode];
  const isMissed = async (node: ClusterNode) => String(await ask(node, 'INFO', 'raft')).includes('connected=0');
  await b.terminate();
  await waitFor(() => isMissed(c));
  const stopped = c.terminate();
  await waitFor(() => c.output.includes(WAITS));
  b.start();
  await stopped;

  c.start();
  await cluster.settle();
  await ask(c, 'CONFIG', 'SET', 'shutdown-delay', '3600');
  c.process.signal('SIGTERM');
  await waitFor(async () => !(await isReady(c)));
  // A second signal ends only the waiting, because this node has a log to close.
  c.process.signal('SIGTERM');
  expect(await c.ended()).toBe(0);

  await waitFor(() => isMissed(a));
  await ask(a, 'CONFIG', 'SET', 'shutdown-timeout', '1');
  await a.terminate();
  expect(a.output).toContain('stops although the cluster cannot spare it');
  // Without a quorum there is nothing left to wait for.
  await b.terminate();
});
