/** Makes an accepted socket read into an existing buffer (`onread`) instead of allocating one per read. */
import { type OnReadOpts, Socket, type SocketConstructorOpts } from 'node:net';
import { HAS_ONREAD } from '../system/runtime.js';
import type { ClientSocket } from './client-socket.js';
import { handleOf } from './handle.js';

/** Wraps the handle in a new socket, by an undocumented option. Undefined if it is closed, and in Bun and Deno. */
export function takeOver(accepted: Socket & Pick<ClientSocket, 'path'>, onread: OnReadOpts): Socket | undefined {
  const handle = handleOf(accepted);
  if (!HAS_ONREAD || handle === undefined) return undefined;
  const socket = new Socket({ handle, allowHalfOpen: true, onread } as unknown as SocketConstructorOpts);
  return Object.assign(socket, { path: accepted.path });
}
