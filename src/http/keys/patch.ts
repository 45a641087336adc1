/** PATCH of a key: atomically applies a JSON Merge Patch (RFC 7396) to a string, or edits to a collection. */

import type { Steps } from '../../acceptor/scheduling/slices.js';
import { asBuffer } from '../../base/system/bytes.js';
import { MODULE_TYPE_ID } from '../../config/commands/module-types.js';
import { type CollectionType, collectionTypeOf } from '../../coordinator/handlers/compare-and-set/collection-types.js';
import {
  type Change,
  compareAndSet,
  type Edits,
  KEEP_EXPIRY,
} from '../../coordinator/handlers/compare-and-set/compare-and-set.js';
import { mediaTypeOf, readBody } from '../body.js';
import { readEdits } from '../json/edits/read.js';
import { mergePatch } from '../json/merge-patch.js';
import { type Patch, readPatch } from '../json/patch.js';
import { Problem } from '../problem.js';
import { checkParameters } from '../target.js';
import { collectionTagOf, conditionOf, etagInSlices } from './etag.js';
import { NOT_FOUND } from './get.js';
import type { KeyRequest } from './key-request.js';
import { refuseEncoding, requestedEncoding, requestedType } from './parameters.js';
import { checkConditions, hasTags, sendStored } from './put.js';
import { ttlMs } from './ttl.js';

export const MERGE_PATCH = 'application/merge-patch+json';

export async function patchKey(request: KeyRequest): Promise<void> {
  const { req, query, context } = request;
  checkParameters(query, 'db', 'encoding', 'type', 'ttl');
  const type = mediaTypeOf(req);
  if (type !== MERGE_PATCH) {
    throw new Problem(415, `PATCH takes ${MERGE_PATCH}, not '${type}'`, { 'Accept-Patch': MERGE_PATCH });
  }
  const ifMatch = conditionOf(req.headers['if-match'], 'If-Match');
  const ifNone = conditionOf(req.headers['if-none-match'], 'If-None-Match');
  const wanted = requestedType(query);
  const ttl = query?.get('ttl') ?? 'keep';
  const lifetime = ttl === 'keep' ? undefined : ttlMs(ttl);
  const { server } = context;
  const limit = server.config.current.httpJsonLimit;
  const patch = await server.slices.run(readPatch(await readBody(req, limit, server)));
  const reads = hasTags(ifMatch, ifNone) ? 'digest' : 'string';
  let collection: CollectionType | undefined;
  let etag: string | undefined;
  let existed = false;
  const [digest, entryId] = await compareAndSet(server, request, reads, async (held): Promise<Change> => {
    existed = held.type !== 0;
    collection = typeToPatch(held.type, wanted, query?.has('type') === true);
    await checkConditions(server, held, ifMatch, ifNone);
    const expiry = lifetime === undefined ? undefined : server.now() + lifetime;
    if (collection !== undefined) {
      const edits = await server.slices.run(readEdits(patch.source, collection, 'patch', requestedEncoding(query)));
      const kind = kindOf(edits, existed, wanted !== undefined && (ifMatch ?? ifNone) === undefined);
      return { kind, edits, expiry: expiry ?? KEEP_EXPIRY };
    }
    refuseEncoding(query);
    if (held.value.byteLength > limit) {
      throw new Problem(409, `the value is longer than the ${limit} bytes that are allowed`);
    }
    const value = await server.slices.run(merged(held.value, patch));
    etag = await etagInSlices(server, value);
    return { kind: 'set', value, expiry: expiry ?? held.expiry, amends: true };
  });
  if (collection !== undefined) etag = collectionTagOf(collection, digest);
  const headers: Record<string, string> = etag === undefined ? {} : { ETag: etag };
  if (entryId !== null) headers['Ringshard-Entry'] = entryId;
  sendStored(request, existed, headers);
}

/** Undefined stands for a string, in `wanted` too. */
function typeToPatch(
  heldType: number,
  wanted: CollectionType | undefined,
  mustMatch: boolean,
): CollectionType | undefined {
  if (heldType === 0 && wanted === undefined) throw NOT_FOUND;
  if (heldType === MODULE_TYPE_ID) throw new Problem(409, 'a key of this type cannot be patched', {}, 'WRONGTYPE');
  const type = heldType === 0 ? wanted : collectionTypeOf(heldType);
  if (mustMatch && type !== wanted)
    throw new Problem(409, `the key holds a ${type?.name ?? 'string'}`, {}, 'WRONGTYPE');
  return type;
}

function kindOf({ type, commands }: Edits, exists: boolean, ignoresExistence: boolean): 'edit' | 'replace' | 'upsert' {
  const adds = commands.some(({ flags }) => flags.has('denyoom'));
  if (!exists && !adds) throw NOT_FOUND;
  // A queue's key comes and goes all the time, which must not count as a conflict.
  if (ignoresExistence && adds && type.isOrdered) return 'upsert';
  return exists ? 'edit' : 'replace';
}

function* merged(value: Uint8Array, patch: Patch): Steps<Buffer> {
  try {
    return yield* mergePatch(asBuffer(value), patch);
  } catch (error) {
    throw error instanceof Problem && error.status === 400 ? new Problem(409, 'the value is no JSON document') : error;
  }
}
