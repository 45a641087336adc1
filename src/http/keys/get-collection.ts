/** GET and HEAD of a collection. get.ts comes here after WRONGTYPE, so a cluster has already confirmed the read. */

import { InternalResult } from '../../acceptor/internal/internal-result.js';
import { inspectKey } from '../../coordinator/handlers/compare-and-set/at-owner.js';
import { type CollectionType, collectionTypeOf } from '../../coordinator/handlers/compare-and-set/collection-types.js';
import { assertAllowed, assertInShards } from '../../coordinator/handlers/compare-and-set/compare-and-set.js';
import {
  type CallOnKey,
  elementsDigest,
  type Held,
  lengthOf,
  withHeld,
} from '../../coordinator/handlers/compare-and-set/hold-key.js';
import { elementsJson } from '../json/elements.js';
import type { Encoding } from '../json/reply-text.js';
import { Problem } from '../problem.js';
import { sendChunks, sendEmpty } from '../send.js';
import { acceptsJson } from './accept.js';
import { collectionTagOf, isNotModified } from './etag.js';
import type { KeyRequest } from './key-request.js';
import { checkPageParameters, type Page, pageOf } from './page.js';

/** After this many, a page of a collection that keeps growing is placed by its length a moment ago. */
const TRIES_MAX = 3;

/** Returns false, without a response, if the key is no longer a collection. */
export async function getCollection(request: KeyRequest, encoding: Encoding): Promise<boolean> {
  const { req, res, context, database, key } = request;
  const { server } = context;
  assertInShards(request, 'GET of collections');
  const found = server.routing.isDivided
    ? await readAtOwner(request)
    : await withHeld(server, key, { database }, (held, call) => startReading(request, held, call));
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
  };
  if (type.count !== undefined) headers['Ringshard-Length'] = String(page === undefined ? count : length);
  if (etag !== undefined) headers.ETag = etag;
  if (page !== undefined && next !== undefined) headers.Link = `<?${page.next(next)}>; rel="next"`;
  if (expiry !== 0) headers['Ringshard-TTL'] = (Math.max(Number(expiry) - server.now(), 0) / 1000).toFixed(3);
  if (isNotModified(req, etag)) sendEmpty(res, 304, headers);
  else await server.slices.run(sendChunks(res, text, headers));
  return true;
}

/** The long commands pin the same version, so the hold need not last until they end. */
async function startReading(request: KeyRequest, { type: id, expiry }: Held, call: CallOnKey) {
  const type = readableType(request, id);
  if (type === undefined) return undefined;
  const length = type.isOrdered ? await lengthOf(type, call) : 0;
  const page = requestedPage(request, type, length);
  const args = (page?.args ?? type.all).map((word) => Buffer.from(String(word)));
  // A page has no ETag, which would take reading the whole value.
  const digest = page === undefined ? elementsDigest(call) : undefined;
  const replies = Promise.allSettled([digest, call((page?.command ?? type.read).id, ...args)]);
  return { type, expiry, length, page, replies };
}

/** In a cluster of several groups. The page follows from the length, so it reads again until that has not changed. */
async function readAtOwner(request: KeyRequest): ReturnType<typeof startReading> {
  const { server } = request.context;
  let seen = await inspectKey(server, request, 'type');
  for (let tries = 1; ; tries++) {
    const type = readableType(request, seen.type);
    if (type === undefined) return undefined;
    const page = requestedPage(request, type, seen.length);
    const read = [(page?.command ?? type.read).name, ...(page?.args ?? type.all)];
    const found = await inspectKey(server, request, page === undefined ? 'digest' : 'type', read);
    const { expiry, length, value, elements } = found;
    if (found.type === seen.type && (page === undefined || length === seen.length || tries >= TRIES_MAX)) {
      const replies = Promise.allSettled([page === undefined ? value : undefined, new InternalResult([elements])]);
      return { type, expiry, length, page, replies };
    }
    seen = found;
  }
}

/** Undefined unless `id` is a collection's type. */
function readableType(request: KeyRequest, id: number): CollectionType | undefined {
  const type = collectionTypeOf(id);
  if (type === undefined) return undefined;
  assertAllowed(request.context.server, request, type.read);
  if (acceptsJson(request.req.headers.accept)) return type;
  throw new Problem(406, `a ${type.name} is available only as application/json`);
}

function requestedPage({ query }: KeyRequest, type: CollectionType, length: number): Page | undefined {
  return checkPageParameters(query, type.name) ? pageOf(query, type, length) : undefined;
}
