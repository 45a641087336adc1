/** What every request has to pass: the name it was sent to, the page it comes from, who sends it. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { User } from '../acceptor/acl/user.js';
import type { Access } from '../acceptor/clients/access.js';
import { isLoopback } from '../acceptor/clients/client.js';
import type { ClientParts } from '../acceptor/clients/parts.js';
import type { Environment } from '../acceptor/environment.js';
import { type Command, commandByFullName } from '../commands/table.js';
import { hostName, isKnownHost } from './hosts.js';
import { credentialsOf } from './password.js';
import { Problem } from './problem.js';
import { SERVER, type Target } from './target.js';

export const METHODS = 'GET, HEAD, PUT, POST, DELETE, PATCH, OPTIONS';
const EXPOSED = 'ETag, Location, Content-Range, Accept-Ranges, Ringshard-TTL';
const PREFLIGHT_SECONDS = '600';
const OPEN_PATHS: ReadonlySet<string> = new Set(['/livez', '/readyz', '/healthz']);
const SAFE_METHODS: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS']);

/**
 * Throws a Problem for what may not pass. Who has asked; undefined if the request has been answered. A ticket
 * stands for the name and the password of its user.
 */
export function passGate(
  { access, config }: Environment & ClientParts,
  req: IncomingMessage,
  res: ServerResponse,
  target: Target,
  ticketOf?: User,
): User | undefined {
  const { httpHosts, protectedMode } = config.current;
  const { origin } = req.headers;
  const host = hostOf(req, target);
  if (hasSeveralHosts(req)) throw new Problem(400, 'a request has one Host');
  if (host !== undefined && !isKnownHost(host, httpHosts)) {
    throw new Problem(421, `'${hostName(host)}' is no name of this server; option http-hosts takes more names`);
  }
  if (origin !== undefined && passOrigin(req, res, origin, host ?? '', config.current.httpCorsOrigins))
    return undefined;
  if (isOpen(req, target)) return access.users.default;
  if (ticketOf !== undefined) return ticketOf;
  if (protectedMode && access.users.default.noPassword && !isLoopback(req.socket.remoteAddress)) {
    throw new Problem(403, 'without a password only clients on this machine are served (protected-mode)');
  }
  const user = userOf(access, req);
  if (user !== undefined) return user;
  throw new Problem(401, 'the password of the server, or of one of its users, is needed');
}

/**
 * The name that a request was sent to: that of a whole address counts, whatever the header says (RFC 9112, 3.2.2). Undefined for one
 * in HTTP/1.0 that names none, as load balancers send it to see whether the server is there: no browser does.
 */
export function hostOf({ headers, httpVersion }: IncomingMessage, target: Target): string | undefined {
  return target.host ?? headers.host ?? (httpVersion === '1.0' ? undefined : '');
}

/** What tells nothing of the data, and is asked by whoever watches over the server without a password. */
function isOpen({ method }: IncomingMessage, { path }: Target): boolean {
  return OPEN_PATHS.has(path) || (method === 'OPTIONS' && (path === '/' || path === SERVER));
}

/** Node takes the first; somebody between the client and here may have gone by another one. */
function hasSeveralHosts({ rawHeaders }: IncomingMessage): boolean {
  let hosts = 0;
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const name = rawHeaders[i] as string;
    if (name.length === 4 && name.toLowerCase() === 'host') hosts++;
  }
  return hosts > 1;
}

/** The user whose name and password were given; without them the default user, if it needs none. */
function userOf(access: Access, req: IncomingMessage): User | undefined {
  const given = credentialsOf(req.headers.authorization, access.users);
  if (given !== undefined) return access.userOf(given.user, given.password, 'HTTP', () => clientInfo(req));
  return access.users.default.isOpen ? access.users.default : undefined;
}

/** Throws a Problem if the user may not run what a page is made of. */
export function assertMayRun(
  access: Access,
  user: User,
  req: IncomingMessage | undefined,
  ...names: readonly string[]
): void {
  for (const name of names) {
    const command = commandByFullName(name) as Command;
    const refusal = access.refusalTo(user, command, [], () => (req === undefined ? 'name=http' : clientInfo(req)));
    if (refusal !== undefined) throw new Problem(403, refusal.text, {}, 'NOPERM');
  }
}

/** Of somebody who has no line in CLIENT LIST. */
function clientInfo({ socket }: IncomingMessage): string {
  return `addr=${socket.remoteAddress ?? '?'}:${socket.remotePort ?? 0} name=http`;
}

/** Whether a page is from elsewhere: its origin is not the server's own. */
function isElsewhere(origin: string, host: string): boolean {
  return !/^https?:\/\//.test(origin) || origin.replace(/^https?:\/\//, '').toLowerCase() !== host.toLowerCase();
}

/** Whether a page is from elsewhere, and from none of the origins that were named. */
export function isForeign(origin: string, host: string, allowed: readonly string[]): boolean {
  return isElsewhere(origin, host) && !allowed.includes('*') && !allowed.includes(origin.toLowerCase());
}

/** A page of another origin may do nothing, and read nothing, unless it was named. */
function passOrigin(
  req: IncomingMessage,
  res: ServerResponse,
  origin: string,
  host: string,
  allowed: readonly string[],
): boolean {
  const { method = '', headers } = req;
  if (!isElsewhere(origin, host)) return false;
  if (isForeign(origin, host, allowed)) {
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
