/** The embedded client's typed methods for lists, sorted sets and streams. */
import { type Client, createServer, type EmbeddedServer } from 'ringshard';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';

let server: EmbeddedServer;
let client: Client;
beforeAll(async () => {
  server = await createServer({ shards: 4 });
  client = server.client();
});
beforeEach(() => client.flushAll());
afterAll(() => server.close());
const binary = Buffer.from([0xff]);
const entry = (n: number) => ({ id: `${n}-0`, fields: new Map([['n', String(n)]]) });

it('reads and changes lists', async () => {
  expect(await client.rpush('l', ...'bcbdefghijk')).toEqual(11);
  expect(await client.lpush('l', 'a')).toEqual(12);
  expect(await client.lpos('l', 'b', { rank: -1, count: 0 })).toEqual([3, 1]);
  expect(await client.lrem('l', -1, 'b')).toEqual(1);
  expect(await client.linsert('l', 'after', 'none', 'x')).toEqual(false);
  expect(await client.linsert('l', 'before', 'a', 'x')).toEqual(true);
  await client.lset('l', 0, binary);
  expect(await client.lrangeBytes('l', 0, 0)).toEqual([binary]);
  await client.ltrim('l', 1, -1);
  expect(await client.lindex('l', -2)).toEqual('j');
  expect(await client.lpop('l')).toEqual('a');
  expect(await client.rpop('l')).toEqual('k');
  expect(await client.blpop(['none', 'l'])).toEqual(['l', 'b']);
  expect(await client.brpop(Buffer.from('l'))).toEqual(['l', 'j']);
  expect(await client.lmpop(['none', 'l'], 'left', 2)).toEqual(['l', ['c', 'd']]);
  expect(await client.blmpop('l', 'right', 2)).toEqual(['l', ['i', 'h']]);
  expect(await client.lmove('l', 'm', 'left', 'right')).toEqual('e');
  expect(await client.blmove('l', 'm', 'right', 'left')).toEqual('g');
  expect(await client.lrange('m')).toEqual(['g', 'e']);
  expect(await client.llen('l')).toEqual(1);
});

it('reads and changes sorted sets', async () => {
  expect(await client.zadd('z', { a: -Infinity, b: 2, c: 3, d: Infinity })).toEqual(4);
  expect(await client.zadd('z', { b: 1, c: 4, x: 1 }, { onlyIf: 'existing', onlyTo: 'higher' })).toEqual(0);
  expect(await client.zincrBy('z', 0.5, 'b')).toEqual(2.5);
  expect(await client.zmscore('z', 'c', 'x')).toEqual([4, null]);
  expect(await client.zscore('z', 'd')).toEqual(Infinity);
  expect(await client.zrank('z', 'b')).toEqual(1);
  expect(await client.zrevRank('z', 'b')).toEqual(2);
  expect(await client.zcount('z', '(2.5', Infinity)).toEqual(2);
  expect(await client.zrange('z', Infinity, 0, { by: 'score', reverse: true, offset: 1 })).toEqual(['c', 'b']);
  expect(await client.zrangeWithScores('z', 1, 1)).toEqual([['b', 2.5]]);
  expect(await client.zscan('z', { match: 'a' }).next()).toEqual({ value: ['a', -Infinity], done: false });
  expect(await client.zrangeStore('y', 'z', 2, 2)).toEqual(1);
  expect(await client.zrangeBytes('y', '-', '+', { by: 'lex' })).toEqual([Buffer.from('c')]);
  expect(await client.zrandMember('y', -2)).toEqual(['c', 'c']);
  expect(await client.zinter(['z', 'y'], { weights: [1, 2], aggregate: 'max' })).toEqual([['c', 8]]);
  expect(await client.zunion(['y', 'none'])).toEqual([['c', 4]]);
  expect(await client.zdiff(['y', 'none'])).toEqual([['c', 4]]);
  expect(await client.zinterStore('u', ['z', 'y'])).toEqual(1);
  expect(await client.zdiffStore('u', ['z', 'y'])).toEqual(3);
  expect(await client.zunionStore('u', ['z', 'y'])).toEqual(4);
  expect(await client.zpopMin('z')).toEqual([['a', -Infinity]]);
  expect(await client.zpopMax('z')).toEqual([['d', Infinity]]);
  expect(await client.zmpop('z', 'max')).toEqual(['z', [['c', 4]]]);
  expect(await client.bzpopMin('u')).toEqual(['u', 'a', -Infinity]);
  expect(await client.bzpopMax('u')).toEqual(['u', 'd', Infinity]);
  expect(await client.bzmpop('u', 'min')).toEqual(['u', [['b', 2.5]]]);
  expect(await client.zremRange('u', 8, 8, { by: 'score' })).toEqual(1);
  expect(await client.zcard('z')).toEqual(1);
  expect(await client.zrem('z', 'a', 'b')).toEqual(1);
});

