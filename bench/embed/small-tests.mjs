/** A file of 100 small tests for Vitest. CLIENT_PATH is the module that stands in for ioredis. */
import { createRequire } from 'node:module';
import { beforeEach, expect, test } from 'vitest';

const Redis = createRequire(import.meta.url)(process.env.CLIENT_PATH);
const redis = new Redis();

beforeEach(() => redis.flushall());

test.each(Array.from({ length: 100 }, (_, i) => i))('test %i', async (i) => {
  await redis.set(`session:${i}`, 'ada', 'EX', 60);
  await redis.hset('user:1', { name: 'Ada', visits: i });
  expect(await redis.get(`session:${i}`)).toBe('ada');
  expect(await redis.hincrby('user:1', 'visits', 1)).toBe(i + 1);
  expect(await redis.rpush('jobs', 'a', 'b')).toBe(2);
});
