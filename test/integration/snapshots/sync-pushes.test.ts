/** SYNC refuses a client that expects pushes, but another client can redirect its invalidations there at any time. */
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { Random } from '../../support/random.js';
import { UnitServer } from '../../support/unit-server.js';

it('sends no invalidation inside the file of SYNC', async () => {
  const server = await UnitServer.start({ shards: 1 });
  onTestFinished(() => server.close());
  const [reader, writer] = [await server.open(), await server.open()];
  // The file is too long for the buffers of the sockets.
  const value = new Random(1).bytes(1024 ** 2);
  for (let i = 0; i < 24; i++) await writer.call('SET', i, value);
  await reader.call('HELLO', 3);
  const id = Number(await reader.call('CLIENT', 'ID'));
  expect(await writer.call('CLIENT', 'TRACKING', 'ON', 'BCAST', 'REDIRECT', id)).toBe('OK');

  const { socket } = reader;
  const chunks: Buffer[] = [];
  const closed = once(socket, 'close');
  socket.removeAllListeners('data').on('data', (chunk: Buffer) => chunks.push(chunk));
  reader.send('SYNC\r\n');
  while (!chunks.some((chunk) => chunk.includes('$'))) await once(socket, 'data');
  socket.pause();
  await writer.call('SET', 'key', 1);
  socket.resume();
  await closed;

  const all = Buffer.concat(chunks);
  const [head, size] = /^\n*\$(\d+)\r\n/.exec(all.toString('latin1', 0, 1000)) as RegExpExecArray;
  expect(all.subarray(0, head.length + Number(size)).indexOf('invalidate')).toBe(-1);
});
