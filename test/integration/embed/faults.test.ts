/** An embedded server's faults, in every mode and for every kind of client. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { connect, createServer as createListener } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import 'ringshard/register';
import { Redis as Upstash } from '@upstash/redis';
import { Redis } from 'ioredis';
import {
  type Client,
  type CreateServerOptions,
  createServer,
  dropInServer,
  type EmbeddedServer,
  type Faults,
} from 'ringshard';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';

const root = mkdtempSync(join(tmpdir(), 'ringshard-faults-'));
afterAll(() => rmSync(root, { recursive: true }));
const start = (options: CreateServerOptions = {}) => createServer({ dir: mkdtempSync(join(root, 'd')), ...options });
const eventually = <T>(read: () => T) => expect.poll(read, { interval: 5, timeout: 10_000 });

const REDIRECTED = 'redis://faults.invalid:6379';
const MODES = {
  'a redirected client': () => dropInServer(REDIRECTED),
  'one shard': () => start(),
  'three shards': () => start({ shards: 3, dispatch: 'ring' }),
  'a log': () => start({ appendonly: true }),
  'a synced log and two shards': () => start({ appendonly: true, appendfsync: 'always', shards: 2 }),
};

const CROSS = "CROSSSLOT Keys in request don't hash to the same slot";
const ABORTED = 'EXECABORT Transaction discarded because of previous errors.';
const IN_SCRIPT = 'ERR Script attempted to access keys that do not hash to the same slot';
const SET_B = "return redis.call('set','b',1)";
/** Requests, and the replies of a Redis 8.8 cluster with one node. */
// biome-ignore format: a table
const IN_CLUSTER: readonly [string | string[], unknown][] = [
  ['mset a 1 b 2', CROSS], ['exists a', 0], ['mset {a}1 1 {a}2 2', 'OK'], ['mget {a}1 {a}2', ['1', '2']],
  ['del a b', CROSS], ['rename a b', CROSS], ['blpop a b 0', CROSS], ['zunionstore a 1 b', CROSS],
  ['xread streams a b 0 0', CROSS], ['sort a store b', CROSS], ['ssubscribe a b', CROSS],
  ['sort a by w*', 'ERR BY option of SORT denied in Cluster mode when keys formed by the pattern may be in different slots.'],
  ['multi', 'OK'], ['set a 1', 'QUEUED'], ['set b 1', 'QUEUED'], ['exec', CROSS], ['exec', 'ERR EXEC without MULTI'],
  ['multi', 'OK'], ['set a 1', 'QUEUED'], ['mget a b', CROSS], ['set b 1', 'QUEUED'], ['exec', ABORTED],
  ['multi', 'OK'], ['spublish a 1', 'QUEUED'], ['get b', 'QUEUED'], ['exec', CROSS], ['exists a', 0],
  ['watch a b', CROSS], ['watch a', 'OK'], ['watch b', 'OK'], ['multi', 'OK'], ['set c 1', 'QUEUED'], ['exec', ['OK']],
  ['eval return 2 a b', CROSS],
  [['eval', SET_B, '1', 'a'], 'OK'],
  [['eval', `#!lua\nredis.call('set','a',1) ${SET_B}`, '0'], IN_SCRIPT],
  [['eval', `#!lua\n${SET_B}`, '1', 'a'], IN_SCRIPT],
  [['eval', `#!lua flags=allow-cross-slot-keys\n${SET_B}`, '1', 'a'], 'OK'],
  [['eval', "redis.call('mget','a','b')", '0'], "ERR Command 'mget' in script attempted to access keys that don't hash to the same slot"],
  [['function', 'load', `#!lua name=l\nredis.register_function('f', function() ${SET_B} end)`], 'l'],
  ['fcall f 1 b', 'OK'], ['fcall f 1 a', IN_SCRIPT],
  ['ping', 'PONG'], ['echo x', 'x'], ['dbsize', 5], ['keys c', ['c']], ['object encoding c', 'int'], ['flushall', 'OK'],
];

