/** The server uses these undocumented parts of Node.js without a fallback. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { copyBytes } from '../../../src/base/copy-bytes.js';
import { type Handle, handleOf, rawSocketOf, type WriteRequest } from '../../../src/base/socket/handle.js';
import { takeOver } from '../../../src/base/socket/take-over.js';
import { latin1Slice, latin1Write } from '../../../src/base/system/bytes.js';
import { IS_CURRENT_NODE } from '../../../src/base/system/runtime.js';

async function socketPair(): Promise<[accepted: Socket, client: Socket]> {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as { port: number }).port, '127.0.0.1');
  const [accepted] = await once(server, 'connection');
  server.close();
  onTestFinished(() => void client.destroy());
  return [accepted, client];
}

it.runIf(IS_CURRENT_NODE)('a handle writes at once, or returns a request that ends later', async () => {
  const [accepted, client] = await socketPair();
  const handle = handleOf(accepted) as Handle;
  expect(handle.writeBuffer(null, Buffer.from('a'))).toBe(0);
  const long = Buffer.alloc(64 * 1024 ** 2);
  // Windows takes any number of bytes at once.
  const outcome = handle.writeBuffer(null, long);
  const { promise, resolve } = Promise.withResolvers<number>();
  if (outcome === 0 && process.platform === 'win32') resolve(0);
  else Object.assign(outcome as WriteRequest, { buffer: long, oncomplete: resolve });
  client.resume();
  expect(await promise).toBe(0);
  accepted.end();
  await once(client, 'end');
  expect(client.bytesRead).toBe(1 + long.length);
});

it('a socket that takes over a handle reads into the given buffer', async () => {
  const [accepted, client] = await socketPair();
  const buffer = Buffer.alloc(8);
  const { promise, resolve } = Promise.withResolvers<number>();
  const socket = takeOver(accepted, { buffer, callback: (length) => resolve(length) === undefined }) as Socket;
  expect(handleOf(socket)).toBe(handleOf(accepted));
  socket.resume();
  client.write('a');
  expect(buffer.toString('latin1', 0, await promise)).toBe('a');
  socket.destroy();
});

it('a TLS socket knows its raw socket', async () => {
  const [accepted] = await socketPair();
  const secure = new TLSSocket(accepted, { isServer: true });
  expect(rawSocketOf(secure)).toBe(accepted);
  secure.destroy();
});

it("Buffer's methods work on any Uint8Array", () => {
  const bytes = new Uint8Array(new SharedArrayBuffer(10_000));
  expect(latin1Write.call(bytes, 'a\xffb', 1, 3)).toBe(3);
  expect(latin1Slice.call(bytes, 0, 4)).toBe('\0a\xffb');
  const long = Buffer.alloc(9000, 'abcdefg');
  copyBytes(bytes, 3, long, 0, long.length);
  expect(long.equals(bytes.subarray(3, 9003))).toBe(true);
});
