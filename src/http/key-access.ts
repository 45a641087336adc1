/** Whether HTTP may show or change what is stored: key names, values and messages. `http-api` decides. */

import type { Socket } from 'node:net';
import type { User } from '../acceptor/acl/user.js';
import type { Environment } from '../acceptor/environment.js';
import { Problem } from './problem.js';

const OFF = new Problem(404, 'the API is off; --http-api read-write or read-only turns it on');
const UNASKED = new Problem(
  403,
  'without a password, the default HTTP port serves no keys or messages; ' +
    'start the server with --http-api read-write or read-only, or set a password',
);

/**
 * Undefined if the user may reach keys over this socket. A proxy, or a program that fetches URLs, may reach the default
 * port without anybody having meant it to. A port with TLS is never the default one.
 */
export function keysRefusal({ config }: Environment, socket: Socket, user: User): Problem | undefined {
  const { httpApi, httpPort } = config.current;
  if (httpApi === 'off') return OFF;
  return httpApi === 'auto' && httpPort === 'auto' && user.noPassword && !('encrypted' in socket) ? UNASKED : undefined;
}

export function assertServesKeys(server: Environment, socket: Socket, user: User): void {
  const refusal = keysRefusal(server, socket, user);
  if (refusal !== undefined) throw refusal;
}

/** For a request that has passed `assertServesKeys`. */
export function mayWriteKeys({ config }: Environment): boolean {
  const { httpApi } = config.current;
  return httpApi === 'read-write' || httpApi === 'auto';
}

export function assertMayWriteKeys(server: Environment): void {
  if (!mayWriteKeys(server)) throw new Problem(403, 'the API is read-only (http-api)');
}

/** For the key browser and the command box. */
export function dashboardMayWrite(server: Environment): boolean {
  return server.config.current.httpWrites && mayWriteKeys(server);
}
