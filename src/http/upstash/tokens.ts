/** Maps tokens to ACL users. The two configured tokens stand for the default user; any other is a user's credentials. */

import { timingSafeEqual } from 'node:crypto';
import { DEFAULT_USER, type User } from '../../acceptor/acl/user.js';
import type { Access } from '../../acceptor/clients/access.js';
import type { ClientParts } from '../../acceptor/clients/parts.js';
import type { Environment } from '../../acceptor/environment.js';
import type { HttpRequest } from '../messages.js';
import { Problem } from '../problem.js';
import { clientInfo } from '../request-checks.js';

/** The query parameter that may carry the token. */
export const TOKEN_PARAMETER = '_token';
const CHALLENGE = { 'WWW-Authenticate': 'Bearer realm="ringshard"' };

export interface Caller {
  readonly user: User;
  readonly isReadOnly: boolean;
  readonly req: HttpRequest;
}

/** Throws 401 unless the request has a valid token. */
export function authenticate(
  { access, config }: Environment & ClientParts,
  req: HttpRequest,
  query: URLSearchParams | undefined,
): Caller {
  const token = /^bearer +(\S+)$/i.exec(req.headers.authorization ?? '')?.[1] ?? query?.get(TOKEN_PARAMETER) ?? '';
  if (token !== '') {
    const { upstashToken, upstashReadonlyToken } = config.current;
    const isReadOnly = isSame(token, upstashReadonlyToken);
    const isConfigured = isReadOnly || isSame(token, upstashToken);
    const user = isConfigured ? access.users.default : userOfToken(access, req, token);
    if (user?.enabled) return { user, isReadOnly, req };
  }
  throw new Problem(401, 'WRONGPASS invalid or missing auth token', CHALLENGE, 'WRONGPASS');
}

/** The time taken reveals only whether the lengths are equal. */
function isSame(given: string, known: string): boolean {
  if (given.length !== known.length) return false;
  const bytes = Buffer.from(given);
  return bytes.length === known.length && timingSafeEqual(bytes, Buffer.from(known));
}

/** The reply to ACL RESTTOKEN: `name:password` in base64url. Undefined if that would not be accepted. */
export function tokenOf(access: Access, req: HttpRequest, name: Buffer, password: Buffer): string | undefined {
  // A colon separates the two parts, so one in the name is escaped.
  const escaped = name.toString('latin1').replace(/[%:]/g, (sign) => (sign === '%' ? '%25' : '%3A'));
  const token = Buffer.concat([Buffer.from(`${escaped}:`, 'latin1'), password]).toString('base64url');
  return userOfToken(access, req, token) && token;
}

/** Records a failure in ACL LOG. A user without a password has no token, since any would do. */
function userOfToken(access: Access, req: HttpRequest, token: string): User | undefined {
  const bytes = Buffer.from(token, 'base64url');
  const colon = bytes.indexOf(':');
  const name = bytes.toString('latin1', 0, Math.max(colon, 0)).replace(/%25|%3A/g, decodeURIComponent);
  const user = access.users.get(name);
  if (user !== undefined && !user.noPassword && user.accepts(bytes.subarray(colon + 1))) return user;
  // An unknown name is not logged, because it may be part of a mistyped token.
  access.log.add({ reason: 'auth', object: 'HTTP', username: user?.name ?? DEFAULT_USER, clientInfo: clientInfo(req) });
  return undefined;
}
