/** Pages in cache-manager, with Keyv's own adapter for Redis. */
import { randomUUID } from 'node:crypto';
import KeyvRedis from '@keyv/redis';
import { createCache } from 'cache-manager';
import { Keyv } from 'keyv';
import { expect, it } from 'vitest';
import { closing, range } from '../library.js';
import { checkDeploy, LONG, type User } from './deploy.js';

const PARTS = range(20).map((i) => `part:${i}`);
const DISCONNECTED = /Socket closed unexpectedly|ECONNRESET|EPIPE/;

function open(port: number, namespace: string) {
  const store = new KeyvRedis(`redis://127.0.0.1:${port}`);
  const keyv = new Keyv({ store, namespace });
  const errors: Error[] = [];
  keyv.on('error', (error) => errors.push(error));
  const cache = closing(createCache({ stores: [keyv], ttl: 3_600_000 }), () => store.disconnect(true));
  /** Keyv swallows errors. Any fails the test, except the end of a connection, which a node's exit must cause. */
  function wasDisconnected(): boolean {
    expect(errors.filter(({ message }) => !DISCONNECTED.test(message))).toEqual([]);
    return errors.splice(0).length > 0;
  }
  /** node-redis reconnects, but leaves it to the application to repeat an unanswered call. Once must be enough. */
  async function checked<T>(call: () => Promise<T>): Promise<T> {
    wasDisconnected();
    const result = await call();
    if (!wasDisconnected()) return result;
    const repeated = await call();
    expect(errors).toEqual([]);
    return repeated;
  }
  return { keyv, cache, checked };
}

/** A user is named after the call with which edits reach the cache. */
async function logIn(port: number, name: 'mset' | 'mdel' | 'deleteMany' | 'clear'): Promise<User> {
  const sessions = open(port, 'sessions');
  const { keyv, cache, checked } = open(port, name);
  let stored = 0;
  const render = () => ({ version: stored, id: randomUUID() });
  const publish = {
    mset: () => cache.mset(PARTS.map((key) => ({ key, value: render() }))),
    mdel: () => cache.mdel(PARTS),
    deleteMany: () => keyv.deleteMany(PARTS),
    // On a connection of its own, because the adapter leaves a rejection unhandled if that ends during `clear`.
    async clear() {
      const own = open(port, name);
      await own.checked(() => own.cache.clear());
      await own.cache.disconnect();
    },
  }[name];
  await sessions.cache.set(name, name);
  return {
    name,
    edit(version) {
      stored = version;
      return checked<unknown>(publish);
    },
    async view() {
      const cached = await checked(() => cache.mget<ReturnType<typeof render>>(PARTS));
      const parts = PARTS.map((key, i) => ({ key, value: cached[i] ?? render() }));
      const missing = parts.filter((_, i) => cached[i] === undefined);
      if (missing.length > 0) await checked(() => cache.mset(missing));
      return {
        user: await sessions.checked(() => sessions.cache.get<string>(name)),
        versions: parts.map(({ value }) => value.version),
        rendering: parts.map(({ value }) => value.id).join(),
      };
    },
  };
}

it('cache-manager works through rolling restarts', LONG, () =>
  checkDeploy((port) =>
    Promise.all((['mset', 'mdel', 'deleteMany', 'clear'] as const).map((name) => logIn(port, name))),
  ),
);
