import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { KINDS } from '../../fuzz/memcached/bytes.js';
import { type MemcachedServer, startMemcached } from '../../support/memcached-server.js';
import { Random } from '../../support/random.js';
import { RawClient } from '../../support/raw-client.js';
import { UdpClient } from '../../support/udp-client.js';
import { sleep, waitFor } from '../../support/wait.js';

async function statsOf(client: UdpClient): Promise<Readonly<Record<string, string>>> {
  const text = await client.ask(60_000 + client.datagrams.length, 'stats\r\n');
  return Object.fromEntries([...text.matchAll(/^STAT (\S+) (.*)\r$/gm)].map(([, name, value]) => [name, value]));
}

describe.each([
  { shards: 1, dispatch: 'auto' },
  { shards: 3, dispatch: 'ring' },
])('memcached over UDP ($shards shards, dispatch $dispatch)', (options) => {
  let server: MemcachedServer;
  const clients: UdpClient[] = [];
  const open = async () => {
    const client = await UdpClient.open(server.port);
    clients.push(client);
    return client;
  };
  beforeAll(async () => {
    server = await startMemcached(options);
  });
  afterEach(() => {
    for (const client of clients.splice(0)) client.close();
  });
  afterAll(() => server.process.kill());

  it('answers requests', async () => {
    const client = await open();
    expect(await client.ask(1, 'set a 7 0 3\r\nabc\r\n')).toBe('STORED\r\n');
    expect(await client.ask(2, 'get a nix\r\n')).toBe('VALUE a 7 3\r\nabc\r\nEND\r\n');
    expect(await client.ask(3, 'version\r\n')).toBe('VERSION 1.6.18\r\n');
    expect(await client.ask(4, 'mg a v f\r\nmn\r\n')).toBe('VA 3 f7\r\nabc\r\nMN\r\n');
    expect(await client.ask(5, 'nonsense\r\n')).toBe('ERROR\r\n');
  });

  it('sends nothing for noreply requests', async () => {
    const client = await open();
    await client.send(1, 'set q 0 0 1 noreply\r\nx\r\n');
    expect(await client.ask(2, 'get q\r\n')).toBe('VALUE q 0 1\r\nx\r\nEND\r\n');
    expect(client.datagrams.length).toBe(1);
  });

  it('answers with several datagrams', async () => {
    const client = await open();
    const raw = await RawClient.open(server.process.port);
    const value = 'v'.repeat(50_000);
    await raw.call('SET', 'long', value);
    raw.close();
    expect(await client.ask(9, 'get long\r\n')).toBe(`VALUE long 0 50000\r\n${value}\r\nEND\r\n`);
    expect(client.datagrams.length).toBe(Math.ceil((50_000 + 28) / 1392));
  });

  it('speaks the binary protocol too', async () => {
    const client = await open();
    const noop = Buffer.alloc(24);
    noop.set([0x80, 0x0a]);
    const reply = await client.ask(3, noop);
    expect(reply.length).toBe(24);
    expect(reply.charCodeAt(0)).toBe(0x81);
  });

  it('counts malformed datagrams and keeps serving', async () => {
    const client = await open();
    const before = Number((await statsOf(client)).udp_malformed);
    await client.sendRaw(Buffer.alloc(0));
    await client.sendRaw(Buffer.from([0, 1, 0, 0, 0, 1, 0]));
    await client.sendRaw(Buffer.from([0, 1, 0, 0, 0, 1, 0, 0]));
    await client.sendRaw(Buffer.from([0, 1, 0, 0, 0, 0, 0, 0, 0x67]));
    // Truncated requests.
    await client.send(2, 'get a');
    await client.send(3, 'set a 0 0 100\r\nabc');
    await client.send(4, Buffer.from([0x80, 0, 0]));
    await client.sendRaw(Buffer.from('\x00\x05\x00\x00\x00\x02\x00\x00get a\r\n', 'latin1'));
    await waitFor(() => client.datagrams.some((datagram) => datagram.readUInt16BE(0) === 5));
    expect(client.datagrams.at(-1)?.toString('latin1', 8)).toBe('SERVER_ERROR multi-packet request not supported\r\n');
    expect(Number((await statsOf(client)).udp_malformed)).toBe(before + 8);
    expect(await client.ask(100, 'version\r\n')).toBe('VERSION 1.6.18\r\n');
  });

  it('survives random datagrams', async () => {
    const client = await open();
    const random = new Random(7);
    const kinds = Object.values(KINDS);
    const before = Number((await statsOf(client)).udp_datagrams);
    for (let i = 0; i < 1500; i++) {
      const header = random.chance(0.5) ? Buffer.from([1, 2, 0, 0, 0, 1, 0, 0]) : random.bytes(random.below(12));
      const body = random.pick(kinds)(random).subarray(0, 1400);
      await client.sendRaw(Buffer.concat([header, random.chance(0.2) ? Buffer.alloc(0) : body]));
      // Let the server catch up, so that its receive buffer does not overflow.
      if (i % 50 === 49) await client.ask(5, 'version\r\n');
    }
    const own = await open();
    const stats = await statsOf(own);
    expect(Number(stats.udp_datagrams)).toBe(before + 1500 + 30 + 1);
    expect(Number(stats.udp_malformed)).toBeGreaterThan(100);
    expect(Number(stats.udp_dropped)).toBe(0);
    expect(await own.ask(1, 'mn\r\n')).toBe('MN\r\n');
  });

  it('serves many clients at once', async () => {
    const many = await Promise.all(Array.from({ length: 40 }, open));
    const replies = await Promise.all(
      many.map(async (client, i) => {
        await client.ask(1, `set k${i} 0 0 ${String(i).length}\r\n${i}\r\n`);
        return client.ask(2, `get k${i}\r\n`);
      }),
    );
    expect(replies).toEqual(many.map((_, i) => `VALUE k${i} 0 ${String(i).length}\r\n${i}\r\nEND\r\n`));
  });
});

