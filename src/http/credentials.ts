/** Parses Basic and Bearer credentials. User names are latin1 strings. */
import { DEFAULT_USER } from '../acceptor/acl/user.js';
import type { Users } from '../acceptor/acl/users.js';

export interface Credentials {
  readonly user: string;
  readonly password: Buffer;
}

/**
 * Undefined for a missing or unsupported Authorization header. A Bearer token is the default user's password, unless it
 * has the form `name:password` and that user exists.
 */
export function credentialsOf(header: string | undefined, users: Users): Credentials | undefined {
  const match = /^(bearer|basic) +(\S+)$/i.exec(header ?? '');
  const [, scheme = '', given = ''] = match ?? [];
  if (scheme === '') return undefined;
  const isToken = scheme.toLowerCase() === 'bearer';
  const text = isToken ? given : Buffer.from(given, 'base64').toString('latin1');
  const colon = text.indexOf(':');
  const name = text.slice(0, Math.max(colon, 0));
  if (isToken && users.get(name) === undefined) return { user: DEFAULT_USER, password: Buffer.from(text, 'latin1') };
  if (colon < 0) return undefined;
  return { user: name === '' ? DEFAULT_USER : name, password: Buffer.from(text.slice(colon + 1), 'latin1') };
}
