/** Transactions and scripts through the embedded client. */
import { type Client, createServer, type EmbeddedServer, WatchError } from 'ringshard';
import { afterAll, beforeAll, beforeEach, describe, expect, expectTypeOf, it } from 'vitest';

describe.each([1, 4])('with %i shards', (shards) => {
  let server: EmbeddedServer;
  let client: Client;
  beforeAll(async () => {
    server = await createServer({ shards });
    client = server.client({ database: 2 });
  });
  beforeEach(() => client.flushAll());
  afterAll(() => server.close());

  it('returns what each method would return alone', async () => {
    const bytes = Buffer.from([0xff, 0]);
    const multi = client.multi().set('a', bytes).getBytes('a').hset('h', 'é', 'ü').hset('h', { b: 1 });
    const results = await multi.hgetAll('h').ttl('a').exec();
    expect(results).toEqual([true, bytes, 1, 1, new Map(Object.entries({ é: 'ü', b: '1' })), Infinity]);
    expectTypeOf(results[1]).toEqualTypeOf<Buffer | null>();
    expect(await client.multi().exec()).toEqual([]);
  });

  it('keeps its place among other calls', async () => {
    const calls = [client.incr('n'), client.multi().incr('n').incr('n').exec(), client.incr('n')];
    expect(await Promise.all(calls)).toEqual([1, [2, 3], 4]);
  });

  it('runs the other commands if one fails', async () => {
    const multi = client.multi().incr('n').lpush('n', 'x').incr('n');
    await expect(multi.exec()).rejects.toMatchObject({ code: 'WRONGTYPE' });
    expect(await multi.execSettled()).toMatchObject([{ value: 3 }, { reason: { code: 'WRONGTYPE' } }, { value: 4 }]);
  });

  it('runs nothing if a command is refused', async () => {
    const begin = () => client.multi().incr('n');
    await expect(begin().call('GET').exec()).rejects.toThrow('wrong number of arguments');
    await expect(begin().call('EXEC').exec()).rejects.toThrow('cannot be in a transaction');
    await expect(
      begin()
        .set('a', undefined as never)
        .exec(),
    ).rejects.toThrow(TypeError);
    await expect(
      begin()
        .expire('a', 'soon' as never)
        .exec(),
    ).rejects.toThrow('soon');
    await expect(begin().xread({ s: '$' }, { block: 0 }).exec()).rejects.toThrow('cannot wait');
    expect(await client.dbSize()).toBe(0);
  });

  it('runs nothing for a user who may not use MULTI', async () => {
    await client.call('ACL', 'SETUSER', 'ada', 'on', '>secret', '~*', '+@all', '-multi');
    const ada = server.client();
    await ada.call('AUTH', 'ada', 'secret');
    await expect(ada.multi().incr('n').exec()).rejects.toMatchObject({ code: 'NOPERM' });
    expect(await ada.get('n')).toBeNull();
  });

  it('loses no update among concurrent transactions', async () => {
    const add = async (tx: Client) => {
      const next = Number(await tx.get('n')) + 1;
      await tx.multi().set('n', next).rpush('seen', next).exec();
      return next;
    };
    const results = await Promise.all(Array.from({ length: 30 }, () => client.transaction('n', add)));
    expect(new Set(results).size).toBe(30);
    expect([await client.get('n'), await client.llen('seen')]).toEqual(['30', 30]);
  });

  it('gives up after its attempts, and closes its connection', async () => {
    let used: Client | undefined;
    const conflicting = async (tx: Client) => {
      used = tx;
      await client.incr('n');
      await tx.multi().set('done', 1).exec();
    };
    await expect(client.transaction(['n'], conflicting, { attempts: 3 })).rejects.toThrow(WatchError);
    expect(await client.mget('n', 'done')).toEqual(['3', null]);
    expect(used?.isClosed).toBe(true);
  });

  it('runs scripts and functions', async () => {
    const body = "redis.register_function('add', function(k, a) return redis.call('INCRBY', k[1], a[1]) end)";
    await client.call('FUNCTION', 'LOAD', `#!lua name=counters\n${body}`);
    expect(await client.fcall('add', 'n', [5])).toBe(5);
    expect(await client.multi().incr('n').eval("return redis.call('GET', KEYS[1])", ['n']).exec()).toEqual([6, '6']);
  });
});
