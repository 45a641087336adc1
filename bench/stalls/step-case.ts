/** Work whose steps are measured, and how it is sent to the server. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { encodeRequest } from '../support/requests.js';

export interface Case {
  readonly name: string;
  /** Not measured. */
  readonly prepare?: (socket: Socket) => Promise<unknown>;
  readonly run: (socket: Socket) => Promise<unknown>;
}

const PONG = '+PONG\r\n';

export async function open(port: number): Promise<Socket> {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true });
  await once(socket, 'connect');
  return socket;
}

/** Sends a request and a PING, and skips everything up to the PONG. Parsing long replies would dominate the run. */
export function call(socket: Socket, request: Buffer | string): Promise<void> {
  return new Promise((resolve, reject) => {
    let tail = '';
    const onClose = () => reject(new Error('the server has closed the connection'));
    const onData = (chunk: Buffer) => {
      const text = tail + chunk.toString('latin1');
      const error = /^-[A-Z].*/m.exec(text);
      tail = text.slice(-PONG.length);
      if (error !== null) reject(new Error(error[0]));
      if (!text.includes(PONG)) return;
      socket.off('data', onData).off('close', onClose).off('error', reject);
      resolve();
    };
    socket.on('data', onData).on('close', onClose).on('error', reject);
    socket.write(request);
    socket.write(encodeRequest(['PING']));
  });
}
