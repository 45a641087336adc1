/** Three copies without disks: nothing is lost while a majority lives, and the cluster comes back empty otherwise. */
import { execFile } from 'node:child_process';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { Diskless, infoField } from '../../support/diskless.js';
import { ask } from '../../support/groups.js';
import { plain, RawClient } from '../../support/raw-client.js';
import { IS_THOROUGH } from '../../support/seed.js';
import { waitFor } from '../../support/wait.js';
import { distinctAt, fill, LONG, makeCluster, runAll, startCluster, type Three, timesForgotten } from './support.js';

const MAIN = join(import.meta.dirname, '../../../dist/main.js');
/** All keys together outgrow the log's tail, so a restarted node needs a snapshot. */
const VALUE = 'v'.repeat(20_000);
const OPTIONS = { shards: 2, 'log-cache-size': '1mb', 'cluster-compare-interval': 1 };

const run = (...args: string[]) => promisify(execFile)(process.execPath, [MAIN, ...args]);
const urlOf = ({ ports }: ClusterNode) => `redis://127.0.0.1:${ports.client}`;

async function casIdAt({ ports }: ClusterNode): Promise<string | undefined> {
  const socket = connect(ports.memcached, '127.0.0.1');
  socket.write('set cas 0 0 4\r\nsame\r\ngets cas\r\nquit\r\n');
  const [, id] = /VALUE cas 0 4 (\d+)/.exec(await text(socket)) ?? [];
  expect(id).toBeDefined();
  return id;
}

describe.each(['peers', 3] as const)('shape %s', (shape) => {
  it.runIf(shape === 3 || IS_THOROUGH)(
    'keeps all keys in a rolling restart under writes, and the nodes agree',
    LONG,
    async () => {
      const cluster = await startCluster(3, shape, OPTIONS);
      const [a] = cluster.nodes as Three;
      await fill(a, VALUE);
      await runAll(a, [
        ['HSET', 'hash', 'f', '1'],
        ['JSON.SET', 'json', '$', '[1]'],
        ['BF.ADD', 'bloom', 'x'],
        ['SET', 'brief', '1', 'EX', '9999'],
      ]);
      for (const node of cluster.nodes) {
        await cluster.restart(node);
        let isBack = false;
        const back = cluster.ready().finally(() => {
          isBack = true;
        });
        while (!isBack) await fill(cluster.others(node)[0] as ClusterNode, VALUE);
        await back;
      }
      for (const node of cluster.nodes) {
        expect(await distinctAt(node)).toEqual([VALUE]);
        const reads = [
          ['HGET', 'hash', 'f'],
          ['JSON.GET', 'json'],
          ['BF.EXISTS', 'bloom', 'x'],
          ['PERSIST', 'nothing'],
          ['EXISTS', 'brief'],
        ];
        expect(await runAll(node, reads)).toEqual(['1', '[1]', 1, 0, 1]);
        expect([await timesForgotten(node), node.output.includes('data was loaded from another node')]).toEqual([
          0,
          true,
        ]);
      }
      const leader = await cluster.leader();
      const { commit = 0 } = (await leader.raftInfo()) ?? {};
      await waitFor(async () => {
        await ask(leader, 'INCR', 'progress');
        return Number(await infoField(leader, 'raft', 'raft_agreed_index')) > commit;
      }, LONG.timeout);
      expect(await infoField(leader, 'raft', 'raft_mismatches')).toBe('0');
    },
  );

  it.runIf(shape === 'peers' || IS_THOROUGH)(
    'comes back empty after the loss of a majority, says so, and takes a backup',
    LONG,
    async () => {
      const cluster = await startCluster(3, shape, OPTIONS);
      const [a, b, c] = cluster.nodes as Three;
      const backup = join(cluster.directory, 'backup');
      const casId = await casIdAt(a);
      const lease = async () => String((await runAll(a, [['CACHE.LEASE', 'leased', '600000']])).flat().at(-1));
      const token = await lease();
      await fill(a, 'old');
      await run('backup', urlOf(b), backup);
      const tracker = await RawClient.open(a.ports.client);
      await tracker.call('HELLO', '3');
      await tracker.call('CLIENT', 'TRACKING', 'ON');
      expect(await tracker.call('GET', 'key:1')).toBe('old');
      await cluster.restart(b, c);
      await waitFor(async () => (await timesForgotten(a).catch(() => 0)) === 1, LONG.timeout);
      await cluster.ready();
      expect(plain(await tracker.reply())).toEqual(['invalidate', null]);
      tracker.close();
      for (const node of cluster.nodes) expect(await distinctAt(node)).toEqual([null]);
      expect(await casIdAt(a)).not.toBe(casId);
      const fillWith = (given: string) => ['CACHE.SET', 'leased', 'value', 'LEASE', given];
      expect(await runAll(a, [token, await lease()].map(fillWith))).toEqual([null, 'OK']);
      expect(a.output).toContain('keys are forgotten');
      expect(await (await fetch(`http://127.0.0.1:${a.ports.http}/metrics`)).text()).toMatch(
        /^ringshard_cluster_forgotten_total 1$/m,
      );
      await run('restore', backup, '--url', urlOf(c), '--replace');
      expect(await distinctAt(a)).toEqual(['old']);
    },
  );
});

