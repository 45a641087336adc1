/** An embedded server's clock, resets and snapshots, in every mode. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, createServer, type EmbeddedServer } from 'ringshard';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';

const MODES = {
  'one shard': {},
  'three shards': { shards: 3, dispatch: 'ring' },
  'a log': { appendonly: true },
  'a synced log': { appendonly: true, appendfsync: 'always' },
} as const;
const LIBRARY = "#!lua name=lib\nredis.register_function('one', function() return 1 end)";
const PAST = Date.parse('2020-02-02T02:02:02.002Z');

describe.each(Object.entries(MODES))('with %s', (_, options) => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-controls-'));
  let server: EmbeddedServer;
  let client: Client;
  const time = async () => {
    const [seconds, micros] = await client.call<string[]>('TIME');
    return Number(seconds) * 1000 + Number(micros) / 1000;
  };
  const blocked = () => expect.poll(() => client.call('INFO', 'clients')).toContain('blocked_clients:1');

  beforeAll(async () => {
    server = await createServer({ dir, ...options });
    client = server.client();
  });
  afterEach(async () => {
    vi.useRealTimers();
    await server.reset();
  });
  afterAll(async () => {
    await server.close();
    rmSync(dir, { recursive: true });
  });

  it('freezes expiry, TIME and timeouts', async () => {
    server.clock.freeze();
    const at = server.clock.now();
    await client.set('key', 'value', { ttl: 20 });
    const waiting = client.blpop('none', { timeout: 20 });
    await blocked();
    await sleep(250);
    expect([await time(), await client.call('PTTL', 'key')]).toEqual([at, 20]);
    expect(await client.call('XADD', 'stream', '*', 'f', 'v')).toBe(`${at}-0`);
    server.clock.advance(19);
    expect(await client.get('key')).toBe('value');
    await blocked();
    server.clock.advance(2);
    await client.rpush('none', 'too late');
    expect([await waiting, await client.get('key')]).toEqual([null, null]);
    server.clock.resume();
    await expect.poll(time).toBeGreaterThan(at + 30);
  });

  it('is set back without ending keys, and forward like an advance', async () => {
    await client.set('old', 'value', { ttl: '1h' });
    server.clock.freeze();
    server.clock.set(new Date(PAST));
    expect([server.clock.now(), await time()]).toEqual([PAST, PAST]);
    await client.call('SET', 'new', 'value', 'PXAT', PAST + 1000);
    expect([await client.call('PTTL', 'new'), await client.call('PEXPIRETIME', 'new')]).toEqual([1000, PAST + 1000]);
    server.clock.set(PAST + 1001);
    expect([await client.get('old'), await client.get('new')]).toEqual(['value', null]);
    expect(() => server.clock.set(new Date('never'))).toThrow(RangeError);
  });

  it("follows the runner's clock", async () => {
    vi.useFakeTimers({ now: PAST, toFake: ['Date'] });
    server.clock.follow();
    await client.set('key', 'value', { ttl: '1h' });
    vi.advanceTimersByTime(3_599_999);
    expect([await time(), await client.call('PTTL', 'key')]).toEqual([Date.now(), 1]);
    await client.set('later', 'value', { ttl: '1h' });
    vi.advanceTimersByTime(2);
    expect(await client.get('key')).toBe(null);
    vi.useRealTimers();
    expect(await client.get('later')).toBe('value');
  });

  it.each([
    ['a read', ['PTTL', 'key']],
    ['a script', ['EVAL', "return redis.call('PTTL', KEYS[1])", 1, 'key']],
    ['a writing script', ['EVAL', "redis.call('APPEND', KEYS[1], '.') return redis.call('PTTL', KEYS[1])", 1, 'key']],
  ] as const)("shows each step of the runner's clock to %s", async (_, [name, ...args]) => {
    vi.useFakeTimers({ toFake: ['Date'] });
    server.clock.follow();
    await client.set('key', 'value', { ttl: 1000 });
    // A timer also reads the runner's clock, and may hide a request that does not, but not this often.
    for (let left = 999; left > 950; left--) {
      vi.advanceTimersByTime(1);
      expect(await client.call(name, ...args)).toBe(left);
    }
  });

  it.each([10, 30_000, 600_000])("starts the TTL of %i bytes at the runner's time", async (bytes) => {
    vi.useFakeTimers({ toFake: ['Date'] });
    server.clock.follow();
    for (let round = 0; round < 20; round++) {
      vi.advanceTimersByTime(1);
      await client.set('key', Buffer.alloc(bytes), { ttl: 1000 });
      expect(await client.call('PEXPIRETIME', 'key')).toBe(Date.now() + 1000);
    }
  });

  it('resets keys, functions and the clock', async () => {
    await server.client({ database: 3 }).set('key', 'value');
    await client.call('FUNCTION', 'LOAD', LIBRARY);
    server.clock.advance('1000h');
    server.clock.freeze();
    const before = Date.now();
    await server.reset();
    expect(await client.call('INFO', 'keyspace')).not.toContain('db3');
    expect(await client.call('FUNCTION', 'LIST')).toEqual([]);
    await expect.poll(time).toBeGreaterThan(before + 20);
    expect(await time()).toBeLessThan(Date.now() + 60_000);
  });

  it('restores a snapshot any number of times, with the times left', async () => {
    server.clock.freeze();
    const other = server.client({ database: 15 });
    await Promise.all(Array.from({ length: 2500 }, (_, i) => client.set(`key:${i}`, i)));
    await other.set(Buffer.from([255, 0]), 'binary', { ttl: 5000 });
    await client.call('HSET', 'hash', 'stays', 1, 'goes', 2);
    await client.call('HPEXPIRE', 'hash', 7000, 'FIELDS', 1, 'goes');
    await client.call('XGROUP', 'CREATE', 'stream', 'group', '$', 'MKSTREAM');
    await client.call('FUNCTION', 'LOAD', LIBRARY);
    const snapshot = await server.snapshot();
    expect(snapshot.keys).toBe(2503);
    for (let round = 0; round < 2; round++) {
      await client.set('extra', 1);
      server.clock.advance('1h');
      await server.restore(snapshot);
      expect([await client.call('DBSIZE'), await client.get('key:7')]).toEqual([2502, '7']);
      expect(await other.call('PTTL', Buffer.from([255, 0]))).toBe(5000);
      expect(await client.call('HPTTL', 'hash', 'FIELDS', 2, 'stays', 'goes')).toEqual([-1, 7000]);
      expect([(await client.xinfoGroups('stream')).length, await client.fcall('one')]).toEqual([1, 1]);
    }
    await expect(server.restore({ keys: 0 })).rejects.toThrow(TypeError);
  });
});
