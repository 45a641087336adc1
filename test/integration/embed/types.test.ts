/** The embedded client's typed methods for hashes and sets. */
import { type Client, createServer, type EmbeddedServer } from 'ringshard';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';

describe.each([1, 4])('with %i shards', (shards) => {
  let server: EmbeddedServer;
  let client: Client;
  beforeAll(async () => {
    server = await createServer({ shards });
    client = server.client();
  });
  beforeEach(() => client.flushAll());
  afterAll(() => server.close());

  it('reads and changes hashes', async () => {
    expect(await client.hgetAll('h')).toEqual(new Map());
    expect(await client.hset('h', { a: 1, b: 'two' })).toEqual(2);
    expect(await client.hset('h', 'c', 3)).toEqual(1);
    expect(await client.hincrBy('h', 'a', 2)).toEqual(3);
    expect(await client.hincrByFloat('h', 'a', 0.5)).toEqual(3.5);
    expect(await client.hget('h', 'b')).toEqual('two');
    expect(await client.hmget('h', 'a', 'x')).toEqual(['3.5', null]);
    expect(await client.hkeys('h')).toEqual(['a', 'b', 'c']);
    expect(await client.hvals('h')).toEqual(['3.5', 'two', '3']);
    expect(await client.hstrlen('h', 'b')).toEqual(3);
    expect(await client.hgetDel('h', 'a', 'x')).toEqual(['3.5', null]);
    expect(await client.hdel('h', 'c', 'x')).toEqual(1);
    expect(await client.hexists('h', 'b')).toEqual(true);
    expect(await client.hexists('h', 'c')).toEqual(false);
    expect(await client.hrandField('h', -2)).toEqual(['b', 'b']);
    expect(await client.hgetAll('h')).toEqual(new Map([['b', 'two']]));
    await expect(client.sadd('h', 1)).rejects.toMatchObject({ code: 'WRONGTYPE' });
  });

  it('expires fields', async () => {
    const at = new Date(Date.now() + 86_400_000);
    expect(await client.hsetEx('h', { a: 1, b: 2, c: 3 }, { expiresAt: at, onlyIf: 'new' })).toEqual(true);
    expect(await client.hsetEx('h', { a: 1, x: 2 }, { onlyIf: 'existing' })).toEqual(false);
    expect(await client.hsetEx('h', { a: 5 }, { keepTtl: true })).toEqual(true);
    expect(await client.hgetEx('h', ['b'], { persist: true })).toEqual(['2']);
    expect(await client.hexpireTime('h', 'a', 'b', 'x')).toEqual([at.getTime(), Infinity, undefined]);
    expect(await client.hexpire('h', ['a'], '1h', { onlyIf: 'later' })).toEqual([false]);
    expect(await client.hexpire('h', ['a', 'x'], '1h', { onlyIf: 'earlier' })).toEqual([true, false]);
    expect(await client.httl('h', 'a', 'b')).toEqual([expect.closeTo(3_600_000, -6), Infinity]);
    expect(await client.hexpireAt('h', ['a', 'b'], at, { onlyIf: 'new' })).toEqual([false, true]);
    expect(await client.hpersist('h', 'b', 'x')).toEqual([true, false]);
    expect(await client.hexpire('h', ['b', 'c'], 0, { onlyIf: 'existing' })).toEqual([false, true]);
    await expect(client.hexpire('h', 'ab' as never, 0)).rejects.toThrow('expected an array of fields');
    server.clock.advance('1h');
    expect(await client.hkeys('h')).toEqual(['b']);
  });

  it('reads, changes and combines sets', async () => {
    expect(await client.sadd('a', 1, 2, 3)).toEqual(3);
    expect(await client.sadd('b', 3, 4)).toEqual(2);
    expect(await client.sisMember('a', 1)).toEqual(true);
    expect(await client.smisMember('b', 1, 4)).toEqual([false, true]);
    expect(await client.sinter('a', 'b')).toEqual(new Set('3'));
    expect(await client.sunion('a', 'b')).toEqual(new Set('1234'));
    expect(await client.sdiff('a', 'b')).toEqual(new Set('12'));
    expect(await client.sinterCard(['a', 'b'])).toEqual(1);
    expect(await client.sunionCard(['a', 'b'], 3)).toEqual(3);
    expect(await client.sdiffCard(['a', 'b'])).toEqual(2);
    expect(await client.sunionStore('c', 'a', 'b')).toEqual(4);
    expect(await client.sdiffStore('c', 'a', 'b')).toEqual(2);
    expect(await client.sinterStore('c', 'a', 'b')).toEqual(1);
    expect(await client.srandMember('c')).toEqual(['3']);
    expect(await client.spop('c')).toEqual(['3']);
    expect(await client.spop('c')).toEqual([]);
    expect(await client.smove('a', 'b', 1)).toEqual(true);
    expect(await client.srem('b', 4, 5)).toEqual(1);
    expect(await client.scard('a')).toEqual(2);
    expect(await client.smembers('b')).toEqual(new Set('13'));
  });

  it('keeps binary data', async () => {
    const bytes = Buffer.from([0xff, 0]);
    expect(await client.hset('h', [[bytes, bytes]])).toEqual(1);
    expect(await client.hgetBytes('h', bytes)).toEqual(bytes);
    expect(await client.hgetAllBytes('h')).toEqual([[bytes, bytes]]);
    expect(await client.sadd('s', bytes)).toEqual(1);
    expect(await client.smembersBytes('s')).toEqual([bytes]);
  });

  it('scans in many steps', async () => {
    const all = new Map(Array.from({ length: 2000 }, (_, i) => [`f${i}`, `v${i}`]));
    await client.hset('h', all);
    await client.sadd('s', ...all.keys());
    expect(await client.hlen('h')).toEqual(2000);
    const fields = new Map<string, string>();
    for await (const [field, value] of client.hscan('h', { count: 100 })) fields.set(field, value);
    expect(fields).toEqual(all);
    const members = new Set<string>();
    for await (const member of client.sscan('s', { match: 'f?999' })) members.add(member);
    expect(members).toEqual(new Set(['f1999']));
  });
});