describe.runIf(IS_THOROUGH).each(['peers', 2] as const)('two copies, shape %s', (shape) => {
  it('keeps all keys when each node is killed in turn', LONG, async () => {
    const cluster = await startCluster(2, shape);
    for (const node of cluster.nodes) {
      await fill(node, node.id);
      await node.kill();
      await (await cluster.heal()).settle();
      expect(await distinctAt(node)).toEqual([node.id]);
    }
  });
});

it.runIf(IS_THOROUGH)('keeps two copies when a node returns at once at another address', LONG, async () => {
  const cluster = await Diskless.make(3, 2, {}, false, 1);
  onTestFinished(() => cluster.end());
  await (await cluster.heal()).settle();
  const [a, b] = cluster.nodes as Three;
  await fill(a, 'old');
  // The new node is ready to take the name as soon as the old one is expelled.
  await cluster.grow(b);
  await waitFor(() => cluster.nodes[3].output.includes('another node has this name'), LONG.timeout);
  await b.kill();
  cluster.nodes.splice(1, 1);
  await cluster.setLists();
  await (await cluster.heal()).settle();
  for (const node of cluster.nodes) expect(await distinctAt(node)).toEqual(['old']);
});

it.runIf(IS_THOROUGH)('gives up a group of two whose nodes reach each other only as clients', LONG, async () => {
  const cluster = await startCluster(3, 2, {}, true);
  const [a] = cluster.nodes as Three;
  await fill(a, 'old');
  // Each pair's link to the client port comes first.
  const peerPorts = cluster.links.filter((_, i) => i % 2 === 1);
  for (const link of peerPorts) link.hold();
  await waitFor(() => a.output.includes('keys are forgotten'), LONG.timeout);
  await cluster.heal();
  await fill(a, 'new');
  for (const node of cluster.nodes) expect(await distinctAt(node)).toEqual(['new']);
});

it('keeps the first log of a node that has waited long for the others', LONG, async () => {
  const cluster = await makeCluster(3, 'peers');
  const [a, b] = cluster.nodes as Three;
  a.start();
  await waitFor(() => a.output.includes('there is no leader'), LONG.timeout);
  b.start();
  await cluster.ready([a, b]);
  expect(a.output).not.toMatch(/keys are forgotten|tries again/);
});

it('comes back when a leader has lost its second voter while the third node is a learner', LONG, async () => {
  const cluster = await startCluster(3, 'peers', { ...OPTIONS, 'snapshot-send-rate': '1mb' });
  const leader = await cluster.leader();
  const [learner, voter] = cluster.others(leader) as Three;
  await runAll(
    leader,
    Array.from({ length: 30 }, (_, i) => [
      'SETRANGE',
      `large:${i}`,
      '0',
      Buffer.from(crypto.getRandomValues(new Uint8Array(60_000)))
        .toString('hex')
        .repeat(3),
    ]),
  );
  await cluster.restart(learner);
  await waitFor(() => learner.output.includes('votes when it has caught up'), LONG.timeout);
  await cluster.restart(voter);
  await cluster.ready();
  await fill(voter, 'new');
  expect(await distinctAt(learner)).toEqual(['new']);
});
