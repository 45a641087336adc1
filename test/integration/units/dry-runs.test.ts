/** Scripts and transactions with a log. With `everysec` the acceptor commits them itself, with `always` it proposes them. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { MIB } from '../../../src/engine/layout/memory.js';
import { plain, type RawClient, request, type Word } from '../../support/raw-client.js';
import { ifThorough } from '../../support/seed.js';
import { LONG, UnitServer } from '../../support/unit-server.js';
import { waitFor } from '../../support/wait.js';

async function pipeline(client: RawClient, requests: Word[][]): Promise<unknown[]> {
  client.send(Buffer.concat(requests.map((words) => request(...words))));
  return (await client.replies(requests.length)).map(plain);
}

const exec = async (client: RawClient, ...requests: Word[][]) =>
  (await pipeline(client, [['MULTI'], ...requests, ['EXEC']])).at(-1);
const script = (source: string, ...args: Word[]): Word[] => ['EVAL', source, 0, ...args];
const WRITE = "redis.call('INCR', 'runs') ";

describe.each(['everysec', ...ifThorough('always' as const)] as const)('appendfsync %s', (appendfsync) => {
  async function start(options: Parameters<typeof UnitServer.start>[0] = {}) {
    const s = await UnitServer.start({
      shards: 2,
      appendonly: true,
      appendfsync,
      enableDebugCommand: 'yes',
      ...options,
    });
    onTestFinished(() => s.close());
    await waitFor(async () => (await s.call('EXISTS', 'k')) === 0 || options.dir !== undefined);
    const restart = async () => {
      const before = await s.call('DEBUG', 'DIGEST');
      s.closeClients();
      await s.server.stop({ saves: false });
      const next = await start({ dir: s.server.parts.config.current.dir, shards: 3 });
      expect(await next.s.call('DEBUG', 'DIGEST')).toBe(before);
      return next.s;
    };
    return { s, client: await s.open(), restart };
  }

  it('a script may store what only its node knows, and its writes replay without it', async () => {
    const { s, client, restart } = await start();
    const listener = await s.open();
    await listener.call('SUBSCRIBE', 'news');
    await client.call('HSET', 'h', 'b', 1, 'a', 2);
    const source = `${WRITE} redis.call('RESTORE', 'copy', 0, redis.call('DUMP', 'h'), 'REPLACE')
      redis.call('SET', 'long', string.rep('x', 70000) .. math.random())
      redis.call('SADD', 's', unpack(redis.call('TIME'))) redis.call('SRANDMEMBER', 's') redis.call('SPOP', 's')
      redis.call('SELECT', 3) redis.call('MSET', 'a', 1, 'b', 2) redis.pcall('MSET', 'odd', 1, 'one') redis.call('SELECT', 0)
      redis.call('XADD', 'x', '*', 'key', redis.call('RANDOMKEY'), 'bytes', redis.call('MEMORY', 'USAGE', 'h'))
      return {redis.call('PUBLISH', 'news', 'x'), redis.call('PUBSUB', 'NUMSUB', 'news')[2], redis.call('HKEYS', 'h')}`;
    const runs = [...Array(20).fill(script(source)), script(LONG + source)];
    expect(await pipeline(client, runs)).toEqual(Array(21).fill([1, 1, ['a', 'b']]));
    const sha = String(await client.call('EVAL', 'return redis.sha1hex(ARGV[1])', 0, source));
    const again = await restart();
    expect(await again.call('EVALSHA', sha, 0)).toEqual([0, 0, ['a', 'b']]);
    expect(await again.call('GET', 'runs')).toBe('22');
  });

  it('gives each script of a pipeline its own time', async () => {
    const { client } = await start();
    const stamp = script("return redis.call('SADD', 'times', table.concat(redis.call('TIME'), ':'))");
    const added = (await pipeline(client, Array(200).fill(stamp))) as number[];
    // A fast machine may read the same microsecond twice.
    expect(added.filter(Boolean).length).toBeGreaterThan(150);
  });

  it('counts each command once, and tracks what a script has read', async () => {
    const { s, client } = await start();
    await client.call('HELLO', 3);
    await client.call('CLIENT', 'TRACKING', 'ON');
    await pipeline(client, Array(50).fill(script(`redis.call('GET', 'read') ${WRITE}`)));
    await pipeline(await s.open(), Array(50).fill(script(`redis.call('GET', 'read') ${WRITE}`)));
    const stats = await s.call('INFO', 'commandstats');
    for (const name of ['get', 'incr']) expect(stats).toContain(`cmdstat_${name}:calls=100,`);
    await s.call('SET', 'read', 1);
    expect(String(plain((await client.replies(1))[0]))).toMatch(/invalidate.*read/);
  });

  it('SCRIPT KILL ends a script after its writes, also in a transaction', async () => {
    const { s, client, restart } = await start();
    const stalled = await s.stall(WRITE);
    const waiting = s.call('INCR', 'later');
    expect(await s.call('SCRIPT', 'KILL')).toBe('OK');
    expect([await stalled.reply, await waiting]).toEqual([expect.stringMatching(/killed/), 1]);
    const endless = script(`${LONG} ${WRITE} while true do redis.call('PUBSUB', 'NUMSUB') end`);
    const asked = vi.spyOn(s.server.parts.scripts, 'ask');
    const transaction = exec(client, ['INCR', 'n'], endless, script(`${WRITE} return 7`));
    // A kill before the thread has begun the script would discard the whole transaction.
    await waitFor(() => asked.mock.calls.length !== 0);
    expect(await s.call('SCRIPT', 'KILL')).toBe('OK');
    expect(await transaction).toEqual([1, expect.stringMatching(/killed/), 7]);
    expect(await (await restart()).call('MGET', 'runs', 'n')).toEqual(['1', '1']);
  });

  it('refuses a script that would take too much memory, however it takes it', async () => {
    const { client, restart } = await start({ maxmemory: 64 * MIB, maxmemoryPolicy: 'noeviction' });
    await client.call('SETRANGE', '{t}', 4 * MIB, 'x');
    await pipeline(
      client,
      Array.from({ length: 60 }, (_, i) => ['COPY', '{t}', `{t}${i}`]),
    );
    for (const hog of ["'SETBIT', '{t}' .. i, 7, 1", "'BITOP', 'NOT', '{t}not' .. i, '{t}'"]) {
      const reply = await client.callWith(script(`${WRITE} for i = 0, 59 do redis.call(${hog}) end`));
      expect(reply, hog).toMatch(/^-OOM Script/);
    }
    expect(await client.callWith(script(`${WRITE} return redis.call('DBSIZE')`))).toBe(62);
    await client.call('FLUSHALL');
    await restart();
  });

  it('has limits only where they are set, and counts slow commands as steps', async () => {
    const { client } = await start();
    const garbage = "for i = 1, 300 do local text = string.rep('x', 2^20) .. i end return 1";
    expect(await client.callWith(script(WRITE + garbage))).toBe(1);
    await client.call('SETRANGE', 'bits', 4 * MIB, 'x');
    await client.call('CONFIG', 'SET', 'script-max-steps', 1_000_000, 'script-max-stored', '1mb');
    const loop = (call: string) => client.callWith(script(`${WRITE} while true do redis.call(${call}) end`));
    expect(await loop("'BITCOUNT', 'bits', 0, -1")).toMatch(/exceeded script-max-steps/);
    expect(await loop("'SET', 'k', string.rep('x', 1e4)")).toMatch(/exceeded script-max-stored/);
    expect(await loop("'SETRANGE', 'k', 2e6, 'x'")).toMatch(/exceeded script-max-stored/);
    expect(await client.call('MGET', 'runs', 'k')).toEqual(['1', null]);
  });

  it("runs a transaction's other commands in their place", async () => {
    const { s, client } = await start();
    const [listener, monitor] = [await s.open(), await s.open()];
    await listener.call('SUBSCRIBE', 'news');
    const say = script(`${WRITE} redis.call('PUBLISH', 'news', ARGV[1])`, 'second');
    const keys = ['INFO', 'keyspace'];
    const replies = await exec(client, ['PUBLISH', 'news', 'first'], keys, say, keys, ['PUBLISH', 'news', 'third']);
    expect(replies).toEqual([1, expect.not.stringContaining('db0'), null, expect.stringContaining('db0:keys=1'), 1]);
    expect((await listener.replies(3)).map((push) => plain(push)?.[2])).toEqual(['first', 'second', 'third']);

    const sha = String(await client.call('SCRIPT', 'LOAD', 'return 1'));
    const [call, exists] = [
      ['EVALSHA', sha, 0],
      ['SCRIPT', 'EXISTS', sha],
    ];
    const missing = expect.stringMatching(/^-NOSCRIPT/);
    const flushed = await exec(client, call, exists, ['SCRIPT', 'FLUSH'], call, exists, script('return 1'), exists);
    expect([flushed, await client.callWith(call)]).toEqual([[1, [1], 'OK', missing, [0], 1, [1]], 1]);

    await monitor.call('MONITOR');
    await exec(client, ['SET', 'a', 1], ['CLIENT', 'GETNAME'], script(WRITE), ['GET', 'a']);
    const names = (await monitor.replies(7)).map((line) => /"(\w+)"/.exec(String(plain(line)))?.[1]?.toUpperCase());
    expect(names).toEqual(['MULTI', 'SET', 'CLIENT', 'EVAL', 'INCR', 'GET', 'EXEC']);
  });

  it('serves a waiter at the script that wakes it', async () => {
    const { s, client } = await start();
    const waits = [0, 1, 2].map(() => s.call('BLPOP', 'signal', 0));
    await waitFor(async () => String(await client.call('INFO', 'clients')).includes('blocked_clients:3'));
    const release = script("redis.call('DEL', 'signal') return redis.call('LPUSH', 'signal', 1)");
    expect(await pipeline(client, [release, release, release, ['LLEN', 'signal']])).toEqual([1, 1, 1, 0]);
    expect(await Promise.all(waits)).toEqual(Array(3).fill(['signal', '1']));
  });

  it('keeps pipelined transactions, scripts and plain writes in order', async () => {
    const { client, restart } = await start();
    const round = (i: number): Word[][] => [
      ['MULTI'],
      ['RPUSH', 'list', i],
      ['INCR', `key${i}`],
      ['EXEC'],
      ...(i % 8 === 0 ? [script("return redis.call('RPUSH', 'list', ARGV[1])", i)] : []),
      ...(i % 16 === 0 ? [['RPUSH', 'list', i]] : []),
    ];
    const replies = await pipeline(client, Array.from({ length: 64 }, (_, i) => round(i)).flat());
    const lengths = replies.flatMap((reply) => (typeof reply === 'string' ? [] : [reply].flat().slice(0, 1)));
    expect(lengths).toEqual(Array.from({ length: 64 + 8 + 4 }, (_, i) => i + 1));
    await restart();
  });
});
