/** Flows of libraries as they are: BullMQ, Socket.IO, express-session, the cache library and the embedded client. */
import { once } from 'node:events';
import { promisify } from 'node:util';
import { createAdapter } from '@socket.io/redis-adapter';
import { Worker as JobWorker, Queue } from 'bullmq';
import { RedisStore } from 'connect-redis';
import type { SessionData } from 'express-session';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { createServer } from 'ringshard';
import { createCache } from 'ringshard/cache';
import { Server } from 'socket.io';
import { expectSame, type Family, type Flow, type Input, type Step, type Worker } from './flow.js';

const library = (name: string, prepare: Flow['prepare']): Flow => ({ way: 'library', name, prepare });

async function ioredis({ target, opened }: Worker): Promise<Redis> {
  const client = opened.adopt(new Redis(target.port, '127.0.0.1'), (one) => one.disconnect());
  await once(client, 'ready');
  return client;
}

async function bullmq({ target, own, opened }: Worker, value: string): Promise<Step> {
  const connection = { host: '127.0.0.1', port: target.port };
  const queue = opened.adopt(new Queue(own, { connection }), (one) => one.close());
  const worker = opened.adopt(new JobWorker(own, async ({ data }) => data.value.length, { connection }), (one) =>
    one.close(),
  );
  return async () => {
    const [[, length]] = await Promise.all([
      once(worker, 'completed'),
      queue.add('job', { value }, { removeOnComplete: 20 }),
    ]);
    expectSame(length, value.length);
  };
}

/** An event goes from one of Socket.IO's servers to another. */
async function socketIo(worker: Worker, value: string): Promise<Step> {
  const open = async (): Promise<Server> => {
    const [publisher, subscriber] = [await ioredis(worker), await ioredis(worker)];
    const server = new Server({ adapter: createAdapter(publisher, subscriber, { key: worker.own }) });
    // Its reply follows those of the adapter's subscriptions.
    await subscriber.ping();
    return server;
  };
  const [sender, receiver] = [await open(), await open()];
  return async () => {
    const received = new Promise((resolve) => receiver.once('news', resolve));
    sender.serverSideEmit('news', value);
    expectSame(await received, value);
  };
}

/** What express-session asks of its store for a request that changes nothing, and for one that does. */
async function session({ target, own, opened }: Worker, value: string): Promise<Step> {
  const client = await createClient({ socket: { host: '127.0.0.1', port: target.port } }).connect();
  opened.defer(() => client.destroy());
  const store = new RedisStore({ client });
  const data = { cookie: { originalMaxAge: 60_000 }, value } as SessionData;
  const get = promisify(store.get.bind(store));
  return async () => {
    await store.set(own, data);
    expectSame(((await get(own)) as typeof data & { value: string }).value, value);
    await store.touch(own, data);
  };
}

function cached(name: string, value: string, isHit: boolean): Flow {
  const prepare: Flow['prepare'] = async (worker) => {
    const cache = createCache(await ioredis(worker), { local: false, timeout: '1m' });
    const options = { ttl: '1m', tags: [worker.own] };
    return async () => {
      expectSame(await cache.cached(worker.own, options, async () => value), value);
      if (!isHit) await cache.invalidate(worker.own);
    };
  };
  const asRedis: Flow['prepare'] = async (worker) => {
    const client = await ioredis(worker);
    return async () => {
      if ((await client.get(worker.own)) === null) await client.set(worker.own, JSON.stringify(value), 'EX', 60);
      if (!isHit) await client.del(worker.own);
    };
  };
  return { ...library(name, prepare), asRedis };
}

/** The workers share a server in this process. The peers are called through ioredis. */
function embedded(name: string, first: (own: string) => string[], repeated = first): Flow {
  const begin = async (own: string, call: (words: string[]) => Promise<unknown>): Promise<Step> => {
    const words = repeated(own);
    await call(first(own));
    return () => call(words);
  };
  let server: ReturnType<typeof createServer> | undefined;
  const prepare: Flow['prepare'] = async ({ own, opened }) => {
    server ??= opened.adopt(createServer({ port: 0 }), async (one) => {
      server = undefined;
      await (await one).close();
    });
    const client = (await server).client();
    return begin(own, ([command, ...args]) => client.call(command as string, ...args));
  };
  const asRedis: Flow['prepare'] = async (worker) => {
    const client = await ioredis(worker);
    return begin(worker.own, ([command, ...args]) => client.call(command as string, args));
  };
  return { way: 'embedded', name, prepare, asRedis };
}

function ofValue({ value }: Input): Flow[] {
  const set = (own: string): string[] => ['SET', own, value];
  return [
    library('a job of BullMQ', (worker) => bullmq(worker, value)),
    library('an event of Socket.IO', (worker) => socketIo(worker, value)),
    library('express-session', (worker) => session(worker, value)),
    cached('a hit of cached()', value, true),
    cached('a miss of cached(), and an invalidation', value, false),
    embedded('GET', set, (own) => ['GET', own]),
    embedded('SET', set),
  ];
}

function ofCount({ value, names }: Input): Flow[] {
  const hash = (own: string): string[] => ['HSET', own, ...names.flatMap((name) => [name, value])];
  return [embedded('HSET', hash), embedded('HGETALL', hash, (own) => ['HGETALL', own])];
}

export const LIBRARY_FLOWS: Family = { ofValue, ofCount };
