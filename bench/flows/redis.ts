/** Flows in Redis's protocol, with and without TLS. */
import { once } from 'node:events';
import { connect as connectTls } from 'node:tls';
import { RespClient, type Words } from '../support/resp-client.js';
import {
  type Ask,
  askerOf,
  connect,
  expectSame,
  type Family,
  type Flow,
  type Input,
  repeating,
  type Worker,
} from './flow.js';

const UNLOCK = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";
const SUM = "local n = 0 for _, value in ipairs(redis.call('HVALS', KEYS[1])) do n = n + #value end return n";
const GREETING: Words[] = [['CLIENT', 'SETINFO', 'LIB-NAME', 'x'], ['CLIENT', 'SETINFO', 'LIB-VER', 1], ['INFO']];

const redis = (name: string, prepare: Flow['prepare']): Flow => ({ way: 'redis', name, prepare });

/** A flow with two connections. */
const pair = (
  name: string,
  step: (a: Ask, b: Ask, own: string) => Promise<unknown>,
  first?: (own: string) => Words,
): Flow =>
  redis(name, async (worker) => {
    const [a, b] = [await connect(worker), await connect(worker)];
    if (first !== undefined) await a(first(worker.own));
    return () => step(a, b, worker.own);
  });

async function openTls({ target: { ports, authority } }: Worker): Promise<RespClient> {
  const socket = connectTls({ port: ports.tls, host: '127.0.0.1', servername: 'localhost', ca: authority });
  await once(socket.setNoDelay(), 'secureConnect');
  return new RespClient(socket);
}

/** Each step has a connection of its own, as in PHP. */
const brief =
  (open: (worker: Worker) => Promise<RespClient>, ...writes: Words[][]): Flow['prepare'] =>
  async (worker) =>
  async () => {
    const client = await open(worker);
    for (const commands of writes) await askerOf(client)(...commands);
    client.close();
  };

const openPlain = ({ target }: Worker): Promise<RespClient> => RespClient.connect(target.port);

/** The push follows a PING, so that the pop mostly waits for it. */
const pushLater = (ask: Ask, push: Words) => ask(['PING']).then(() => ask(push));

const UNSIZED: readonly Flow[] = [
  redis('connect, GET', brief(openPlain, [['GET', 'none']])),
  redis('connect as ioredis', brief(openPlain, GREETING, [['GET', 'none']])),
  { way: 'tls', name: 'connect, GET', prepare: brief(openTls, [['GET', 'none']]) },
  redis(
    'INFO',
    repeating(() => [['INFO']]),
  ),
  redis(
    'a monitor polls',
    repeating(() => [
      ['CLIENT', 'LIST'],
      ['CONFIG', 'GET', 'maxmemory'],
      ['SLOWLOG', 'LEN'],
      ['INFO', 'all'],
    ]),
  ),
  redis(
    'SELECT, GET',
    repeating((own) => [
      ['SELECT', 1],
      ['GET', own],
      ['SELECT', 0],
    ]),
  ),
  redis(
    'a counter with a TTL in MULTI',
    repeating((own) => [['MULTI'], ['INCR', own], ['EXPIRE', own, 60], ['EXEC']]),
  ),
  pair('a sliding window', (a, _, own) => {
    const now = Date.now();
    return a(
      ['MULTI'],
      ['ZREMRANGEBYSCORE', own, 0, now - 50],
      ['ZADD', own, now, performance.now()],
      ['ZCARD', own],
      ['EXPIRE', own, 60],
      ['EXEC'],
    );
  }),
  pair('lock and unlock', async (a, _, own) => {
    await a(['SET', own, 'me', 'NX', 'PX', 9000]);
    expectSame(await a(['EVAL', UNLOCK, 1, own, 'me']), 1);
  }),
  pair('SUBSCRIBE, UNSUBSCRIBE', async (a, _, own) => {
    await a(['SUBSCRIBE', own]);
    await a(['UNSUBSCRIBE', own]);
  }),
];