describe.each(Object.entries(MODES))('with %s', (_, open) => {
  let server: EmbeddedServer;
  let faults: Faults;
  let own: Client;
  let redis: Redis;
  const connectClient = () =>
    new Redis(server.url || REDIRECTED, { retryStrategy: () => 5, maxRetriesPerRequest: null }).on('error', () => {});

  beforeAll(async () => {
    server = await open();
    ({ faults } = server);
    own = server.client();
  });
  beforeEach(async () => {
    redis = connectClient();
    await redis.ping();
  });
  afterEach(async () => {
    vi.useRealTimers();
    redis.disconnect();
    await server.reset();
  });
  afterAll(() => server.close());

  it('goes down, and comes back with its data', async () => {
    await redis.set('a', 1);
    const events: string[] = [];
    for (const name of ['end', 'close']) redis.stream.on(name, () => events.push(name));
    const failed = once(redis, 'error');
    await faults.down();
    expect(await failed).toMatchObject([{ code: 'ECONNREFUSED', syscall: 'connect' }]);
    expect(events).toEqual(['end', 'close']);
    await own.call('INCR', 'a');
    await server.restore(await server.snapshot());
    await Promise.all([faults.up(), faults.down(), faults.down(), faults.up(), faults.up()]);
    expect(await redis.get('a')).toBe('2');
  });

  it('loses the reply to a write, which the client then repeats', async () => {
    faults.delay('1h');
    const reply = redis.incr('a');
    await eventually(() => own.get('a')).toBe('1');
    faults.dropConnections();
    faults.delay(0);
    expect(await reply).toBe(2);
  });

  it('runs commands at once, and holds their replies in order', async () => {
    const long = 'x'.repeat(1_000_000);
    await redis.set('long', long);
    faults.delay('1h');
    const answered = vi.fn();
    const replies = [redis.incr('a').finally(answered), redis.get('long'), redis.incr('a')];
    await eventually(() => own.get('a')).toBe('2');
    faults.delay(1);
    replies.push(redis.incr('a'));
    await eventually(() => own.get('a')).toBe('3');
    expect(answered).not.toHaveBeenCalled();
    faults.delay(0);
    expect(await Promise.all(replies)).toEqual([1, long, 2, 3]);
  });

  it('delays in real time under fake timers, up to the last reply', async () => {
    const began = performance.now();
    vi.useFakeTimers();
    faults.delay(30);
    expect(await redis.quit()).toBe('OK');
    vi.useRealTimers();
    expect(performance.now() - began).toBeGreaterThanOrEqual(30);
  });

  it("fails the next command without running it, and spares a client's handshake", async () => {
    faults.failNext();
    await own.set('a', '1');
    redis.disconnect();
    redis = connectClient();
    await expect(redis.incr('a')).rejects.toThrow('ERR simulated failure');
    expect(await redis.incr('a')).toBe(2);
  });

  it('fails a named command several times', async () => {
    faults.failNext('OOM voll ü', { command: 'INCR', times: 2 });
    faults.failNext('ERR no', { command: 'script load' });
    const replies = await redis
      .pipeline()
      .script('FLUSH')
      .incr('a')
      .get('a')
      .incr('a')
      .incr('a')
      .script('LOAD', '')
      .exec();
    expect(replies?.map(([error, reply]) => error?.message ?? reply)).toEqual([
      'OK',
      'OOM voll ü',
      null,
      'OOM voll ü',
      1,
      'ERR no',
    ]);
  });

  it('fails commands that have a fast path', async () => {
    for (const [send, error] of [
      [() => redis.multi().incr('a').incr('a').exec(), ABORTED],
      [() => redis.eval("return redis.call('incr','a')", 0), 'simulated'],
      [() => redis.publish('news', 'x'), 'simulated'],
    ] as const) {
      await send();
      faults.failNext();
      await expect(send()).rejects.toThrow(error);
    }
    expect(await redis.get('a')).toBe('3');
  });

  it('refuses what Redis Cluster refuses', async () => {
    faults.crossSlot();
    for (const [request, expected] of IN_CLUSTER) {
      const [name = '', ...args] = typeof request === 'string' ? request.split(' ') : request;
      const reply = await redis.call(name, ...args).catch((error) => error.message.replace(/ script: .*/, ''));
      expect(reply, String(request)).toEqual(expected);
    }
    expect(await own.call('MSET', 'a', 1, 'b', 2)).toBe('OK');
    faults.crossSlot(false);
    expect(await redis.fcall('f', 1, 'a')).toBe('OK');
  });

  it('keeps waits and ACL rules during a fault and after it', async () => {
    await own.call('ACL', 'SETUSER', 'ada', 'on', 'nopass', '+@all', '~a', '~b');
    faults.crossSlot();
    await redis.auth('ada', 'x');
    const other = connectClient();
    onTestFinished(() => other.disconnect());
    const popped = redis.blpop('a', 0);
    await eventually(() => own.call('INFO', 'clients')).toContain('blocked_clients:1');
    await other.rpush('a', 'x');
    expect(await popped).toEqual(['a', 'x']);
    await expect(redis.mget('a', 'b')).rejects.toThrow(CROSS);
    await expect(redis.get('c')).rejects.toThrow('NOPERM');
    await faults.clear();
    await expect(redis.get('c')).rejects.toThrow('NOPERM');
  });

  it('ends all faults with a reset', async () => {
    faults.delay('1h');
    faults.failNext('ERR no', { times: Number.POSITIVE_INFINITY });
    faults.crossSlot();
    await faults.down();
    await server.reset();
    expect(await redis.mget('a', 'b')).toEqual([null, null]);
  });
});

