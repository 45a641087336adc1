/** Makes an accepted socket read into an existing buffer (`onread`) instead of allocating one per read. */
import { type OnReadOpts, Socket, type SocketConstructorOpts } from 'node:net';
import { RUNTIME } from '../system/runtime.js';
import type { ClientSocket } from './client-socket.js';

/** Node's undocumented socket handle. */
interface WithHandle {
  readonly _handle?: object | null;
}

/** Wraps the handle in a new socket. Returns undefined if the runtime does not support that; 'data' events still work. */
export function takeOver(accepted: Socket, onread: OnReadOpts): Socket | undefined {
  const { _handle: handle, path } = accepted as WithHandle & Pick<ClientSocket, 'path'>;
  if (RUNTIME !== 'Node.js' || handle === undefined || handle === null) return undefined;
  try {
    const socket = new Socket({ handle, allowHalfOpen: true, onread } as SocketConstructorOpts);
    return (socket as WithHandle)._handle === handle ? Object.assign(socket, { path }) : undefined;
  } catch {
    return undefined;
  }
}
