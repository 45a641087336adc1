/** Checks that router.ts and upgrade.ts apply to every request: Host, Origin (CORS) and authentication. */

import { isIP } from 'node:net';
import type { User } from '../acceptor/acl/user.js';
import { DEFAULT_USER } from '../acceptor/acl/user.js';
import type { Users } from '../acceptor/acl/users.js';
import type { Access } from '../acceptor/clients/access.js';
import type { ClientParts } from '../acceptor/clients/parts.js';
import type { Environment } from '../acceptor/environment.js';
import { type Command, commandByFullName } from '../config/commands/table.js';
import { isLoopback } from '../rings/messages/client-address.js';
import type { HttpRequest, HttpResponse } from './messages.js';
import { Problem } from './problem.js';
import { SERVER, type Target } from './target.js';

export const METHODS = 'GET, HEAD, PUT, POST, DELETE, PATCH, OPTIONS';
const EXPOSED = [
  'ETag, Location, Link, Content-Range, Accept-Ranges',
  'Ringshard-TTL, Ringshard-Type, Ringshard-Length, Ringshard-Entry',
].join(', ');
const PREFLIGHT_SECONDS = '600';
const PUBLIC_PATHS: ReadonlySet<string> = new Set(['/livez', '/readyz', '/healthz']);
const SAFE_METHODS: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS']);

/**
 * Returns the authenticated user, or undefined after answering a CORS preflight. Throws a Problem to refuse the
 * request. `ticketUser`, the owner of a valid ticket, needs no credentials.
 */
export function admit(
  { access, config }: Environment & ClientParts,
  req: HttpRequest,
  res: HttpResponse,
  target: Target,
  ticketUser?: User,
): User | undefined {
  const { httpHosts, protectedMode } = config.current;
  const { origin } = req.headers;
  const host = hostOf(req, target);
  if (hasSeveralHosts(req)) throw new Problem(400, 'a request has one Host');
  if (host !== undefined && !isKnownHost(host, httpHosts)) {
    throw new Problem(421, `'${hostName(host)}' is no name of this server; option http-hosts takes more names`);
  }
  if (origin !== undefined && applyCors(req, res, origin, host ?? '', config.current.httpCorsOrigins)) return undefined;
  if (isPublic(req, target)) return access.users.default;
  if (ticketUser !== undefined) return ticketUser;
  if (protectedMode && access.users.default.noPassword && !isLoopback(req.socket.remoteAddress)) {
    throw new Problem(403, 'without a password only clients on this machine are served (protected-mode)');
  }
  const user = userOf(access, req);
  if (user !== undefined) return user;
  throw new Problem(401, 'the password of the server, or of one of its users, is needed');
}

/**
 * The request's host. An absolute-form target overrides the Host header (RFC 9112, 3.2.2). Undefined for HTTP/1.0
 * without a host, which load balancers use for health checks and browsers never send.
 */
export function hostOf({ headers, httpVersion }: HttpRequest, target: Target): string | undefined {
  return target.host ?? headers.host ?? (httpVersion === '1.0' ? undefined : '');
}

/** Health checks reveal no stored data and need no password. */
function isPublic({ method }: HttpRequest, { path }: Target): boolean {
  return PUBLIC_PATHS.has(path) || (method === 'OPTIONS' && (path === '/' || path === SERVER));
}

/** Node uses the first Host header, but a proxy may have used another. */
function hasSeveralHosts({ rawHeaders }: HttpRequest): boolean {
  let hosts = 0;
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const name = rawHeaders[i] as string;
    if (name === 'Host' || (name.length === 4 && name.toLowerCase() === 'host')) hosts++;
  }
  return hosts > 1;
}

/** The user matching the credentials. Without credentials, the default user if it needs no password. */
function userOf(access: Access, req: HttpRequest): User | undefined {
  const given = credentialsOf(req.headers.authorization, access.users);
  if (given !== undefined) return access.userOf(given.user, given.password, 'HTTP', () => clientInfo(req));
  return access.users.default.isOpen ? access.users.default : undefined;
}