describe('an unverified source address', () => {
  /** Datagrams answered per second. */
  const RATE = 100;
  let server: MemcachedServer;
  let client: UdpClient;
  beforeAll(async () => {
    server = await startMemcached({ 'udp-trust-loopback': 'no', 'udp-rate': RATE });
    client = await UdpClient.open(server.port);
  });
  afterAll(() => server.process.kill());
  afterEach(() => client.close());

  it('gets no amplification until it opens a TCP connection', async () => {
    const admin = await RawClient.open(server.process.port);
    await admin.call('SET', 'long', 'v'.repeat(100_000));
    admin.close();
    // The address stays verified until the server sees that connection close.
    const probe = await UdpClient.open(server.port);
    let probes = 0;
    await waitFor(async () => (await probe.ask(++probes, 'get long\r\n')).startsWith('SERVER_ERROR too long'));
    probe.close();
    const from = performance.now();
    for (let i = 0; i < 3000; i++) await client.send(i, 'get long\r\n');
    // A reply to a later request shows that the burst has been read. Retry, since it may be rate-limited.
    await waitFor(async () => {
      await client.send(20_000, 'version\r\n');
      await sleep(50);
      return client.datagrams.some((datagram) => datagram.readUInt16BE(0) === 20_000);
    });
    // The replies total fewer bytes than the requests, and stay within the rate limit.
    expect(client.received).toBeLessThan(client.sent);
    expect(client.datagrams.every((datagram) => datagram.length <= 3 * 18)).toBe(true);
    const seconds = (performance.now() - from) / 1000;
    expect(client.datagrams.length).toBeLessThanOrEqual(RATE * (seconds + 2));

    const proof = await RawClient.open(server.process.port);
    await proof.call('PING');
    expect(await client.ask(10_001, 'get long\r\n')).toContain(`VALUE long 0 100000\r\n`);
    const stats = await statsOf(client);
    expect(Number(stats.udp_refused)).toBeGreaterThan(0);
    expect(Number(stats.udp_shortened)).toBeGreaterThan(0);
    proof.close();
  });
});

it('is off while there is a password', async () => {
  const server = await startMemcached({ requirepass: 'secret' });
  const client = await UdpClient.open(server.port);
  await client.send(1, 'version\r\n');
  await sleep(100);
  expect(client.datagrams).toEqual([]);
  expect(server.process.output).toContain('UDP requests are refused while there is a password');
  client.close();
  await server.process.kill();
});
