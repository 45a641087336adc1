/** Upstash's clients, on two nodes. */
import { createRequire } from 'node:module';
import { Ratelimit } from '@upstash/ratelimit';
import { Redis } from '@upstash/redis';
import { expect, vi } from 'vitest';
import { closing, type Library, range, UPSTASH_TOKEN as token } from '../library.js';

// An import by Vitest reads a property of the default export, which throws without the variables of a server.
const { createClient }: typeof import('@vercel/kv') = createRequire(import.meta.url)('@vercel/kv');

const WAIT_MS = 30_000;

const redis: Library = {
  packages: ['@upstash/redis'],
  cases: {
    async 'keeps JSON documents'({ upstash: [url, otherUrl] }) {
      const [{ json }, other] = [new Redis({ url, token }), new Redis({ url: otherUrl, token })];
      expect(await json.set('a', '$', { name: 'Zoë', on: false, inner: { n: 1, list: [] } })).toBe('OK');
      expect(await json.mset({ key: 'b', path: '$', value: { n: 2 } })).toBe('OK');
      expect(await Promise.all([json.numincrby('a', '$..n', 2), json.toggle('a', '$.on')])).toEqual([[3], [1]]);
      expect([await json.arrappend('a', '$..list', '"x"', 2), await json.arrpop('a', '$..list')]).toEqual([[2], [2]]);
      expect(await other.json.get('a')).toEqual({ name: 'Zoë', on: true, inner: { n: 3, list: ['x'] } });
      expect(await other.json.get('a', '$.name', '$..n')).toEqual({ '$.name': ['Zoë'], '$..n': [3] });
      expect(await other.json.mget(['a', 'b', 'none'], '$..n')).toEqual([[3], [2], null]);
      expect([await json.objlen('a', '$.*'), await json.type('a', '$.on')]).toEqual([[null, null, 2], ['boolean']]);
      expect([await json.del('a'), await other.json.get('a')]).toEqual([1, null]);
    },

    async 'reads on one node what it wrote on another, in both encodings'({ upstash: [url, otherUrl] }) {
      const one = new Redis({ url, token });
      const user = { name: 'Zoë', tags: [1, true] };
      expect(await one.set('user', user, { ex: 600 })).toBe('OK');
      await Promise.all([one.hset('h', { a: 1, b: 'OK' }), one.rpush<unknown>('l', 'OK', true, 1.5)]);
      await one.zadd('z', { score: 1, member: 'a' }, { score: 2.5, member: 'b' }, { score: 3, member: 'c' });
      await one.xadd('s', '1-1', { f: 'v' });
      for (const responseEncoding of [false, 'base64'] as const) {
        const other = new Redis({ url: otherUrl, token, responseEncoding });
        expect(await Promise.all([other.get('user'), other.get('none'), other.ping()])).toEqual([user, null, 'PONG']);
        expect(await other.hgetall('h')).toEqual({ a: 1, b: 'OK' });
        expect(await other.lrange('l', 0, -1)).toEqual(['OK', true, 1.5]);
        expect(await other.zrange('z', 0, -1, { offset: 1, count: 1, withScores: true })).toEqual(['b', 2.5]);
        expect(await other.xrange('s', '-', '+')).toEqual({ '1-1': { f: 'v' } });
        let [cursor, found] = await other.scan(0, { match: 'z', withType: true });
        while (cursor !== '0' && found.length === 0)
          [cursor, found] = await other.scan(cursor, { match: 'z', withType: true });
        expect(found).toEqual([{ key: 'z', type: 'zset' }]);
        await expect(other.incr('h')).rejects.toThrow('WRONGTYPE');
      }
    },
    async 'runs pipelines, transactions and scripts'({ upstash: [, url] }) {
      const client = new Redis({ url, token });
      expect(await client.pipeline().set('a', 1).incr('a').get('a').exec()).toEqual(['OK', 2, 2]);
      expect(await client.multi().incr('a').sadd('b', 'x').smembers('b').exec()).toEqual([3, 1, ['x']]);
      const script = client.createScript<number>("return redis.call('incrby', KEYS[1], ARGV[1])");
      expect(await script.exec(['a'], ['10'])).toBe(13);
    },
    async 'subscribes to channels and patterns'({ upstash: [url, otherUrl] }) {
      const client = new Redis({ url: otherUrl, token });
      const seen: unknown[] = [];
      const channel = closing(client.subscribe('news/é'), (each) => each.unsubscribe());
      const pattern = closing(client.psubscribe('news/*'), (each) => each.unsubscribe());
      channel.on('message', (event) => seen.push(event));
      pattern.on('pmessage', (event) => seen.push(event));
      await Promise.all([
        new Promise((resolve) => channel.on('subscribe', resolve)),
        new Promise((resolve) => pattern.on('psubscribe', resolve)),
      ]);
      const event = { channel: 'news/é', message: { text: 'a, b\nc' } };
      await new Redis({ url, token }).publish(event.channel, event.message);
      await vi.waitFor(() => expect(seen).toHaveLength(2), WAIT_MS);
      expect(seen).toEqual(expect.arrayContaining([event, { ...event, pattern: 'news/*' }]));
    },
  },
};

const ratelimit: Library = {
  packages: ['@upstash/ratelimit'],
  cases: {
    async 'admits exactly its limit, with each algorithm'({ upstash }) {
      // Windows begin at multiples of their length, so no test meets the end of one.
      const window = '36500 d';
      const limiters = {
        fixed: Ratelimit.fixedWindow(5, window),
        sliding: Ratelimit.slidingWindow(5, window),
        bucket: Ratelimit.tokenBucket(5, window, 5),
      };
      for (const [prefix, limiter] of Object.entries(limiters)) {
        const options = { limiter, prefix, ephemeralCache: false, timeout: 0 } as const;
        const limits = upstash.map((url) => new Ratelimit({ ...options, redis: new Redis({ url, token }) }));
        const [one, other] = limits as [Ratelimit, Ratelimit];
        const outcomes = await Promise.all(range(12).map((i) => (i % 2 === 0 ? one : other).limit('ada')));
        expect(outcomes.filter(({ success }) => success)).toHaveLength(5);
        expect(await other.getRemaining('ada')).toMatchObject({ remaining: 0 });
        await one.resetUsedTokens('ada');
        expect(await other.limit('ada')).toMatchObject({ success: true, remaining: 4 });
      }
    },
  },
};

const kv: Library = {
  packages: ['@vercel/kv'],
  cases: {
    async 'stores objects and iterates over keys'({ upstash: [url, otherUrl] }) {
      const [one, other] = [createClient({ url, token }), createClient({ url: otherUrl, token })];
      await Promise.all(range(30).map((id) => one.set(`user:${id}`, { id })));
      const keys = new Set<string>();
      for await (const key of other.scanIterator({ match: 'user:*' })) keys.add(key);
      expect(keys.size).toBe(30);
      expect(await other.mget('user:3', 'user:30')).toEqual([{ id: 3 }, null]);
    },
  },
};

export const UPSTASH: readonly Library[] = [redis, ratelimit, kv];
