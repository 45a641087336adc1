/** Redis clients behave the same over TLS as over plain TCP. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { Redis as Redis6 } from 'ioredis';
import { Redis as Redis5 } from 'ioredis5';
import { createClient } from 'redis';
import { describe, expect, it } from 'vitest';
import { Random } from '../../support/random.js';
import { plain, RawClient, request } from '../../support/raw-client.js';
import { hasRedisCli, useTls } from '../../support/tls.js';
import { waitFor } from '../../support/wait.js';
import { expectWholePipeline } from '../../support/whole-pipeline.js';

const { world, start, open } = useTls();

describe('Redis over TLS', () => {
  it('has its own URL, and opens a plain port only on request', async () => {
    const only = await start({ port: 0 });
    expect(only.url).toBe(`rediss://127.0.0.1:${only.port}`);
    expect(only.tlsUrl).toBe(only.url);
    const without = await start({ port: 0, tlsPort: 0 });
    expect(without.url).toBe(`redis://127.0.0.1:${without.port}`);
    expect(without.tlsUrl).toBeUndefined();
    const both = await start({ port: 'any' });
    expect([both.url, both.tlsUrl]).toEqual([`redis://127.0.0.1:${both.port}`, expect.stringMatching(/^rediss:/)]);
  });

  it.each([
    ['ioredis 6', Redis6],
    ['ioredis 5', Redis5 as unknown as typeof Redis6],
  ])('serves %s', async (_, Redis) => {
    const server = await start();
    const redis = new Redis(server.url, { tls: { ca: world().authority.cert } });
    try {
      const replies = await Promise.all(Array.from({ length: 500 }, (_, i) => redis.set(`key${i}`, `value${i}`)));
      expect(new Set(replies)).toEqual(new Set(['OK']));
      expect(await redis.mget('key0', 'key499', 'none')).toEqual(['value0', 'value499', null]);
    } finally {
      redis.disconnect();
    }
  });

  it.each([2, 3] as const)('serves node-redis with RESP%i', async (RESP) => {
    const server = await start();
    const client = createClient({ RESP, url: server.url, socket: { tls: true, ca: world().authority.cert } as never });
    await client.connect();
    try {
      await client.set('a', '1');
      expect(await client.incr('a')).toBe(2);
    } finally {
      client.destroy();
    }
  });

  it.runIf(hasRedisCli)('serves redis-cli, with a client certificate', async () => {
    const { client, path } = world();
    const server = await start({ tlsAuthClients: 'yes' });
    writeFileSync(path('client.crt'), client.cert);
    writeFileSync(path('client.key'), client.key);
    const who = ['--cert', path('client.crt'), '--key', path('client.key'), '--cacert', path('ca.crt')];
    const { stdout } = await promisify(execFile)('redis-cli', ['--tls', ...who, '-p', String(server.port), 'ping']);
    expect(stdout).toBe('PONG\n');
  });

  it('answers a pipeline in order, however it is chunked', async () => {
    const server = await start({ shards: 2 });
    const client = await open(server.port);
    const random = new Random(7);
    const count = 2000;
    const values = Array.from({ length: count }, (_, i) => `${i}:${'x'.repeat(random.below(300))}`);
    const all = Buffer.concat(
      values.flatMap((value, i) => [request('SET', `k${i % 50}`, value), request('GET', `k${i % 50}`)]),
    );
    for (let at = 0; at < all.length;) {
      const size = 1 + random.below(5000);
      client.send(all.subarray(at, at + size));
      at += size;
      if (random.below(20) === 0) await new Promise(setImmediate);
    }
    const replies = (await client.replies(2 * count)).map(plain);
    expect(replies).toEqual(values.flatMap((value) => ['OK', value]));
  });

  it('carries long values both ways', async () => {
    const server = await start();
    const client = await open(server.port);
    const value = Buffer.alloc(9_000_001, 'abcdefg');
    expect(await client.call('SET', 'long', value)).toBe('OK');
    client.send(request('GET', 'long'));
    expect(value.equals((await client.reply()) as Buffer)).toBe(true);
  });

  it('applies backpressure to a client that does not read', async () => {
    const server = await start();
    const [slow, other] = [await open(server.port), await open(server.port)];
    await other.call('SET', 'value', Buffer.alloc(10_000, 'v'));
    slow.socket.pause();
    const count = 8000;
    // 80 MB of replies. Only the replies to 128 KiB of requests may be in flight.
    slow.send(Buffer.concat(Array.from({ length: count }, () => request('GET', 'value'))));
    for (let i = 0; i < 100; i++) expect(await other.call('SET', `other${i}`, i)).toBe('OK');
    const list = String(await other.call('CLIENT', 'LIST'));
    for (const [, bytes] of list.matchAll(/ omem=(\d+)/g)) expect(Number(bytes)).toBeLessThan(60 * 1024 ** 2);
    slow.socket.resume();
    const replies = await slow.replies(count);
    expect(replies.every((reply) => Buffer.isBuffer(reply) && reply.length === 10_000)).toBe(true);
  });

  it('closes only the client that exceeds the output limit', async () => {
    const limits = { clientOutputPause: '64mb', clientOutputBufferLimit: 'normal 8mb 4mb 60' };
    const server = await start(limits);
    const [slow, other] = [await open(server.port), await open(server.port)];
    await other.call('SET', 'value', Buffer.alloc(10_000, 'v'));
    slow.socket.pause();
    slow.send(Buffer.concat(Array.from({ length: 5000 }, () => request('GET', 'value'))));
    await waitFor(async () =>
      /client_output_buffer_limit_disconnections:1\r/.test(String(await other.call('INFO', 'stats'))),
    );
    expect(await other.call('PING')).toBe('PONG');
  });

  it('delivers messages', async () => {
    const server = await start();
    const [subscriber, publisher] = [await open(server.port), await open(server.port)];
    await subscriber.call('SUBSCRIBE', 'news');
    const count = 300;
    publisher.send(Buffer.concat(Array.from({ length: count }, (_, i) => request('PUBLISH', 'news', i))));
    expect((await publisher.replies(count)).every((reply) => reply === 1)).toBe(true);
    const messages = (await subscriber.replies(count)).map(plain);
    expect(messages).toEqual(Array.from({ length: count }, (_, i) => ['message', 'news', String(i)]));
  });

  it('closes a client on CLIENT KILL and QUIT', async () => {
    const server = await start();
    const [victim, killer] = [await open(server.port), await open(server.port)];
    expect(await killer.call('CLIENT', 'KILL', 'ID', Number(await victim.call('CLIENT', 'ID')))).toBe(1);
    expect(await victim.closed()).toEqual([]);
    killer.send(request('QUIT'));
    expect(await killer.closed()).toEqual(['OK']);
  });

  it('closes a client that is idle for too long', async () => {
    const server = await start({ timeout: 1 });
    const client = await open(server.port);
    server.clock.advance('5s');
    expect(await client.closed()).toEqual([]);
  });

  it('takes a long pipeline from a client that reads only afterwards', async () => {
    const server = await start();
    await expectWholePipeline(await open(server.port));
  });

  it('answers requests received before a half-close', async () => {
    const server = await start();
    const client = await open(server.port);
    const count = 500;
    client.socket.end(Buffer.concat(Array.from({ length: count }, (_, i) => request('SET', `k${i}`, 'v'))));
    expect(await client.closed()).toHaveLength(count);
  });

  it('answers received requests at shutdown', async () => {
    const server = await start();
    const client = await open(server.port);
    client.send(Buffer.concat(Array.from({ length: 3000 }, (_, i) => request('SET', `k${i}`, 'v'))));
    await client.replies(1);
    await server.close();
    expect(new Set(await client.closed())).toEqual(new Set(['OK']));
    expect(client.isAmidReply).toBe(false);
  });

  it('shows its port in INFO, and its traffic', async () => {
    const server = await start();
    const client = await open(server.port);
    const info = String(await client.call('INFO', 'server'));
    expect(info).toContain(`tcp_port:${server.port}\r`);
    expect(info).toContain(`listener0:name=tls,bind=127.0.0.1,port=${server.port}\r`);
    expect(await client.call('INFO', 'ringshard')).toMatch(/tls_handshakes:1\r/);
    expect(await client.call('CLIENT', 'LIST')).toMatch(/ addr=127\.0\.0\.1:\d+ laddr=127\.0\.0\.1:\d+ fd=\d+ /);
    expect(Number(/total_net_input_bytes:(\d+)/.exec(String(await client.call('INFO', 'stats')))?.[1])).toBeGreaterThan(
      20,
    );
  });

  it('listens with and without TLS side by side', async () => {
    const first = await start({ port: 0, tlsPort: 0 });
    const { port } = first;
    await first.close();
    const server = await start({ port });
    expect(server.url).toBe(`redis://127.0.0.1:${port}`);
    const client = await RawClient.open(port);
    await client.call('SET', 'a', 'plain');
    const secure = await open(Number(new URL(server.tlsUrl as string).port));
    expect(await secure.call('GET', 'a')).toBe('plain');
    client.close();
  });
});
