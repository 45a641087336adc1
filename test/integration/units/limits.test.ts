/** Long scripts against the memory limit, snapshots, moved shards, the log switch and shutdown. */
import { expect, it, onTestFinished } from 'vitest';
import { LONG, UnitServer } from '../../support/unit-server.js';

async function start(options: Parameters<typeof UnitServer.start>[0]): Promise<UnitServer> {
  const server = await UnitServer.start({ shards: 2, ...options });
  onTestFinished(() => server.close());
  return server;
}

it('rolls back a script that needs too much memory, and does not count garbage', async () => {
  const { call } = await start({ scriptMaxMemory: 16 * 1024 ** 2 });
  for (const hog of ['t[#t + 1] = {}', 's = s .. s', "s = string.rep('x', 2^27)"]) {
    const script = `redis.call('set', 'k', 1) local t, s = {}, 'x' pcall(function() while true do ${hog} end end)`;
    expect(await call('EVAL', script, 0), hog).toMatch(/^-ERR Script exceeded script-max-memory/);
  }
  expect(await call('GET', 'k')).toBe(null);
  expect(await call('EVAL', "for i = 1, 1000 do local s = string.rep('x', 1e5) .. i end return 1", 0)).toBe(1);
  const deep = "local function f(n) redis.call('incr', 'k') return n == 0 and 0 or 1 + f(n - 1) end return f(15000)";
  expect(await call('EVAL', deep, 0)).toBe(15_000);
  expect(await call('GET', 'k')).toBe('15001');
});

it('saves all of a script or nothing, and rolls it back at shutdown', async () => {
  const s = await start({ shutdownTimeout: 4 });
  const [a = '', b = ''] = s.keys;
  const { dir } = s.server.parts.config.current;
  const script = await s.stall(`redis.call('incr', '${a}')`, `redis.call('incr', '${b}')`);
  const saved = s.call('SAVE');
  await s.waiting(2);
  expect(await s.call('MSET', b, 10, `{${b}}2`, 1)).toBe('OK');
  await Promise.all([script.finish(), saved]);
  const endless = await s.stall(`redis.call('incr', '${a}')`);
  await s.server.stop({ saves: true });
  expect(await endless.reply).toMatch(/^-ERR .* shutting down/);
  await expect.poll(() => s.server.parts.executor.threads.all.size).toBe(0);
  expect(await (await start({ dir })).call('MGET', a, b)).toEqual(['1', '11']);
});

it('follows a shard to its new memory', async () => {
  const { call, server } = await start({ shards: 1, maxmemory: 256 * 1024 ** 2 });
  const incr = () => call('EVAL', `${LONG} return redis.call('incr', 'k')`, 0);
  const memory = () => server.parts.ports[0]?.engine.memory;
  const old = memory();
  await incr();
  await call('SETRANGE', 'large', 80 * 1024 ** 2, 'x');
  await call('DEL', 'large');
  await expect.poll(() => call('MEMORY', 'PURGE').then(() => memory() === old)).toBe(false);
  await incr();
  expect(await call('GET', 'k')).toBe('2');
});

it('turns the log on only after a running script', async () => {
  const s = await start({});
  // With a monitor, scripts go through the router.
  await s.call('MONITOR');
  const [a = '', b = ''] = s.keys;
  const script = await s.stall(`redis.call('incr', '${a}')`, `return redis.call('incr', '${b}')`);
  const switched = s.call('CONFIG', 'SET', 'appendonly', 'yes');
  await s.waiting(2);
  expect(await Promise.all([script.finish(), switched])).toEqual([1, 'OK']);
  await s.server.stop();
  const restarted = await start({ dir: s.server.parts.config.current.dir, appendonly: true });
  await expect.poll(() => restarted.call('MGET', a, b)).toEqual(['1', '1']);
});

it('serves the other shards beside a read-only script, with a log', async () => {
  const s = await start({ shards: 4, appendonly: true });
  const [a = '', b = '', c = ''] = s.keys;
  const { executor, ports } = s.server.parts;
  await expect.poll(() => s.call('EVAL', 'return 1', 0)).toBe(1);
  const endless = s.call('EVAL_RO', 'while true do end', 1, a);
  await expect.poll(() => executor.threads.runs).toBe(1);
  const delayed = s.call('INCR', a);
  expect(await s.call('MSET', b, 1, c, 2)).toBe('OK');
  await expect.poll(() => ports[0]?.committed.isDone).toBe(false);
  expect(await s.call('MGET', b, c)).toEqual(['1', '2']);
  expect(await s.call('EVAL_RO', "return redis.call('get', KEYS[1])", 1, b)).toBe('1');
  expect(await s.call('SCRIPT', 'KILL')).toBe('OK');
  expect(await Promise.all([endless, delayed])).toEqual([expect.stringMatching(/killed/), 1]);
});
