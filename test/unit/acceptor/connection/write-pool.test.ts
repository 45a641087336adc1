/** The write pool reuses memory without overwriting bytes that a socket still needs. */
import { setImmediate as untilImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { WritePool } from '../../../../src/acceptor/connection/write-pool.js';
import { FakeSocket } from '../../../support/fake-socket.js';
import { Random } from '../../../support/random.js';

const MIB = 1024 * 1024;

class CountingSocket extends FakeSocket {
  writes = 0;

  override write(bytes: Buffer, callback?: () => void): boolean {
    this.writes++;
    return super.write(bytes, callback);
  }
}

test('later writes do not overwrite bytes pending on slow sockets', () => {
  const random = new Random(7);
  const pool = new WritePool();
  const memory = new Uint8Array(new SharedArrayBuffer(2 * MIB));
  const clients = Array.from({ length: 8 }, () => ({ socket: new FakeSocket(), expected: [] as Buffer[] }));
  for (let step = 0; step < 400; step++) {
    const { socket, expected } = clients[random.below(clients.length)] as (typeof clients)[number];
    if (!socket.isSlow && random.below(4) === 0) socket.isSlow = true;
    const length = 1 + random.below([700_000, 5000, 600][random.below(3)] as number);
    const start = random.below(memory.length - length) & (random.below(2) === 0 ? ~7 : ~0);
    memory.fill(random.below(256), start, start + length);
    memory[start] = step;
    expected.push(Buffer.from(memory.slice(start, start + length)));
    pool.write(socket.asSocket, memory, start, length);
    if (socket.isSlow && random.below(4) === 0) {
      socket.read();
      socket.isSlow = false;
    }
  }
  for (const { socket, expected } of clients) {
    socket.read();
    expect(socket.take().equals(Buffer.concat(expected))).toBe(true);
  }
});

test('slabs are reused once sent, and freed when unused', async () => {
  const pool = new WritePool();
  const memory = new Uint8Array(MIB);
  const fill = async () => {
    const socket = new FakeSocket();
    socket.isSlow = true;
    for (let i = 0; i < 8; i++) pool.write(socket.asSocket, memory, 0, MIB);
    expect(pool.idleBytes).toBe(0);
    socket.read();
    await untilImmediate();
    expect(pool.idleBytes).toBe(7 * MIB);
  };
  await fill();
  // Each round uses the seven free slabs and the current one, so the pool does not grow.
  await fill();
  pool.trim();
  expect(pool.idleBytes).toBe(7 * MIB);
  pool.trim();
  expect(pool.idleBytes).toBe(0);
});

test('the free list is capped after a burst', async () => {
  const pool = new WritePool();
  const memory = new Uint8Array(MIB);
  const socket = new FakeSocket();
  socket.isSlow = true;
  for (let i = 0; i < 50; i++) pool.write(socket.asSocket, memory, 0, MIB);
  socket.read();
  await untilImmediate();
  expect(pool.idleBytes).toBe(32 * MIB);
});

test('several ranges are sent in one write, in order', () => {
  const pool = new WritePool();
  const socket = new CountingSocket();
  const value = new Uint8Array(new SharedArrayBuffer(1000)).fill(0x78);
  pool.writeTogether(socket.asSocket, [
    { from: Buffer.from('-$3\r\n'), start: 1, length: 4 },
    { from: value, start: 5, length: 3 },
    { from: Buffer.from('\r\n'), start: 0, length: 2 },
  ]);
  expect(socket.take().toString()).toBe('$3\r\nxxx\r\n');
  expect(socket.writes).toBe(1);
  pool.writeTogether(socket.asSocket, [{ from: value, start: 0, length: 0 }]);
  expect(socket.writes).toBe(1);
});

test('short replies are copied intact from buffers of any length', () => {
  const pool = new WritePool();
  const socket = new FakeSocket();
  for (const length of [8, 13, 21]) {
    const memory = Uint8Array.from({ length }, (_, i) => i + length);
    for (const [from, start] of [
      [memory, 0],
      [memory, 8],
      [memory.subarray(3), 0],
    ] as const) {
      pool.write(socket.asSocket, from, start, from.length - start);
      expect([...socket.take()]).toEqual([...from.subarray(start)]);
    }
  }
});
