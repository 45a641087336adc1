import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { folderOf } from '../support/load/folders.js';
import { startMemcached } from '../support/memcached-server.js';
import { plain, request } from '../support/raw-client.js';
import type { ServerProcess } from '../support/server-process.js';
import { useServers } from '../support/servers.js';
import { waitFor } from '../support/wait.js';
import { expectWholePipeline } from '../support/whole-pipeline.js';

const servers = useServers();
const MIB = 1024 ** 2;

/** The server's RSS; 0 where /proc is unavailable. */
function residentBytes({ pid }: ServerProcess): number {
  try {
    return Number(/VmRSS:\s+(\d+) kB/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0) * 1024;
  } catch {
    return 0;
  }
}

describe('backpressure', () => {
  it.each(['direct', 'ring'])(
    'pauses a client that does not read, with bounded memory (dispatch %s)',
    async (dispatch) => {
      const server = await servers.start({ shards: 2, dispatch });
      const slow = await servers.open(server);
      const other = await servers.open(server);
      await other.call('SET', 'value', Buffer.alloc(10_000, 'v'));
      const before = residentBytes(server);
      slow.socket.pause();
      const count = 30_000;
      // 300 MB of replies. RSS grows only by a fixed amount, as rings and write buffers are first touched.
      slow.send(Buffer.concat(Array.from({ length: count }, () => request('GET', 'value'))));
      for (let i = 0; i < 100; i++) expect(await other.call('SET', `other${i}`, i)).toBe('OK');
      expect(residentBytes(server) - before).toBeLessThan(150 * MIB);
      expect(slow.isClosed).toBe(false);
      slow.socket.resume();
      const replies = await slow.replies(count);
      expect(replies.every((reply) => Buffer.isBuffer(reply) && reply.length === 10_000)).toBe(true);
      expect(await slow.call('PING')).toBe('PONG');
    },
  );

  it.each([{ shards: 1 }, { shards: 2, dispatch: 'ring' }, { appendonly: 'yes' }])(
    'takes a pipeline of 40 MB from a client that reads only afterwards: %j',
    async (options) => {
      const server = await servers.start({ ...options, dir: folderOf({}) });
      await expectWholePipeline(await servers.open(server));
    },
  );

  it('takes such a pipeline in the protocol of memcached', async () => {
    const server = await startMemcached();
    servers.later(() => server.process.kill());
    const socket = connect(server.port, '127.0.0.1').pause();
    const values = Array.from({ length: 4000 }, (_, i) => `${i}`.padEnd(10_000, '.'));
    const requests = values.map((value) => `set k 0 0 10000\r\n${value}\r\nget k\r\n`);
    await new Promise<void>((resolve) => socket.end(requests.join(''), resolve));
    const expected = values.map((value) => `STORED\r\nVALUE k 0 10000\r\n${value}\r\nEND\r\n`);
    expect((await text(socket)) === expected.join('')).toBe(true);
  });

  it('closes a client whose pipeline exceeds client-query-buffer-limit, and says so', async () => {
    const server = await servers.start({
      'client-query-buffer-limit': '1mb',
      'client-output-buffer-limit': 'normal 0 1gb 2',
    });
    const [client, other] = [await servers.open(server), await servers.open(server)];
    await expect(expectWholePipeline(client)).rejects.toThrow();
    await waitFor(() => /# closing a client.*without reading.*raise client-query-buffer-limit/.test(server.text));
    expect(await other.call('INFO', 'stats')).toContain('client_query_buffer_limit_disconnections:1');
  });

  it('warns if a client leaves without reading, before all its requests have run', async () => {
    const server = await servers.start({});
    const socket = connect(server.port, '127.0.0.1').pause();
    const pair = Buffer.concat([request('SET', 'k', 'v'.repeat(10_000)), request('GET', 'k')]);
    await new Promise((resolve) => socket.write(Buffer.concat(Array(4000).fill(pair)), resolve));
    socket.destroy();
    await waitFor(() => /# A connection has closed with unread replies.*CLIENT REPLY OFF/.test(server.text));
  });

  it('closes only the client that exceeds the output limit', async () => {
    const server = await servers.start({
      'client-output-pause': '64mb',
      'client-output-buffer-limit': 'normal 8mb 4mb 60',
    });
    const slow = await servers.open(server);
    const other = await servers.open(server);
    await other.call('SET', 'value', Buffer.alloc(10_000, 'v'));
    slow.socket.pause();
    slow.send(Buffer.concat(Array.from({ length: 4000 }, () => request('GET', 'value'))));
    await waitFor(async () => /connected_clients:1\r/.test(String(await other.call('INFO', 'clients'))));
    expect(await other.call('GET', 'none')).toBe(null);
  });

  it('keeps serving with a client-output-pause of 1 kB', async () => {
    const server = await servers.start({ 'client-output-pause': '1kb' });
    const client = await servers.open(server);
    for (const size of [900, 2000, 20_000, 70_000, 262_154, 600_010]) {
      await client.call('SET', 'value', Buffer.alloc(size));
      for (let round = 0; round < 3; round++) {
        client.send(Buffer.concat(Array.from({ length: 20 }, () => request('GET', 'value'))));
        const replies = await client.replies(20);
        expect(replies.every((reply) => Buffer.isBuffer(reply) && reply.length === size)).toBe(true);
      }
    }
  });

  it.each([
    { shards: 1, dispatch: 'ring' },
    { shards: 4, dispatch: 'ring' },
    { shards: 1, dispatch: 'direct' },
  ])('handles requests and replies larger than a ring ($shards shards, dispatch $dispatch)', async (options) => {
    const server = await servers.start({ ...options, maxmemory: '512mb' });
    const client = await servers.open(server);
    const value = Buffer.alloc(20_000_000, '0123456789abcde');
    client.send(
      Buffer.concat([
        request('SET', 'a', 'before'),
        request('SET', 'big', value),
        request('APPEND', 'big', 'tail'),
        request('GET', 'big'),
        request('GET', 'a'),
        request('GETRANGE', 'big', -5, -1),
      ]),
    );
    const [first, set, length, got, ...rest] = await client.replies(6);
    expect([first, set, length]).toEqual(['OK', 'OK', value.length + 4]);
    expect(Buffer.concat([value, Buffer.from('tail')]).equals(got as Buffer)).toBe(true);
    expect(rest.map(plain)).toEqual(['before', '4tail']);
    expect(await client.call('MSET', 'b', value, 'c', value, 'd', 'small')).toBe('OK');
    client.send(request('MGET', 'd', 'c', 'none', 'b'));
    const [values] = (await client.replies(1)) as [Buffer[]];
    expect(values.map((one) => one?.length ?? null)).toEqual([5, value.length, null, value.length]);
  });

  it('sets and gets 100 MB while others are answered', async () => {
    const server = await servers.start({ shards: 1, maxmemory: '512mb' });
    const client = await servers.open(server);
    const other = await servers.open(server);
    const value = Buffer.alloc(100_000_000, 'x');
    client.send(request('SET', 'big', value));
    for (let i = 0; i < 20; i++) expect(await other.call('SET', 'a', i)).toBe('OK');
    expect(await client.replies(1)).toEqual(['OK']);
    client.send(request('GET', 'big'));
    for (let i = 0; i < 20; i++) expect(await other.call('INCR', 'n')).toBe(i + 1);
    expect(value.equals((await client.reply()) as Buffer)).toBe(true);
  });

  it('many connections that feed a full ring lose nothing', async () => {
    const server = await servers.start({ shards: 1, dispatch: 'ring', maxmemory: '256mb' });
    const clients = await Promise.all(Array.from({ length: 20 }, () => servers.open(server)));
    const count = 500;
    const value = Buffer.alloc(8000, 'y');
    for (const [k, client] of clients.entries()) {
      client.send(Buffer.concat(Array.from({ length: count }, (_, i) => request('SET', `${k}:${i % 10}`, value))));
      client.send(Buffer.concat(Array.from({ length: count }, () => request('INCR', 'sum'))));
    }
    for (const client of clients) {
      const replies = await client.replies(2 * count);
      expect(replies.slice(0, count).every((reply) => reply === 'OK')).toBe(true);
    }
    expect(await clients[0]?.call('GET', 'sum')).toBe(String(20 * count));
  });
});
