/** What other clients see while a script keeps its shards. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { plain, request } from '../../support/raw-client.js';
import { TextClient } from '../../support/text-client.js';
import { LONG, UnitServer } from '../../support/unit-server.js';
import { waitFor } from '../../support/wait.js';

const BUSY = '-BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.';
const INCR = "return redis.call('incr', KEYS[1])";

describe.each(['auto', 'ring'] as const)('a long script, dispatch %s', (dispatch) => {
  let s: UnitServer;
  let [a, b, c] = ['', '', ''];
  const memcached = () => TextClient.open(s.server.listeners.memcachedAddresses[0]?.port as number);
  const http = (key: string, init?: RequestInit) =>
    fetch(`http://127.0.0.1:${s.server.httpAddresses[0]?.port}/v1/keys/${key}`, init);
  beforeAll(async () => {
    s = await UnitServer.start({ dispatch, httpPort: 'any', memcachedPort: 'any' });
    [a = '', b = '', c = ''] = s.keys;
  });
  beforeEach(async () => {
    s.closeClients();
    await s.call('CONFIG', 'SET', 'busy-reply-threshold', 0);
    await s.call('FLUSHALL');
  });
  afterAll(() => s.close());

  it('delays only the requests for its shards, and no part of those runs early', async () => {
    const text = await memcached();
    const script = await s.stall(`redis.call('set', '${a}', 1)`, `return redis.call('incr', '${a}')`);
    const large = 'v'.repeat(100_000);
    const delayed = Promise.all([
      s.call('GET', a),
      s.call('MSET', `{${b}}2`, 1, `{${a}}2`, 1),
      s.call('APPEND', `{${a}}3`, large),
      s.call('EVAL', "return redis.call('get', ARGV[1])", 0, a),
      s.call('OBJECT', 'ENCODING', a),
      text.ask(`get ${a} none\r\n`),
      http(a).then((response) => response.text()),
    ]);
    await s.waiting(8);
    const popped = s.call('BLPOP', `{${b}}list`, `{${c}}list`, 0);
    expect(await s.call('EVAL', INCR, 1, b)).toBe(1);
    expect(await s.call('EVAL', LONG + INCR, 1, b)).toBe(2);
    expect(await s.call('RENAME', b, c)).toBe('OK');
    expect(await s.call('MGET', `{${b}}2`, c)).toEqual([null, '2']);
    expect(await (await http(c)).text()).toBe('2');
    await s.call('LPUSH', `{${c}}list`, 'x');
    expect(await popped).toEqual([`{${c}}list`, 'x']);
    expect(await s.call('PING')).toBe('PONG');
    expect(await s.call('INFO', 'everything')).toContain('kept_shards:1\r');
    expect(await script.finish()).toBe(2);
    expect(await delayed).toEqual(['2', 'OK', large.length, '2', 'int', `VALUE ${a} 0 1\r\n2\r\nEND\r\n`, '2']);
    text.close();
  });

  it('makes requests for its shards fail with BUSY until it is killed', async () => {
    await s.call('CONFIG', 'SET', 'lua-time-limit', 150);
    expect(await s.call('SCRIPT', 'KILL')).toMatch(/^-NOTBUSY/);
    const script = await s.stall(`redis.call('get', '${a}')`);
    const client = await s.open();
    client.send(Buffer.concat([request('MSET', b, 5, a, 5), request('INCR', b), request('MGET', b, a)]));
    const refused = [s.call('EVAL', INCR, 1, a), s.call('DBSIZE'), s.call('XINFO', 'STREAM', a), s.call('BLPOP', a, 0)];
    expect((await client.replies(3)).map(plain)).toEqual([BUSY, 1, BUSY]);
    expect(await Promise.all([...refused, s.call('PING'), s.call('FUNCTION', 'KILL')])).toEqual(Array(6).fill(BUSY));
    const text = await memcached();
    expect(await text.ask(`set ${a} 0 0 1\r\nx\r\n`)).toMatch(/^SERVER_ERROR BUSY/);
    expect(await text.ask(`get ${a}\r\n`)).toMatch(/^SERVER_ERROR BUSY/);
    expect(await text.ask(`incr ${b} 1\r\n`)).toBe('2\r\n');
    text.close();
    expect((await http(a)).status).toBe(503);
    expect((await http(a, { method: 'DELETE', headers: { 'If-Match': '"x"' } })).status).toBe(503);
    expect(await s.call('SCRIPT', 'KILL')).toBe('OK');
    expect(await script.reply).toMatch(/^-ERR Script killed by user/);
    expect(await s.call('GET', a)).toBe(null);
  });

  it('cannot be killed after a write, and outlives its client', async () => {
    const script = await s.stall(`redis.call('incr', '${a}')`, `redis.call('incr', '${b}')`);
    expect(await s.call('SCRIPT', 'KILL')).toMatch(/^-UNKILLABLE/);
    const parked = s.call('SET', a, 'v'.repeat(20_000)).catch(() => 'closed');
    await s.waiting(2);
    await s.call('CLIENT', 'KILL', 'TYPE', 'normal');
    expect(await Promise.all([script.finish(), parked])).toEqual(['closed', 'closed']);
    expect(await s.call('MGET', a, b)).toEqual(['1', '1']);
  });

  it('does not deadlock with one that takes the same shards in another order', async () => {
    const first = await s.stall(`redis.call('append', '${a}', 'x')`, `redis.call('append', '${b}', 'x')`);
    const second = await s.stall(`redis.call('append', '${b}', 'y')`, `redis.call('append', '${a}', 'y')`);
    await Promise.all([first.finish(), second.finish()]);
    expect(String(await s.call('MGET', a, b))).toMatch(/^(xy,xy|yx,yx)$/);
  });

  it('lets a waiter with a key on its shard take an element only afterwards', async () => {
    const popped = s.call('BLPOP', a, b, 0);
    await waitFor(() => s.server.parts.blocked.size === 1);
    const script = await s.stall(`redis.call('rpush', '${a}', 'draft')`, `redis.call('del', '${a}')`);
    expect(await s.call('RPUSH', b, 'x')).toBe(1);
    await script.finish();
    expect(await popped).toEqual([b, 'x']);
  });

  it('is rolled back when its thread dies', async () => {
    await s.call('SET', a, 'old');
    const script = await s.stall(`redis.call('mset', '${a}', 'new', '${b}', 'new')`);
    for (const thread of s.server.parts.executor.threads.all) await thread.terminate();
    expect(await script.reply).toMatch(/^-ERR .* thread failed/);
    expect(await s.call('MGET', a, b)).toEqual(['old', null]);
    expect(await s.call('EVAL', LONG + INCR, 1, b)).toBe(1);
  });
});
