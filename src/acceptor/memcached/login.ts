/** Name and password, as memcached's protocols give them: bytes, one character each. */
import type { ClientParts } from '../clients/parts.js';
import type { Connection } from '../connection/connection.js';

export interface Login {
  readonly user: string;
  readonly password: string;
}

/** `user password`, the value of the first `set` of the text protocol. */
export function readLogin(data: Uint8Array): Login | undefined {
  const words = Buffer.from(data).toString('latin1').split(' ');
  const [user, password] = words.filter((word) => word !== '');
  return user === undefined || password === undefined ? undefined : { user, password };
}

/** The message of SASL PLAIN: whom to act for (empty, or the user), the user, the password, with a NUL between each. */
export function readPlain(data: Uint8Array): Login | undefined {
  const [actFor, user, password, ...more] = Buffer.from(data).toString('latin1').split('\0');
  if (user === undefined || password === undefined || more.length !== 0) return undefined;
  return actFor === '' || actFor === user ? { user, password } : undefined;
}

/** Lets a client in whose name and password are right. */
export function logIn({ access }: ClientParts, connection: Connection, { user, password }: Login): boolean {
  return access.logIn(connection, user, Buffer.from(password, 'latin1'), 'memcached');
}
