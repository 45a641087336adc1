/** GET and HEAD of a hash or set. get.ts comes here after WRONGTYPE, so a cluster has already confirmed the read. */
import { assertAllowed } from '../../acceptor/commands/multi-shard/compare-and-set.js';
import { dictTypeOf } from '../../acceptor/commands/multi-shard/dict-types.js';
import { elementsDigest, withHeld } from '../../acceptor/commands/multi-shard/hold-keys.js';
import { elementsJson } from '../json/elements.js';
import type { Encoding } from '../json/reply-text.js';
import { Problem } from '../problem.js';
import { sendChunks, sendEmpty } from '../send.js';
import { acceptsJson } from './accept.js';
import { dictTagOf, isNotModified } from './etag.js';
import type { KeyRequest } from './key-request.js';

/** Returns false, without a response, if the key is no longer a hash or set. */
export async function getDict(request: KeyRequest, encoding: Encoding): Promise<boolean> {
  const { req, res, context, database, key } = request;
  const { server } = context;
  const found = await withHeld(server, key, { database }, ({ type: id, expiry }, call) => {
    const type = dictTypeOf(id);
    if (type === undefined) return undefined;
    assertAllowed(server, request, type.read);
    if (!acceptsJson(req.headers.accept))
      throw new Problem(406, `a ${type.name} is available only as application/json`);
    // Both commands pin the same version, so the hold need not last until they end.
    return { type, expiry, replies: Promise.allSettled([elementsDigest(call), call(type.read.id)]) };
  });
  if (found === undefined) return false;
  const { type, expiry } = found;
  const [digest, elements] = await found.replies;
  if (elements.status === 'rejected') throw elements.reason;
  const text = await server.slices.run(elementsJson(elements.value, type, encoding));
  if (digest.status === 'rejected') throw digest.reason;
  const etag = dictTagOf(type, digest.value);
  if (text === undefined || etag === undefined) return false;
  const headers: Record<string, string> = {
    'Cache-Control': 'no-cache',
    Vary: 'Accept, Origin',
    'X-Content-Type-Options': 'nosniff',
    'Ringshard-Type': type.name,
    ETag: etag,
  };
  if (expiry !== 0) headers['Ringshard-TTL'] = (Math.max(Number(expiry) - server.now(), 0) / 1000).toFixed(3);
  if (isNotModified(req, etag)) sendEmpty(res, 304, headers);
  else await server.slices.run(sendChunks(res, text, headers));
  return true;
}
