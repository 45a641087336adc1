/** Short checks, for `npm test`, of the features whose own tests with real servers take too long for it. */
import { expect, it, onTestFailed, onTestFinished } from 'vitest';
import { useEmbeddedServer } from '../support/embedded-server.js';
import { ask, statusOf } from '../support/groups.js';
import { addressOf, clusterCommand, Growing } from '../support/growing.js';

const { open } = useEmbeddedServer({ shards: 2 });

it.each([
  ['geo', ['GEOADD map 13.361389 38.115556 a 15.087269 37.502669 b', 'GEODIST map a b km'], '166.2742'],
  ['HyperLogLog', ['PFADD one a b c', 'PFADD two c d', 'PFMERGE both one two', 'PFCOUNT both'], 4],
  ['Bloom filters', ['BF.RESERVE seen 0.001 10', 'BF.MADD seen a b', 'BF.MEXISTS seen a c'], [1, 0]],
  ['JSON', ['JSON.SET doc $ {"n":[1]}', 'JSON.NUMINCRBY doc $..[0] 2', 'JSON.GET doc'], '{"n":[3]}'],
  ['bitmaps', ['SETBIT x 7 1', 'SETBIT y 100 1', 'BITOP OR z x y', 'BITCOUNT z'], 2],
  ['SORT', ['RPUSH ids 1 2', 'MSET rank:1 20 rank:2 10', 'SORT ids BY rank:* GET rank:*'], ['10', '20']],
])('serves %s', async (_, commands, last) => {
  const client = await open();
  const replies = [];
  for (const command of commands) replies.push(await client.callWith(command.split(' ')));
  expect(replies.at(-1), JSON.stringify(replies)).toEqual(last);
});

it('loads and calls a function', async () => {
  const client = await open();
  const source =
    "#!lua name=sums\nredis.register_function('add', function(k) return redis.call('INCRBY', k[1], 2) end)";
  expect(await client.call('FUNCTION', 'LOAD', source)).toBe('sums');
  expect(await client.call('FCALL', 'add', 1, 'sum')).toBe(2);
  expect(await client.call('GET', 'sum')).toBe('2');
});

it('debugs a script', async () => {
  const client = await open();
  await client.call('SCRIPT', 'DEBUG', 'YES');
  expect(await client.call('EVAL', 'local n = 6 * 7\nreturn n', 0)).toContain('-> 1   local n = 6 * 7');
  await client.call('step');
  expect(await client.call('print', 'n')).toEqual(['<value> 42']);
});

it('keeps all keys while a cluster grows beyond its number of copies', async () => {
  const cluster = new Growing();
  onTestFinished(() => cluster.end());
  onTestFailed(() => console.log(cluster.outputs()));
  const keys = Array.from({ length: 50 }, (_, i) => `key:${i}`);
  const first = await cluster.start('a', { replicas: 2 });
  expect(await clusterCommand(first, 'wait')).toMatchObject({ code: 0 });
  expect(await ask(first, 'MSET', ...keys.flatMap((key) => [key, key]))).toBe('OK');
  await Promise.all(['b', 'c'].map((name) => cluster.start(name, { join: addressOf(first) })));
  const { text } = await clusterCommand(first, 'wait', '--nodes', '3', '--settled', '--timeout', '100s');
  expect(text).toBe('3 groups, 3 nodes, all nodes are ready\n');
  const { groups } = await statusOf(first);
  expect(groups.map(({ nodes }) => nodes.map(({ isGuest }) => isGuest).sort())).toEqual(Array(3).fill([false, true]));
  for (const node of cluster.nodes) expect(await ask(node, 'MGET', ...keys), node.id).toEqual(keys);
});
