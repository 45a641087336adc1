/** Reading a socket straight into shared memory. Node.js does not promise that, so each process tests it first. */

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { RUNTIME } from '../system/runtime.js';
import { type Handle, handleOf } from './handle.js';
import { takeOver } from './take-over.js';

const UNSHARED: PropertyDescriptor = { value: new ArrayBuffer(0) };
/** Each byte is a read of its own. The first goes to an ordinary buffer, as on a client's socket. */
const SENT = Buffer.from('abc');
/** Ends the test if the runtime neither reads nor fails. */
const LIMIT_MS = 2000;

/**
 * Prepares a view of shared memory for `onread`. Node.js 26 asks `view.buffer` whether it is detached, which throws for a
 * shared one. So that property is a stand-in afterwards; `subarray` gives an ordinary view again.
 */
export function asReadBuffer(view: Uint8Array): Uint8Array {
  return Object.defineProperty(view, 'buffer', UNSHARED);
}

let tested: Promise<boolean> | undefined;
let hasPassed = false;

/** Resolves to whether the views of `asReadBuffer` work. It takes some milliseconds, and runs once. */
export function testSharedReads(): Promise<boolean> {
  tested ??= (async () => {
    hasPassed = RUNTIME === 'Node.js' && (await readOverLoopback().catch(() => false));
    return hasPassed;
  })();
  return tested;
}

/** False until the test has passed. Starts it if necessary: an embedded server leaves it out of its start. */
export function canReadShared(): boolean {
  if (tested === undefined) void testSharedReads();
  return hasPassed;
}

async function readOverLoopback(): Promise<boolean> {
  const server = createServer({ pauseOnConnect: true });
  const sockets: Socket[] = [];
  let limit: NodeJS.Timeout | undefined;
  try {
    await once(server.listen({ host: '127.0.0.1', port: 0, exclusive: true }), 'listening');
    return await new Promise<boolean>((resolve) => {
      const fail = (): void => resolve(false);
      limit = setTimeout(fail, LIMIT_MS);
      server.on('error', fail).on('connection', (accepted) => sockets.push(readShared(accepted, resolve)));
      const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
      sockets.push(client.on('error', fail).end(SENT));
    });
  } finally {
    clearTimeout(limit);
    server.close();
    for (const socket of sockets) socket.destroy();
  }
}

/** Calls `done` with whether SENT has arrived in shared memory. Returns the socket to close. */
function readShared(accepted: Socket, done: (works: boolean) => void): Socket {
  const shared = new Uint8Array(new SharedArrayBuffer(SENT.length + 1));
  let reads = 0;
  const buffer = (): Uint8Array => (reads === 0 ? new Uint8Array(1) : asReadBuffer(shared.subarray(reads, reads + 1)));
  const callback = (): boolean => ++reads <= SENT.length;
  const socket = takeOver(accepted, { buffer, callback });
  if (socket === undefined) {
    done(false);
    return accepted;
  }
  // An exception in Node's own part of a read would otherwise end the process.
  const handle = handleOf(socket) as Handle;
  const { onread } = handle;
  handle.onread = (...args) => {
    try {
      return onread.apply(handle, args);
    } catch {
      done(false);
      socket.destroy();
      return undefined;
    }
  };
  socket.on('error', () => done(false));
  socket.on('end', () => done(SENT.subarray(1).equals(shared.subarray(1, SENT.length))));
  return socket.resume();
}
