/** Rate limiters and locks, shared by clients of two nodes. */
import { createServer } from 'node:http';
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import { RedisStore } from 'rate-limit-redis';
import { RateLimiterRedis } from 'rate-limiter-flexible';
import Redlock from 'redlock';
import { expect } from 'vitest';
import { type Address, ioredis, type Library, nodeRedis, range } from '../library.js';
import { listen } from '../listen.js';

const flexible: Library = {
  packages: ['rate-limiter-flexible'],
  cases: {
    async 'admits exactly its points'({ first, second }) {
      const rule = { points: 10, duration: 600 };
      const one = new RateLimiterRedis({ ...rule, storeClient: ioredis(first) });
      const other = new RateLimiterRedis({ ...rule, storeClient: await nodeRedis(second), useRedisPackage: true });
      const outcomes = await Promise.allSettled(range(30).map((i) => (i % 2 === 0 ? one : other).consume('ada')));
      expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(10);
      expect(await one.get('ada')).toMatchObject({ consumedPoints: 30, remainingPoints: 0 });
      await one.block('bob', 600);
      await expect(other.consume('bob')).rejects.toMatchObject({ remainingPoints: 0 });
    },
  },
};

const rateLimitRedis: Library = {
  packages: ['rate-limit-redis'],
  cases: {
    async 'limits requests across two applications'({ first, second }) {
      const serve = async (address: Address) => {
        const client = await nodeRedis(address);
        const store = new RedisStore({ sendCommand: (...words: string[]) => client.sendCommand(words) });
        const app = express().use(rateLimit({ windowMs: 600_000, limit: 3, store }), (_req, res) => res.end());
        return listen(createServer(app));
      };
      const urls = [await serve(first), await serve(second)];
      const responses = await Promise.all([...urls, ...urls, ...urls].map((url) => fetch(url)));
      expect(responses.map(({ status }) => status).sort()).toEqual([200, 200, 200, 429, 429, 429]);
    },
  },
};

const redlock: Library = {
  packages: ['redlock'],
  cases: {
    async 'protects a read and a write'({ first, second }) {
      const count = async (address: Address) => {
        const client = ioredis(address);
        const locks = new Redlock([client], { retryCount: -1, retryDelay: 5, retryJitter: 5 });
        for (const _ of range(5)) {
          const lock = await locks.lock(['lock:a', 'lock:b'], 600_000);
          const before = Number(await client.get('n'));
          await lock.extend(600_000);
          await client.set('n', before + 1);
          await lock.unlock();
        }
      };
      await Promise.all([first, second, second].map(count));
      expect(await ioredis(first).mget('n', 'lock:a')).toEqual(['15', null]);
    },
  },
};

export const LIMITS = [flexible, rateLimitRedis, redlock];
