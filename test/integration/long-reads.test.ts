/** Sockets read long values straight into the engine's memory, where a late or misplaced read would damage other requests. */
import { connect } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { testSharedReads } from '../../src/base/socket/shared-reads.js';
import { pathOf } from '../support/frameworks.js';
import { binary } from '../support/memcached-binary.js';
import { startMemcached } from '../support/memcached-server.js';
import { Random } from '../support/random.js';
import { request } from '../support/raw-client.js';
import { SEED } from '../support/seed.js';
import { useServers } from '../support/servers.js';
import { waitFor } from '../support/wait.js';

const TEXT = Array.from({ length: 200_000 }, (_, i) => i).join();
const servers = useServers();

const WRITES = {
  redis: (key: string, value: string) => request('MSET', `${key}:first`, value, key, value),
  text: (key: string, value: string) => Buffer.from(`set ${key} 0 0 ${value.length}\r\n${value}\r\n`),
  binary: (key: string, value: string) => binary(1, { key, value, extras: Buffer.alloc(8) }),
};

it('copies them instead on a Node.js that refuses such reads', async () => {
  const node = [process.execPath, '--require', pathOf('test/support/no-shared-reads.cjs')];
  const server = await servers.start({}, { node });
  await waitFor(() => server.text.includes('Long values are copied once more'));
  const client = await servers.open(server);
  expect(await client.call('SET', 'long', TEXT)).toBe('OK');
  expect((await client.call('GET', 'long')) === TEXT).toBe(true);
});

it('finds that this Node.js allows them', async () => {
  expect(await testSharedReads()).toBe(true);
});

it(`stores values that are cut anywhere, beside pauses and clients that are killed amid theirs (SEED=${SEED})`, async () => {
  const server = await startMemcached();
  servers.later(() => server.process.kill());
  const open = () => servers.open(server.process);
  const admin = await open();
  const stored = new Map<string, string>();
  const writers = Object.entries(WRITES).map(async ([name, write], number) => {
    const random = new Random(SEED + number);
    const port = name === 'redis' ? server.process.port : server.port;
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    const pacer = await open();
    const replies = buffer(socket);
    for (let i = 0; i < 12; i++) {
      const value = TEXT.slice(random.below(1000), 140_000 + random.below(700_000));
      stored.set(`${name}:${i}`, value);
      const bytes = write(`${name}:${i}`, value);
      const cuts = [70_000 + random.below(60_000), 135_000, bytes.length - (i % 6), bytes.length];
      for (const [at, end] of cuts.entries()) {
        socket.write(bytes.subarray(cuts[at - 1], end));
        if (random.below(4) !== 0) await pacer.call(...(random.below(8) === 0 ? ['CLIENT', 'PAUSE', 2] : ['PING']));
      }
    }
    socket.end();
    await replies;
  });
  for (let i = 0; i < 12; i++) {
    const victim = await open();
    const closed = new Promise((resolve) => victim.socket.once('close', resolve));
    const id = await victim.call('CLIENT', 'ID');
    victim.send(Buffer.from(`*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$900000\r\n${'?'.repeat(100_000)}`));
    await admin.call('PING');
    const killed = admin.call('CLIENT', 'KILL', 'ID', id as number);
    victim.send(Buffer.alloc(200_000, '?'));
    await Promise.all([killed, closed]);
  }
  await Promise.all(writers);
  for (const [key, value] of stored) expect((await admin.call('GET', key)) === value, key).toBe(true);
});
