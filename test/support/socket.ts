/** Waits for a connection to close, whether normally or by a reset. */
import type { Socket } from 'node:net';
import { soon } from './wait.js';

/** Waits until a socket is closed. `once(socket, 'close')` would fail for a reset. */
export async function closed(socket: Socket): Promise<void> {
  if (socket.closed) return;
  socket.on('error', () => {});
  await soon(new Promise<void>((resolve) => socket.once('close', () => resolve())));
}

/** Reads until the peer closes the connection, and returns latin1 text. */
export async function readToEnd(socket: Socket): Promise<string> {
  const pieces: Buffer[] = [];
  socket.on('data', (piece: Buffer) => pieces.push(piece));
  await closed(socket);
  return Buffer.concat(pieces).toString('latin1');
}
