/** PATCH of a key: atomically applies a JSON Merge Patch (RFC 7396) to a string, or edits to a hash or set. */

import { type Change, compareAndSet, KEEP_EXPIRY } from '../../acceptor/commands/multi-shard/compare-and-set.js';
import { type DictType, dictTypeOf } from '../../acceptor/commands/multi-shard/dict-types.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { mediaTypeOf, readBody } from '../body.js';
import { readEdits } from '../json/edits.js';
import { mergePatch } from '../json/merge-patch.js';
import { type Patch, readPatch } from '../json/patch.js';
import { Problem } from '../problem.js';
import { sendEmpty } from '../send.js';
import { checkParameters } from '../target.js';
import { conditionOf, dictTagOf, etagInSlices } from './etag.js';
import { notFound } from './get.js';
import type { KeyRequest } from './key-request.js';
import { refuseEncoding, requestedEncoding } from './parameters.js';
import { checkConditions, hasTags } from './put.js';

export const MERGE_PATCH = 'application/merge-patch+json';

export async function patchKey(request: KeyRequest): Promise<void> {
  const { req, res, query, context } = request;
  checkParameters(query, 'db', 'encoding');
  const type = mediaTypeOf(req);
  if (type !== MERGE_PATCH) {
    throw new Problem(415, `PATCH takes ${MERGE_PATCH}, not '${type}'`, { 'Accept-Patch': MERGE_PATCH });
  }
  const ifMatch = conditionOf(req.headers['if-match'], 'If-Match');
  const ifNone = conditionOf(req.headers['if-none-match'], 'If-None-Match');
  const limit = context.server.config.current.httpJsonLimit;
  const { slices } = context.server;
  const body = await readBody(req, limit, context.server);
  const patch = await slices.run(readPatch(body));
  const reads = hasTags(ifMatch, ifNone) ? 'digest' : 'string';
  let dictType: DictType | undefined;
  let etag: string | undefined;
  const digest = await compareAndSet(context.server, request, reads, async (held): Promise<Change> => {
    if (held.type === 0) throw notFound();
    await checkConditions(context.server, held, ifMatch, ifNone);
    dictType = dictTypeOf(held.type);
    if (dictType !== undefined) {
      const edits = await slices.run(readEdits(body, dictType, 'patch', requestedEncoding(query)));
      return { kind: 'edit', edits, expiry: KEEP_EXPIRY };
    }
    refuseEncoding(query);
    if (held.value.byteLength > limit) {
      throw new Problem(409, `the value is longer than the ${limit} bytes that are allowed`);
    }
    const value = await slices.run(merged(held.value, patch));
    etag = await etagInSlices(context.server, value);
    return { kind: 'set', value, expiry: held.expiry };
  });
  if (dictType !== undefined) etag = dictTagOf(dictType, digest);
  sendEmpty(res, 204, etag === undefined ? {} : { ETag: etag });
}

function* merged({ buffer, byteOffset, byteLength }: Uint8Array, patch: Patch): Steps<Buffer> {
  try {
    return yield* mergePatch(Buffer.from(buffer, byteOffset, byteLength), patch);
  } catch (error) {
    throw error instanceof Problem && error.status === 400 ? new Problem(409, 'the value is no JSON document') : error;
  }
}