it.each(['ioredis5', 'redis', 'redis5', 'redis4', 'bee-queue/node_modules/redis'])(
  '%s reconnects when it is redirected',
  async (name) => {
    const url = 'redis://clients.invalid:6379/1';
    const { faults } = await dropInServer(url);
    const library = createRequire(import.meta.url)(name);
    const codes: unknown[] = [];
    const note = (error?: { code?: string }) => codes.push(error?.code) && 5;
    const hasCallbacks = name.startsWith('bee');
    const retries = hasCallbacks
      ? { retry_strategy: ({ error }: { error?: object }) => note(error) }
      : { socket: { reconnectStrategy: () => 5 } };
    const client = name.startsWith('ioredis') ? new library(url) : library.createClient({ url, ...retries });
    onTestFinished(() => (hasCallbacks ? client.end(true) : client.disconnect()));
    let readies = 0;
    client.on('error', note).on('ready', () => readies++);
    if (name.startsWith('redis')) await client.connect();
    const incr = () => (hasCallbacks ? promisify(client.incr) : client.incr).call(client, name);
    expect(await incr()).toBe(1);
    faults.failNext();
    faults.dropConnections();
    await eventually(() => readies).toBe(2);
    await faults.down();
    await eventually(() => codes).toContain('ECONNREFUSED');
    await faults.up();
    await eventually(() => readies).toBe(3);
    await expect(incr()).rejects.toThrow('simulated');
    expect(await incr()).toBe(2);
  },
);

it("applies to Upstash's client", async () => {
  const server = await start({ upstashPort: 'any' });
  onTestFinished(() => server.close());
  const [{ faults }, own] = [server, server.client()];
  const redis = new Upstash({ url: server.upstashUrl as string, token: server.upstashToken, retry: false });
  await faults.down();
  await expect(redis.get('a')).rejects.toMatchObject({ cause: { code: 'ECONNREFUSED' } });
  await faults.up();
  faults.failNext();
  await expect(redis.incr('a')).rejects.toThrow('simulated');
  faults.crossSlot();
  await expect(redis.multi().incr('a').incr('b').exec()).rejects.toThrow(CROSS);
  faults.delay('1h');
  const lost = redis
    .multi()
    .incr('a')
    .exec()
    .catch((error) => error.message);
  await eventually(() => own.get('a')).toBe('1');
  await faults.down();
  expect(await lost).toBe('fetch failed');
  await faults.clear();
  expect(await redis.mget('a', 'b')).toEqual([1, null]);
});

it('stays down while its port is taken, and then opens its Unix socket as before', async () => {
  const unixsocket = join(root, 'socket');
  const server = await start({ port: 'any', unixsocket, unixsocketperm: '600' });
  onTestFinished(() => server.close());
  await server.faults.down();
  const other = createListener().listen(server.port, '127.0.0.1');
  await once(other, 'listening');
  await expect(server.faults.up()).rejects.toThrow('EADDRINUSE');
  other.close();
  await server.faults.up();
  expect(statSync(unixsocket).mode & 0o777).toBe(0o600);
  expect(String(await once(connect(unixsocket).end('PING\r\n'), 'data'))).toBe('+PONG\r\n');
});

it('sends the delayed replies when it closes', async () => {
  const server = await start();
  const own = server.client();
  server.faults.delay('1h');
  const reply = once(connect(server.port, '127.0.0.1').end('INCR a\r\n'), 'data');
  await eventually(() => own.get('a')).toBe('1');
  await server.close();
  expect(String(await reply)).toBe(':1\r\n');
});

it('refuses bad arguments, and stays closed', async () => {
  const server = await start();
  const { faults, port } = server;
  expect(() => faults.delay(-1)).toThrow(RangeError);
  expect(() => faults.failNext('ERR a\r\n+OK')).toThrow(TypeError);
  expect(() => faults.failNext('ERR a', { command: 'sett' })).toThrow("no command 'sett'");
  for (const times of [0, 1.5, Number.NaN]) expect(() => faults.failNext('ERR a', { times })).toThrow(RangeError);
  await faults.down();
  await Promise.all([faults.up(), server.close()]);
  await expect(faults.up()).rejects.toThrow('the server is closed');
  await expect(once(connect(port, '127.0.0.1'), 'connect')).rejects.toThrow('ECONNREFUSED');
});

it('lets a redirected client send its queue before a reset, although its pause is on a fake timer', async () => {
  const server = await dropInServer('queued.invalid');
  const redis = new Redis('queued.invalid').on('error', () => {});
  onTestFinished(() => {
    vi.useRealTimers();
    redis.disconnect();
  });
  await redis.ping();
  vi.useFakeTimers();
  await Promise.all([once(redis, 'reconnecting'), server.faults.down()]);
  const queued = redis.incr('n');
  await server.reset();
  expect([await queued, await redis.get('n')]).toEqual([1, null]);
});