it('reads and changes streams', async () => {
  for (let n = 1; n <= 5; n++) expect(await client.xadd('s', { n }, { id: `${n}`, maxLength: 4 })).toBe(`${n}-0`);
  expect(await client.xtrim('s', { minId: '3' })).toEqual(1);
  expect(await client.xrange('s', { max: '(5-0', reverse: true, count: 1 })).toEqual([entry(4)]);
  expect(await client.xread({ none: '0', s: '3' }, { count: 1 })).toEqual([{ key: 's', ...entry(4) }]);
  expect(await client.xread({ s: '$' })).toEqual([]);
  expect(await client.xlen('s')).toEqual(3);
  const id = await client.xadd('b', [[binary, binary]]);
  expect(await client.xrangeBytes('b')).toEqual([{ id, fields: [[binary, binary]] }]);
});

it('consumes in groups', async () => {
  expect(await client.xgroupCreate('s', 'g')).toEqual(true);
  expect(await client.xgroupCreate('s', 'g')).toEqual(false);
  for (let n = 1; n <= 4; n++) await client.xadd('s', { n }, { id: `${n}` });
  expect(await client.xreadGroup('g', 'a', { s: '>' }, { count: 3 })).toMatchObject([1, 2, 3].map(entry));
  expect(await client.xack('s', 'g', '1-0')).toEqual(1);
  expect(await client.xinfoGroups('s')).toEqual([
    { name: 'g', consumers: 1, pending: 2, lastDeliveredId: '3-0', entriesRead: 3, lag: 1 },
  ]);
  expect(await client.xinfoConsumers('s', 'g')).toMatchObject([{ name: 'a', pending: 2 }]);
  expect(await client.xpending('s', 'g', { minIdle: '1h' })).toEqual([]);
  server.clock.advance('2h');
  expect(await client.xclaim('s', 'g', 'b', '1h', '3-0')).toEqual([entry(3)]);
  expect(await client.xpending('s', 'g', { consumer: 'b' })).toMatchObject([
    { id: '3-0', consumer: 'b', deliveries: 2 },
  ]);
  expect(await client.xdel('s', '2-0')).toEqual(1);
  expect(await client.xreadGroup('g', 'a', { s: '0' })).toEqual([{ key: 's', id: '2-0', fields: new Map() }]);
  expect(await client.xautoClaim('s', 'g', 'c', 0)).toEqual({ next: '0-0', entries: [entry(3)], deleted: ['2-0'] });
  expect(await client.xreadGroup('g', 'd', { s: '>' }, { claim: 0, noAck: true })).toMatchObject([3, 4].map(entry));
  expect(await client.xgroupDelConsumer('s', 'g', 'd')).toEqual(1);
  await client.xgroupSetId('s', 'g', '0');
  expect(await client.xreadGroup('g', 'a', { s: '>' }, { count: 1 })).toMatchObject([entry(1)]);
  expect(await client.xgroupDestroy('s', 'g')).toEqual(true);
});
