/** Writes that bypass Node's streams. Uses real sockets, because the code relies on Node's internals. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { Worker } from 'node:worker_threads';
import { afterEach, expect, it } from 'vitest';
import { PlainSocket } from '../../../../src/base/socket/plain-socket.js';
import { Random } from '../../../support/random.js';
import { waitFor } from '../../../support/wait.js';

const ends: { destroy(): unknown }[] = [];
afterEach(() => {
  for (const end of ends.splice(0)) end.destroy();
});

/** A connected socket pair. The client is not reading yet. */
async function pair(): Promise<{ socket: PlainSocket; accepted: Socket; client: Socket }> {
  const server = createServer({ noDelay: true });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [accepted] = (await once(server, 'connection')) as [Socket];
  server.close();
  for (const end of [client, accepted]) end.on('error', () => {});
  ends.push(client, accepted);
  return { socket: new PlainSocket(accepted), accepted, client };
}

it('short writes complete synchronously and bypass the stream', async () => {
  const { socket, accepted, client } = await pair();
  let viaStream = 0;
  const write = accepted.write.bind(accepted);
  accepted.write = ((bytes: Buffer) => {
    viaStream++;
    return write(bytes);
  }) as Socket['write'];
  for (let i = 0; i < 100; i++) expect(socket.write(Buffer.from([i]))).toBe(true);
  expect(socket.writableLength).toBe(0);
  // The process's first write uses the stream, to detect the API.
  expect(viaStream).toBeLessThan(2);
  let received = Buffer.alloc(0);
  client.on('data', (piece) => {
    received = Buffer.concat([received, piece as Buffer]);
  });
  await waitFor(() => received.length === 100);
  expect([...received]).toEqual(Array.from({ length: 100 }, (_, i) => i));
  expect(socket.bytesWritten).toBe(100);
});

it('output for a slow client stays in order, is counted, and is followed by drain', async () => {
  const random = new Random(5);
  const { socket, client } = await pair();
  let drained = 0;
  let taken = 0;
  let told = 0;
  socket.on('drain', () => drained++);
  const sent: Buffer[] = [];
  for (let i = 0; i < 200; i++) {
    const bytes = Buffer.alloc(1 + random.below(100_000), i);
    sent.push(bytes);
    if (i % 10 === 9) {
      told++;
      socket.write(bytes, () => taken++);
    } else {
      socket.write(bytes);
    }
    if (i === 100) await new Promise((resolve) => setImmediate(resolve));
  }
  expect(socket.writableLength).toBeGreaterThan(0);
  expect(socket.writableNeedDrain).toBe(true);
  const all = Buffer.concat(sent);
  const received: Buffer[] = [];
  let length = 0;
  client.on('data', (piece) => {
    received.push(piece as Buffer);
    length += (piece as Buffer).length;
  });
  await waitFor(() => length === all.length && socket.writableLength === 0);
  expect(Buffer.concat(received).equals(all)).toBe(true);
  await waitFor(() => drained > 0 && taken === told);
  expect(socket.writableNeedDrain).toBe(false);
  expect(socket.bytesWritten).toBe(all.length);
  expect(socket.write(Buffer.from('x'))).toBe(true);
});

it('flushes before ending, and survives a connection reset', async () => {
  const { socket, accepted, client } = await pair();
  const text = Buffer.alloc(3_000_000, 'a');
  socket.write(text);
  socket.end(() => socket.destroySoon());
  let length = 0;
  client.on('data', (piece) => {
    length += piece.length;
  });
  await once(client, 'end');
  expect(length).toBe(text.length);
  await waitFor(() => accepted.destroyed);
  const other = await pair();
  other.socket.write(text);
  other.client.resetAndDestroy();
  await waitFor(() => {
    other.socket.write(Buffer.from('x'));
    return other.accepted.destroyed;
  });
  expect(other.socket.write(Buffer.from('x'))).toBe(false);
});

/** Reads in another thread, so that the socket can drain during a write call. */
const READER = `
  const { workerData, parentPort } = require('node:worker_threads');
  let length = 0;
  require('node:net').connect(workerData, '127.0.0.1')
    .on('data', (piece) => { length += piece.length; })
    .on('end', () => parentPort.postMessage(length));
`;

it('a write that the kernel accepts on the second attempt stays pending until its callback', async () => {
  const server = createServer();
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const worker = new Worker(READER, { eval: true, workerData: (server.address() as AddressInfo).port });
  const [accepted] = (await once(server, 'connection')) as [Socket];
  ends.push(accepted);
  server.close();
  const socket = new PlainSocket(accepted);
  let sent = 0;
  for (let i = 0; i < 400; i++) {
    for (const length of [1_000_000, 10]) {
      sent += length;
      socket.write(Buffer.alloc(length));
    }
    await waitFor(() => !socket.writableNeedDrain);
  }
  socket.end();
  expect(await once(worker, 'message')).toEqual([sent]);
  await worker.terminate();
});
