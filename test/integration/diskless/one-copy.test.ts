/** One copy without disks: a lost node costs its keys and nothing else. */
import { expect, it, onTestFinished } from 'vitest';
import { isReady } from '../../support/diskless.js';
import { ask, statusOf } from '../../support/groups.js';
import { plain, request } from '../../support/raw-client.js';
import { waitFor } from '../../support/wait.js';
import {
  distinctAt,
  fill,
  KEYS,
  LONG,
  runAll,
  SPLIT,
  startCluster,
  type Three,
  timesForgotten,
  valuesAt,
} from './support.js';

it("takes over a dead node's slots, and gives it a share again", LONG, async () => {
  const cluster = await startCluster(3, 1);
  const [a, b, c] = cluster.nodes as Three;
  await fill(a, 'old');
  await b.kill();
  const left = await valuesAt(a);
  expect(left.filter((value) => value === 'old').length).toBeGreaterThan(KEYS.length / 2);
  expect(await valuesAt(c)).toEqual(left);
  expect([left.includes(null), await timesForgotten(a)]).toEqual([true, 1]);
  await fill(c, 'new');
  await (await cluster.heal()).settle();
  expect(await distinctAt(b)).toEqual(['new']);
});

it("lets no lookup miss the living nodes' keys along with a dead node's", LONG, async () => {
  const [a, b] = (await startCluster(3, 1, SPLIT)).nodes as Three;
  await fill(a, 'old');
  const many = Array.from({ length: 4 }, () => KEYS).flat();
  const lookups = [
    ['EXISTS', ...KEYS],
    ['EXISTS', ...many],
    ['MGET', ...many],
  ];
  const counts = new Set<number>();
  let isOver = false;
  const poll = async ([name, ...keys]: string[]): Promise<void> => {
    const client = await a.open();
    while (!isOver) {
      const reply = await client.call(name as string, ...keys);
      const found = Array.isArray(reply) ? reply.filter(Boolean).length : reply;
      if (typeof found === 'number') counts.add((found * KEYS.length) / keys.length);
      else expect(found).toMatch(/^-(CLUSTERDOWN|TRYAGAIN) /);
    }
    client.close();
  };
  await b.kill();
  const polled = Promise.all(lookups.map(poll));
  await runAll(a, [['DEL', ...KEYS.map((key) => `{${key}}other`)]]);
  await waitFor(() => counts.size !== 0, LONG.timeout);
  isOver = true;
  await polled;
  expect([...counts]).toEqual([(await valuesAt(a)).filter(Boolean).length]);
});

it('frees the clients that wait for a silent node, and tells tracking clients', LONG, async () => {
  // No timeout ends the wait.
  const cluster = await startCluster(3, 1, { 'cluster-write-timeout': 600_000 });
  const [a, , c] = cluster.nodes as Three;
  await fill(a, 'old');
  const [waiting, tracker] = [await a.open(), await a.open()];
  await tracker.call('HELLO', '3');
  await tracker.call('CLIENT', 'TRACKING', 'ON');
  c.stop();
  for (const key of KEYS) waiting.send(request('GET', key));
  const replies = (await waiting.replies(KEYS.length)).map(plain);
  // They miss once the node is given up, and fail if that takes over 5 s.
  expect([...new Set(replies.map((reply) => (/^-CLUSTERDOWN/.test(String(reply)) ? null : reply)))].sort()).toEqual([
    null,
    'old',
  ]);
  expect(plain(await tracker.reply())).toEqual(['invalidate', null]);
  await waitFor(async () => !String(await waiting.call('MGET', ...KEYS)).startsWith('-'), LONG.timeout);
  for (const client of [waiting, tracker]) client.close();
});

it('stops serving on a node that is cut off, before the others take its slots', LONG, async () => {
  const cluster = await startCluster(3, 1, {}, true);
  const [a, , c] = cluster.nodes as Three;
  await fill(a, 'old');
  const client = await c.open();
  for (const link of cluster.around(c)) link.hold();
  await fill(a, 'new');
  for (const key of KEYS) expect(await client.call('GET', key)).toMatch(/^-CLUSTERDOWN .*lease/);
  expect(await isReady(c)).toBe(false);
  client.close();
  await cluster.heal();
  expect(await distinctAt(c)).toEqual(['new']);
  expect(c.output).toContain('drops its data and joins again');
});

it('serves nothing with one of two nodes, and keeps the keys of that one', LONG, async () => {
  const cluster = await startCluster(2, 1);
  const [a, b] = cluster.nodes as Three;
  await fill(a, 'old');
  await b.kill();
  await waitFor(async () => !(await isReady(a)), LONG.timeout);
  await expect(ask(a, 'GET', 'key:1')).rejects.toThrow(/CLUSTERDOWN/);
  expect(await ask(a, 'CLUSTER', 'INFO')).toContain('cluster_state:fail');
  expect((await statusOf(a)).hasLease).toBe(false);
  await cluster.heal();
  expect(await distinctAt(b)).toEqual([null, 'old']);
});

it('moves the keys of a drained node', LONG, async () => {
  const cluster = await startCluster(4, 1);
  const [a, b] = cluster.nodes as Three;
  await fill(a, 'kept');
  await ask(a, 'GROUP', 'DRAIN', b.id);
  await cluster.settle(cluster.others(b));
  await b.terminate();
  expect([await distinctAt(a), await timesForgotten(a)]).toEqual([['kept'], 0]);
});

it('routes each of several scripts in a row by its own keys', LONG, async () => {
  const [a] = (await startCluster(3, 1)).nodes as Three;
  const client = await a.open();
  onTestFinished(() => client.close());
  const source = "return redis.call('INCR', KEYS[1])";
  const sha = String(await client.call('SCRIPT', 'LOAD', source));
  await client.call('FUNCTION', 'LOAD', `#!lua name=l\nredis.register_function('f', function(KEYS) ${source} end)`);
  let count = 0;
  for (const script of [
    ['EVAL', source],
    ['EVALSHA', sha],
    ['FCALL', 'f'],
  ]) {
    count++;
    for (const key of KEYS) expect(await client.call(...script, 1, key)).toBe(count);
    for (const key of KEYS.slice(0, 30)) {
      await client.call(...script, 1, `{${key}}.other`);
      expect(await client.call(...script, 2, key, 'elsewhere')).toMatch(/^-CROSSSLOT/);
    }
  }
});
