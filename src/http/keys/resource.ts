/**
 * Dispatches `/v1/keys/{key}` by method. This is the hot path, so it bypasses Hono. Next: get.ts, put.ts (PUT, POST,
 * DELETE), patch.ts or verbs.ts.
 */

import type { User } from '../../acceptor/acl/user.js';
import type { HttpContext } from '../context.js';
import type { HttpRequest, HttpResponse } from '../messages.js';
import { Problem } from '../problem.js';
import { sendEmpty } from '../send.js';
import type { Target } from '../target.js';
import { getKey } from './get.js';
import { type KeyRequest, keyRequestOf, type Verb } from './key-request.js';
import { MERGE_PATCH, patchKey } from './patch.js';
import { createKey, deleteKey, putKey } from './put.js';

type Handler = (request: KeyRequest) => Promise<void>;

const METHODS: Readonly<Record<string, Handler>> = {
  GET: getKey,
  HEAD: getKey,
  PUT: putKey,
  POST: createKey,
  DELETE: deleteKey,
  PATCH: patchKey,
};
const ALLOW = [...Object.keys(METHODS), 'OPTIONS'].join(', ');

/** Throws or rejects with a Problem or the command's ReplyError. */
export function serveKey(
  context: HttpContext,
  req: HttpRequest,
  res: HttpResponse,
  target: Target,
  user: User,
): Promise<void> {
  const { method = '' } = req;
  if (method === 'OPTIONS') {
    sendEmpty(res, 204, { Allow: ALLOW, 'Accept-Patch': MERGE_PATCH });
    return Promise.resolve();
  }
  const handler = METHODS[method];
  if (handler === undefined) throw new Problem(405, `a key has no ${method}`, { Allow: ALLOW });
  const request = keyRequestOf(context, req, res, target, user);
  const { 'if-match': ifMatch, 'if-none-match': ifNone } = req.headers;
  if (request.verb !== undefined && (ifMatch ?? ifNone) !== undefined) {
    throw new Problem(400, `:${request.verb} takes no conditions; PUT and PATCH do`);
  }
  return request.verb === undefined ? handler(request) : serveVerb(request, request.verb);
}

async function serveVerb(request: KeyRequest, verb: Verb): Promise<void> {
  // Only the verbs need zod; loading it lazily speeds up startup.
  const verbs: Readonly<Record<Verb, Handler>> = await import('./verbs.js');
  await verbs[verb](request);
}