function ofValue({ value }: Input): Flow[] {
  const stored = (own: string): Words => ['SET', own, value];
  const secure =
    (command: (own: string) => Words): Flow['prepare'] =>
    async (worker) => {
      const ask = askerOf(worker.opened.adopt(await openTls(worker), (client) => client.close()));
      await ask(stored(worker.own));
      return () => ask(command(worker.own));
    };
  return [
    pair('GET', async (a, _, own) => expectSame(await a(['GET', own]), value), stored),
    redis(
      'SET with a TTL',
      repeating((own) => [['SET', own, value, 'EX', 60]]),
    ),
    { way: 'tls', name: 'GET', prepare: secure((own) => ['GET', own]) },
    { way: 'tls', name: 'SET', prepare: secure(stored) },
    pair('WATCH, GET, MULTI', async (a, _, own) => {
      await a(['WATCH', own]);
      await a(['GET', own]);
      expectSame(String(await a(['MULTI'], stored(own), ['EXEC'])), 'OK');
    }),
    redis(
      "a script's SET",
      repeating((own) => [['EVAL', "return redis.call('SET', KEYS[1], ARGV[1])", 1, own, value]]),
    ),
    pair('LPUSH to BRPOP', (a, b, own) => Promise.all([b(['BRPOP', own, 5]), pushLater(a, ['LPUSH', own, value])])),
    pair('BLMOVE, LREM', async (a, _, own) => {
      await a(['LPUSH', `{${own}}`, value]);
      await a(['BLMOVE', `{${own}}`, `{${own}}:busy`, 'RIGHT', 'LEFT', 5]);
      expectSame(await a(['LREM', `{${own}}:busy`, 1, value]), 1);
    }),
    pair(
      'a consumer group',
      async (a, b, own) => {
        const read = b(['XREADGROUP', 'GROUP', 'g', 'c', 'BLOCK', 5000, 'COUNT', 1, 'STREAMS', own, '>']);
        const [, id] = await Promise.all([read, pushLater(a, ['XADD', own, 'MAXLEN', '~', 50, '*', 'data', value])]);
        expectSame(await b(['XACK', own, 'g', String(id)]), 1);
      },
      (own) => ['XGROUP', 'CREATE', own, 'g', '$', 'MKSTREAM'],
    ),
    redis('PUBLISH to a subscriber', async (worker) => {
      const [ask, subscriber] = [await connect(worker), await connect(worker)];
      await subscriber(['SUBSCRIBE', worker.own]);
      return () => ask(['PUBLISH', worker.own, value]);
    }),
    pair(
      'RENAME',
      async (a, _, own) => {
        await a(['RENAME', own, `${own}:new`]);
        await a(['RENAME', `${own}:new`, own]);
      },
      stored,
    ),
  ];
}

function ofCount({ value, names }: Input): Flow[] {
  const keys = (own: string): string[] => names.map((name) => `${own}:${name}`);
  const strings = (own: string): Words[] => [['MSET', ...keys(own).flatMap((key) => [key, value])]];
  const hash = (own: string): Words[] => [['HSET', own, ...names.flatMap((name) => [name, value])]];
  const sets = (own: string): Words[] => [own, `${own}:2`].map((key, i) => ['SADD', key, ...names.slice(i)]);
  const ranks = (own: string): Words[] => [['ZADD', own, ...names.flatMap((name, i) => [i / 8, name])]];
  return [
    redis(
      'MGET',
      repeating((own) => [['MGET', ...keys(own)]], strings),
    ),
    redis('MSET', repeating(strings)),
    redis(
      'MSET, DEL',
      repeating((own) => [...strings(own), ['DEL', ...keys(own)]]),
    ),
    redis(
      'SETs in MULTI',
      repeating((own) => [['MULTI'], ...keys(own).map((key) => ['SET', key, value, 'EX', 60]), ['EXEC']]),
    ),
    redis('HSET', repeating(hash)),
    redis(
      'HGETALL',
      repeating((own) => [['HGETALL', own]], hash),
    ),
    redis(
      "a script's HVALS",
      repeating((own) => [['EVAL', SUM, 1, own]], hash),
    ),
    redis(
      'ZRANGE WITHSCORES',
      repeating((own) => [['ZRANGE', own, 0, -1, 'WITHSCORES']], ranks),
    ),
    redis(
      'SINTER',
      repeating((own) => [['SINTER', own, `${own}:2`]], sets),
    ),
    redis(
      'SUNIONSTORE',
      repeating((own) => [['SUNIONSTORE', `${own}:3`, own, `${own}:2`]], sets),
    ),
    redis(
      'KEYS',
      repeating((own) => [['KEYS', `${own}:*`]], strings),
    ),
    redis(
      'a page of SCAN',
      repeating((own) => [['SCAN', 0, 'MATCH', `${own}:*`, 'COUNT', 100]], strings),
    ),
    redis('DUMP, RESTORE of a list', async (worker) => {
      const { target, own, opened } = worker;
      const client = opened.adopt(await RespClient.connect(target.port), (one) => one.close());
      await client.send('RPUSH', own, ...names);
      return async () =>
        expectSame(await client.send('RESTORE', `${own}:2`, 0, await client.bytes('DUMP', own), 'REPLACE'), 'OK');
    }),
  ];
}

export const REDIS_FLOWS: Family = { unsized: UNSIZED, ofValue, ofCount };
