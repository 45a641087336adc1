/** Scripts on the nodes of one group: the leader runs those that write, and all nodes get their writes. */
import { expect, it } from 'vitest';
import { ask } from '../../support/cluster/retry.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { plain, request } from '../../support/raw-client.js';
import { waitFor } from '../../support/wait.js';

const TIMEOUT_MS = 120_000;
const OPTIONS = { shards: 2, 'busy-reply-threshold': 0, 'cluster-write-timeout': 60_000 };
const { cluster, open } = useCluster(3, OPTIONS);

const runsScript = (node) =>
  waitFor(async () => String(await ask(node, 'INFO', 'ringshard')).includes('kept_shards:2'));

it('loses no update when all nodes run scripts beside plain writes', { timeout: TIMEOUT_MS }, async () => {
  const { nodes } = cluster();
  const add = "local n = (redis.call('GET', 'n') or 0) + 1 redis.call('SET', 'n', n) return n";
  const seen: unknown[] = [];
  await Promise.all(
    [...nodes, ...nodes].map(async (node, i) => {
      const client = await open(node);
      for (let run = 0; run < 50; run++) {
        if (i % 2 === 0) await client.call('SET', 'other', run);
        seen.push(await client.call('EVAL', add, 0));
      }
    }),
  );
  expect((seen as number[]).sort((a, b) => a - b)).toEqual(Array.from({ length: 300 }, (_, i) => i + 1));
});

it("a follower's script sees that node's subscribers, and any node can kill it", { timeout: TIMEOUT_MS }, async () => {
  const leader = await cluster().leader();
  const follower = cluster().nodes.find((node) => node !== leader) ?? leader;
  const [client, listener] = [await open(follower), await open(follower)];
  await listener.call('SUBSCRIBE', 'news');
  expect(await client.call('EVAL', "redis.call('SET', 'k', 'old') return redis.call('PUBLISH', 'news', 1)", 0)).toBe(1);
  const endless = client.call('EVAL', "redis.call('SET', 'k', 'new') while true do end", 0);
  await runsScript(leader);
  const [third] = cluster().others(leader.id, follower.id);
  expect(await ask(third, 'GET', 'k')).toBe('old');
  await waitFor(async () => (await ask(third, 'SCRIPT', 'KILL')) === 'OK');
  expect(await endless).toMatch(/killed/);
  for (const node of cluster().nodes) expect(await ask(node, 'SET', 'k', 'old', 'GET')).toBe('old');
});

it("INFO in a script that writes describes its client's node", { timeout: TIMEOUT_MS }, async () => {
  for (const node of cluster().nodes) {
    const client = await open(node);
    for (const call of ["'INFO', 'server', 'keyspace'", 'unpack(ARGV)']) {
      const script = `redis.call('SET', 'k', 1) return redis.call(${call})`;
      const text = String(
        await client.call('EVAL', script, 0, ...(call.includes('ARGV') ? ['info', 'server', 'keyspace'] : [])),
      );
      expect(text).toContain(`tcp_port:${node.ports.client}\r\n`);
      const withoutValues = (info) => String(info).replace(/:.*/g, '');
      expect(withoutValues(text)).toBe(withoutValues(await client.call('INFO', 'server', 'keyspace')));
    }
  }
});

it('sorts replies only for a script that writes, also behind a write', { timeout: TIMEOUT_MS }, async () => {
  const fields =
    "local fields = redis.call('HKEYS', 'h') if fields[1] == ARGV[1] then redis.call('DEL', 'x') end return fields";
  for (const node of cluster().nodes) {
    const client = await open(node);
    const scripts = ['never', 'a', 'z'].map((first) => request('EVAL', fields, 0, first));
    client.send(Buffer.concat([request('HSET', 'h', 'z', 1, 'a', 2), ...scripts]));
    expect((await client.replies(4)).slice(1).map(plain).map(String)).toEqual(['z,a', 'a,z', 'a,z']);
  }
});

it('tells apart the scripts and functions of a pipeline', { timeout: TIMEOUT_MS }, async () => {
  const client = await open(await cluster().leader());
  const body = (name: string) => `redis.call('INCR', 'calls') return '${name}'`;
  await client.call('FUNCTION', 'LOAD', `#!lua name=own\nredis.register_function('f', function() ${body('f')} end)`);
  const names = [...'abfaabbafaffbb'];
  client.send(
    Buffer.concat(names.map((one) => (one === 'f' ? request('FCALL', one, 0) : request('EVAL', body(one), 0)))),
  );
  expect((await client.replies(names.length)).map(plain)).toEqual(names);
});

it("gives the leader each change of a follower's limits and users", { timeout: TIMEOUT_MS }, async () => {
  const [follower] = cluster().others((await cluster().leader()).id);
  const client = await open(follower);
  const run = () =>
    client.call('EVAL', "redis.call('SET', 'k', 1) for i = 1, 5000 do end return redis.call('DEL', 'k')", 0);
  const [, steps] = (await client.call('CONFIG', 'GET', 'script-max-steps')) as string[];
  expect(await run()).toBe(1);
  await client.call('CONFIG', 'SET', 'script-max-steps', 1000);
  expect(await run()).toMatch(/exceeded script-max-steps/);
  await client.call('CONFIG', 'SET', 'script-max-steps', steps);
  await client.call('ACL', 'SETUSER', 'app', 'on', '>secret', '~*', '+@all', '-get');
  await client.call('AUTH', 'app', 'secret');
  expect(await run()).toBe(1);
  await client.call('ACL', 'SETUSER', 'app', '-del');
  expect(await run()).toMatch(/no permissions to run the 'del' command/);
});

it('runs a script again when its leader stops in the middle of it', { timeout: TIMEOUT_MS }, async () => {
  const leader = await cluster().leader();
  const [follower] = cluster().others(leader.id);
  // With a computed name, INFO describes the node that runs the script.
  const script = `local runs = redis.call('INCR', 'runs')
    if redis.call('IN' .. 'FO', 'server'):find('tcp_port:' .. ARGV[1]) then while true do end end
    return runs`;
  const reply = (await open(follower)).call('EVAL', script, 0, leader.ports.client);
  await runsScript(leader);
  leader.stop();
  expect(await reply).toBe(1);
  leader.resume();
  expect(await ask(leader, 'GET', 'runs')).toBe('1');
});

it('answers the scripts around an endless one, and tells its node that it is busy', {
  timeout: TIMEOUT_MS,
}, async () => {
  const [follower] = cluster().others((await cluster().leader()).id);
  const [client, other] = [await open(follower), await open(follower)];
  const script = "local n = redis.call('INCR', 'around') while ARGV[1] do end return n";
  await client.call('EVAL', script, 0);
  await other.call('CONFIG', 'SET', 'busy-reply-threshold', 1);
  client.send(Buffer.concat([[], ['for ever'], []].map((args) => request('EVAL', script, 0, ...args))));
  expect(await client.reply()).toBe(2);
  await waitFor(async () => String(await other.call('PING')).startsWith('-BUSY'));
  expect(await other.call('SCRIPT', 'KILL')).toBe('OK');
  expect((await client.replies(2)).map(plain)).toEqual([expect.stringMatching(/killed/), 3]);
  await waitFor(async () => (await other.call('CONFIG', 'SET', 'busy-reply-threshold', 0)) === 'OK');
});