/** Throws 403 unless the user may run all the named commands. */
export function assertMayRun(
  access: Access,
  user: User,
  req: HttpRequest | undefined,
  ...names: readonly string[]
): void {
  for (const name of names) {
    const command = commandByFullName(name) as Command;
    const refusal = access.refusalTo(user, command, [], () => (req === undefined ? 'name=http' : clientInfo(req)));
    if (refusal !== undefined) throw new Problem(403, refusal.text, {}, 'NOPERM');
  }
}

/** Describes the client for ACL LOG; HTTP clients have no CLIENT LIST entry. */
export function clientInfo({ socket }: HttpRequest): string {
  return `addr=${socket.remoteAddress ?? '?'}:${socket.remotePort ?? 0} name=http`;
}

function isCrossOrigin(origin: string, host: string): boolean {
  return !/^https?:\/\//.test(origin) || origin.replace(/^https?:\/\//, '').toLowerCase() !== host.toLowerCase();
}

/** Whether the origin is neither the server's own nor in `allowed`. */
export function isForbiddenOrigin(origin: string, host: string, allowed: readonly string[]): boolean {
  return isCrossOrigin(origin, host) && !allowed.includes('*') && !allowed.includes(origin.toLowerCase());
}

/**
 * Applies CORS. An unlisted origin gets 403 for unsafe methods, and otherwise no CORS headers, so it cannot read the
 * response. Returns true after answering a preflight.
 */
export function applyCors(
  req: HttpRequest,
  res: HttpResponse,
  origin: string,
  host: string,
  allowed: readonly string[],
): boolean {
  const { method = '', headers } = req;
  if (!isCrossOrigin(origin, host)) return false;
  if (isForbiddenOrigin(origin, host, allowed)) {
    if (SAFE_METHODS.has(method)) return false;
    throw new Problem(403, `pages of ${origin} may not use this server; option http-cors-origins takes origins`);
  }
  res.setHeader('Access-Control-Allow-Origin', origin);
  res.setHeader('Vary', 'Origin');
  if (method !== 'OPTIONS' || headers['access-control-request-method'] === undefined) {
    res.setHeader('Access-Control-Expose-Headers', EXPOSED);
    return false;
  }
  res.writeHead(204, {
    'Access-Control-Allow-Methods': METHODS,
    'Access-Control-Allow-Headers': headers['access-control-request-headers'] ?? '*',
    'Access-Control-Max-Age': PREFLIGHT_SECONDS,
  });
  res.end();
  return true;
}

interface Credentials {
  readonly user: string;
  readonly password: Buffer;
}

/**
 * Parses Basic and Bearer credentials. User names are latin1 strings. Undefined for a missing or unsupported
 * Authorization header. A Bearer token is the default user's password, unless it has the form `name:password` and that
 * user exists.
 */
export function credentialsOf(header: string | undefined, users: Users): Credentials | undefined {
  if (header === undefined) return undefined;
  const match = /^(bearer|basic) +(\S+)$/i.exec(header);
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

/** The host's name or address in a Host header, in lower case and without the port. */
function hostName(header: string): string {
  const match = /^(\[[0-9a-f:.%]+\]|[^:]*)(?::\d*)?$/i.exec(header.trim());
  return (match?.[1] ?? '').toLowerCase().replace(/^\[|\]$/g, '');
}

/** The last Host header that is accepted whatever the options say. Most requests repeat it. */
let lastSafeHost = 'localhost';

/**
 * Checks the Host header, against DNS rebinding. A site can point its own name at the server to become same-origin, but
 * the Host header still carries that name. IP addresses cannot be rebound, so they are always accepted.
 */
export function isKnownHost(header: string, names: readonly string[]): boolean {
  if (header === lastSafeHost) return true;
  const name = hostName(header).replace(/\.$/, '');
  if (name === '') return false;
  if (name === 'localhost' || name.endsWith('.localhost') || isIP(name) !== 0) {
    lastSafeHost = header;
    return true;
  }
  return names.includes('*') || names.includes(name);
}
