/** Caches and sessions: what is stored through one node is read through another. */
import { createServer } from 'node:http';
import KeyvRedis from '@keyv/redis';
import { createCache } from 'cache-manager';
import { Cacheable } from 'cacheable';
import { RedisStore } from 'connect-redis';
import express from 'express';
import session from 'express-session';
import { Cluster } from 'ioredis';
import { Keyv } from 'keyv';
import { createCluster } from 'redis';
import { type ClientSource, createCache as cacheOver, KeyvStore } from 'ringshard/cache';
import { expect } from 'vitest';
import { type Address, closing, ioredis, type Library, nodeRedis, urlOf } from '../library.js';
import { listen } from '../listen.js';

const TTL_MS = 600_000;

const keyvAt = (address: Address) => closing(new Keyv(new KeyvRedis(urlOf(address))), (keyv) => keyv.disconnect());

async function checkAdapters(...clients: [ClientSource, ClientSource]): Promise<void> {
  const stores = clients.map((client) => new KeyvStore(client, { tags: (key) => [key.slice(0, 1)], timeout: '1m' }));
  const [one, other] = stores.map((store) => createCache({ stores: [new Keyv({ store })], ttl: TTL_MS }));
  await one?.mset(['a1', 'a2', 'b1', 'b2'].map((key) => ({ key, value: key })));
  await stores[1]?.invalidate('a');
  await other?.mdel(['b2']);
  expect(await other?.mget(['a1', 'a2', 'b1', 'b2'])).toEqual([undefined, undefined, 'b1', undefined]);
  await other?.clear();
  expect(await one?.get('b1')).toBeUndefined();

  let loads = 0;
  const values = clients.map((client) =>
    cacheOver(client, { timeout: '1m' }).cached('loaded', { tags: ['t'] }, () => ++loads),
  );
  expect(await Promise.all(values)).toEqual([1, 1]);
}

const keyv: Library = {
  packages: ['keyv'],
  cases: {
    async 'sets, reads, deletes and clears'({ first, second }) {
      const [one, other] = [keyvAt(first), keyvAt(second)];
      await one.setMany(['a', 'b', 'c'].map((key) => ({ key, value: { key }, ttl: TTL_MS })));
      await other.deleteMany(['b']);
      expect(await other.get(['a', 'b'])).toEqual([{ key: 'a' }, undefined]);
      expect(await one.hasMany(['b', 'c'])).toEqual([false, true]);
      await other.clear();
      expect(await one.get('a')).toBeUndefined();
    },
  },
};

const cacheable: Library = {
  packages: ['cacheable'],
  cases: {
    async 'shares its second layer'({ first, second }) {
      const open = (address: Address) => new Cacheable({ secondary: keyvAt(address), ttl: TTL_MS });
      await open(first).setMany(['a', 'b'].map((key) => ({ key, value: [key] })));
      expect(await open(second).take('a')).toEqual(['a']);
      expect(await open(first).getMany(['a', 'b'])).toEqual([undefined, ['b']]);
    },
  },
};

const cacheManager: Library = {
  packages: ['cache-manager'],
  cases: {
    async 'computes a value once'({ first, second }) {
      const open = (address: Address) => createCache({ stores: [keyvAt(address)], ttl: TTL_MS });
      const [one, other] = [open(first), open(second)];
      expect([await one.wrap('a', () => 1), await other.wrap('a', () => 2)]).toEqual([1, 1]);
      await one.del('a');
      expect(await other.wrap('a', () => 3)).toBe(3);
    },
    async "invalidates through ringshard's store"({ first, second }) {
      await checkAdapters(ioredis(first), nodeRedis(second));
    },
  },
  clusterCases: {
    async "invalidates through ringshard's store, with cluster clients"({ first, second }) {
      const one = closing(new Cluster([first]), (client) => client.disconnect());
      const other = closing(createCluster({ rootNodes: [{ url: urlOf(second) }] }), (client) => client.destroy());
      await checkAdapters(one, other.connect());
    },
  },
};

const sessions: Library = {
  packages: ['connect-redis', 'express-session'],
  cases: {
    async 'keeps a session across two applications'({ first, second }) {
      const serve = async (address: Address) => {
        const store = new RedisStore({ client: await nodeRedis(address) });
        const app = express().use(session({ store, secret: 'secret', resave: false, saveUninitialized: false }));
        app.get('/logout', (req, res) => req.session.destroy(() => res.end()));
        app.get('/', (req, res) => {
          const state = req.session as { views?: number };
          state.views = (state.views ?? 0) + 1;
          res.json(state.views);
        });
        return listen(createServer(app));
      };
      const [one, other] = [await serve(first), await serve(second)];
      const response = await fetch(one);
      const headers = { cookie: String(response.headers.get('set-cookie')) };
      expect([await response.json(), await (await fetch(other, { headers })).json()]).toEqual([1, 2]);
      await fetch(`${one}/logout`, { headers });
      expect(await ioredis(second).keys('sess:*')).toEqual([]);
    },
  },
};

export const CACHES = [keyv, cacheable, cacheManager, sessions];
