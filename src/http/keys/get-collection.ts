/** GET and HEAD of a collection. get.ts comes here after WRONGTYPE, so a cluster has already confirmed the read. */
import { collectionTypeOf } from '../../acceptor/commands/multi-shard/collection-types.js';
import { assertAllowed } from '../../acceptor/commands/multi-shard/compare-and-set.js';
import { type CallOnKey, elementsDigest, type Held, withHeld } from '../../acceptor/commands/multi-shard/hold-keys.js';
import { parseReply } from '../../acceptor/internal/parse-reply.js';
import { elementsJson } from '../json/elements.js';
import type { Encoding } from '../json/reply-text.js';
import { Problem } from '../problem.js';
import { sendChunks, sendEmpty } from '../send.js';
import { acceptsJson } from './accept.js';
import { collectionTagOf, isNotModified } from './etag.js';
import type { KeyRequest } from './key-request.js';
import { checkPageParameters, pageOf } from './page.js';

/** Returns false, without a response, if the key is no longer a collection. */
export async function getCollection(request: KeyRequest, encoding: Encoding): Promise<boolean> {
  const { req, res, context, database, key } = request;
  const { server } = context;
  const found = await withHeld(server, key, { database }, (held, call) => startReading(request, held, call));
  if (found === undefined) return false;
  const { type, expiry, length, page } = found;
  const [digest, elements] = await found.replies;
  if (elements.status === 'rejected') throw elements.reason;
  const { text, count, next } = await server.slices.run(elementsJson(elements.value, type, encoding, page?.limit));
  if (digest.status === 'rejected') throw digest.reason;
  const etag = collectionTagOf(type, digest.value);
  // A hold does not stop the key from expiring.
  if (page === undefined && (etag === undefined || (count === 0 && (type.name !== 'stream' || length !== 0))))
    return false;
  const headers: Record<string, string> = {
    'Cache-Control': 'no-cache',
    Vary: 'Accept, Origin',
    'X-Content-Type-Options': 'nosniff',
    'Ringshard-Type': type.name,
    'Ringshard-Length': String(page === undefined ? count : length),
  };
  if (etag !== undefined) headers.ETag = etag;
  if (page !== undefined && next !== undefined) headers.Link = `<?${page.next(next)}>; rel="next"`;
  if (expiry !== 0) headers['Ringshard-TTL'] = (Math.max(Number(expiry) - server.now(), 0) / 1000).toFixed(3);
  if (isNotModified(req, etag)) sendEmpty(res, 304, headers);
  else await server.slices.run(sendChunks(res, text, headers));
  return true;
}

/** The long commands pin the same version, so the hold need not last until they end. */
async function startReading(request: KeyRequest, { type: id, expiry }: Held, call: CallOnKey) {
  const { req, query, context } = request;
  const type = collectionTypeOf(id);
  if (type === undefined) return undefined;
  assertAllowed(context.server, request, type.read);
  if (!acceptsJson(req.headers.accept)) throw new Problem(406, `a ${type.name} is available only as application/json`);
  const length = type.isOrdered ? (parseReply((await call(type.count.id)).payload, []) as number) : 0;
  const page = checkPageParameters(query, type.name) ? pageOf(query, type, length) : undefined;
  const args = (page?.args ?? type.all).map((word) => Buffer.from(String(word)));
  // A page has no ETag, which would take reading the whole value.
  const digest = page === undefined ? elementsDigest(call) : undefined;
  const replies = Promise.allSettled([digest, call((page?.command ?? type.read).id, ...args)]);
  return { type, expiry, length, page, replies };
}
