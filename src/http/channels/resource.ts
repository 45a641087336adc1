/** Dispatches `/v1/channels`, `/v1/channels/{name}` and `/v1/tickets` by method. Next: events.ts or publish.ts. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { User } from '../../acceptor/acl/user.js';
import type { HttpContext } from '../context.js';
import { Problem } from '../problem.js';
import { sendEmpty, sendJson } from '../send.js';
import { checkParameters, type Target } from '../target.js';
import { listenToMany, listenToOne } from './events.js';
import { CHANNELS_PATH } from './names.js';
import { TICKET_SECONDS } from './tickets.js';

const MANY_PATH = CHANNELS_PATH.slice(0, -1);
export const TICKETS_PATH = '/v1/tickets';
export const SOCKET_PATH = '/v1/socket';

export function isChannelsPath(path: string): boolean {
  return path === MANY_PATH || path.startsWith(CHANNELS_PATH);
}

export async function serveChannels(
  context: HttpContext,
  req: IncomingMessage,
  res: ServerResponse,
  target: Target,
  user: User,
): Promise<void> {
  const isOne = target.path !== MANY_PATH;
  const allowed = isOne ? 'GET, HEAD, POST, OPTIONS' : 'GET, HEAD, OPTIONS';
  switch (checkMethod(req, res, allowed)) {
    case 'GET':
    case 'HEAD':
      if (isOne) listenToOne(context, req, res, target, user);
      else listenToMany(context, req, res, target, user);
      return;
    case 'POST': {
      const { servePublish } = await import('./publish.js');
      await servePublish(context, req, res, target, user);
    }
  }
}

export function serveTicket(
  { server, tickets }: HttpContext,
  req: IncomingMessage,
  res: ServerResponse,
  { query }: Target,
  user: User,
): void {
  if (checkMethod(req, res, 'POST, OPTIONS') !== 'POST') return;
  checkParameters(query);
  res.setHeader('Cache-Control', 'no-store');
  sendJson(res, 201, { ticket: tickets.issue(user, server.elapsed()), seconds: TICKET_SECONDS });
}

/** Returns the method, or undefined after answering OPTIONS. Throws 405 if it is not in `allowed`. */
function checkMethod({ method = '' }: IncomingMessage, res: ServerResponse, allowed: string): string | undefined {
  if (method === 'OPTIONS') {
    sendEmpty(res, 204, { Allow: allowed });
    return undefined;
  }
  if (!allowed.split(', ').includes(method)) throw new Problem(405, `there is no ${method} here`, { Allow: allowed });
  return method;
}
