/** Parses and checks memcached credentials. Names and passwords are latin1 strings. */

import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { Connection } from '../../../acceptor/connection/connection.js';

export interface Login {
  readonly user: string;
  readonly password: string;
}

/** Parses `user password`, which text clients send as the value of their first `set`. */
export function readLogin(data: Uint8Array): Login | undefined {
  const words = Buffer.from(data).toString('latin1').split(' ');
  const [user, password] = words.filter((word) => word !== '');
  return user === undefined || password === undefined ? undefined : { user, password };
}

/** Parses a SASL PLAIN message: `authzid NUL user NUL password`. The authzid must be empty or equal the user. */
export function readPlain(data: Uint8Array): Login | undefined {
  const [actFor, user, password, ...more] = Buffer.from(data).toString('latin1').split('\0');
  if (user === undefined || password === undefined || more.length !== 0) return undefined;
  return actFor === '' || actFor === user ? { user, password } : undefined;
}

/** Authenticates the connection. Returns false if the credentials are invalid. */
export function logIn({ access }: ClientParts, connection: Connection, { user, password }: Login): boolean {
  return access.logIn(connection, user, Buffer.from(password, 'latin1'), 'memcached');
}
