/**
 * PUT, POST (create only) and DELETE of a key. Next: clients/in-process/client.ts sends the SET or DEL, and the
 * response is written here. ETag conditions go through handlers/compare-and-set/compare-and-set.ts to be atomic.
 */

import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import type { TrackingParts } from '../../acceptor/clients/tracking/parts.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import { MODULE_TYPE_ID } from '../../config/commands/module-types.js';
import { type CollectionType, collectionTypeOf } from '../../coordinator/handlers/compare-and-set/collection-types.js';
import {
  assertAllowed,
  type Change,
  compareAndSet,
  KEEP_EXPIRY,
} from '../../coordinator/handlers/compare-and-set/compare-and-set.js';
import type { Held } from '../../coordinator/handlers/compare-and-set/hold-key.js';
import { mediaTypeOf, readBody } from '../body.js';
import { readEdits } from '../json/edits/read.js';
import { walkJson, withoutBom } from '../json/walk.js';
import { Problem } from '../problem.js';
import { sendEmpty } from '../send.js';
import { checkParameters } from '../target.js';
import { collectionTagOf, conditionOf, etagInSlices, jsonTagOf, matches, type TagCondition } from './etag.js';
import { NOT_FOUND, sendMiss } from './get.js';
import { existsBesideWrite, KEYS_PATH, type KeyRequest } from './key-request.js';
import { refuseEncoding, requestedEncoding, requestedType } from './parameters.js';
import { ttlMs, ttlWords } from './ttl.js';

/** `.` and `..`, which clients resolve, encoded or not. */
const DOTS = /^(\.|%2e){1,2}$/i;

/**
 * The `Location` of a created key, escaped so that it survives URL normalization by clients. Empty for the keys `.` and
 * `..`, which no path reaches from every client.
 */
function locationHeader({ path, database }: KeyRequest): Record<string, string> {
  // Clients treat a backslash as a slash, and drop everything after `#`.
  let name = path.slice(KEYS_PATH.length).replace(/[\\#]/g, encodeURIComponent);
  if (DOTS.test(name)) return {};
  if (name.split('/').some((segment) => DOTS.test(segment))) name = name.replaceAll('/', '%2F');
  return { Location: `${KEYS_PATH}${name}${database === 0 ? '' : `?db=${database}`}` };
}

const FAILED = 'the key does not hold what the condition asks for';

export async function putKey(request: KeyRequest): Promise<void> {
  const { req, query, client, key } = request;
  checkParameters(query, 'db', 'ttl', 'type', 'encoding');
  if (req.headers['content-range'] !== undefined) throw new Problem(400, 'a part of a value can not be set');
  const ifMatch = conditionOf(req.headers['if-match'], 'If-Match');
  const ifNone = conditionOf(req.headers['if-none-match'], 'If-None-Match');
  const type = requestedType(query);
  if (type !== undefined) {
    const check = (held: Held) => checkConditions(request.context.server, held, ifMatch, ifNone);
    return putCollection(request, type, hasTags(ifMatch, ifNone), check);
  }
  const ttl = query?.get('ttl');
  const words = ttlWords(ttl);
  const [value, headers] = await readValue(request);
  if (hasTags(ifMatch, ifNone)) {
    const existed = await putIf(request, value, ttl, ifMatch, ifNone);
    sendStored(request, existed, headers);
    return;
  }
  if (ifMatch === '*' && ifNone === '*') throw new Problem(412, FAILED);
  if (ifNone === '*') words.push('NX');
  if (ifMatch === '*') words.push('XX');
  const set: Word[] = ['SET', key, value, ...words];
  const [existed, reply] = await Promise.all([existsBesideWrite(request), client.call(set)]);
  if (reply === null) throw new Problem(412, FAILED);
  sendStored(request, existed !== 0, headers);
}

export function sendStored(request: KeyRequest, existed: boolean, headers: Record<string, string>): void {
  if (existed) sendEmpty(request.res, 204, headers);
  else sendEmpty(request.res, 201, { ...locationHeader(request), ...headers });
}

/** Whether the conditions depend on the value, and not only on its existence. */
export function hasTags(ifMatch: TagCondition | undefined, ifNone: TagCondition | undefined): boolean {
  return typeof ifMatch === 'object' || typeof ifNone === 'object';
}

/** Replaces the key with the collection in the body, unless `check` throws. */
async function putCollection(
  request: KeyRequest,
  type: CollectionType,
  needsTag: boolean,
  check: (held: Held) => void | Promise<void>,
): Promise<void> {
  const { req, query, context } = request;
  const { server } = context;
  // Before `check`, which reveals whether the key exists.
  assertAllowed(server, request, type.add);
  const ttl = query?.get('ttl') ?? undefined;
  const lifetime = ttl === undefined || ttl === 'keep' ? undefined : ttlMs(ttl);
  const { httpBodyLimit, httpJsonLimit } = server.config.current;
  const body = await readBody(req, Math.min(httpBodyLimit, httpJsonLimit), server);
  const edits = await server.slices.run(readEdits(body, type, 'value', requestedEncoding(query)));
  let existed = false;
  const reads = needsTag ? 'digest' : 'type';
  const [, entryId] = await compareAndSet(server, request, reads, async (held): Promise<Change> => {
    await check(held);
    existed = held.type !== 0;
    const expiry = lifetime === undefined ? 0 : server.now() + lifetime;
    return { kind: 'replace', edits, expiry: ttl === 'keep' ? KEEP_EXPIRY : expiry };
  });
  sendStored(request, existed, entryId === null ? {} : { 'Ringshard-Entry': entryId });
}

/**
 * Reads the body. JSON is validated and loses its byte-order mark (RFC 8259, 8.1). The headers include an ETag only if
 * the value is stored exactly as sent (RFC 9110, 9.3.4).
 */
async function readValue({
  req,
  query,
  context,
}: KeyRequest): Promise<[value: Buffer, headers: Record<string, string>]> {
  refuseEncoding(query);
  const { httpBodyLimit, httpJsonLimit } = context.server.config.current;
  const isJson = mediaTypeOf(req) === 'application/json';
  const { server } = context;
  const value = await readBody(req, isJson ? Math.min(httpBodyLimit, httpJsonLimit) : httpBodyLimit, server);
  if (isJson) await server.slices.run(walkJson(value));
  const plain = isJson ? withoutBom(value) : value;
  if (plain !== value) return [plain, {}];
  const etag = await etagInSlices(server, value);
  return [value, etag === undefined ? {} : { ETag: etag }];
}

/** Sets the key if its current value meets the conditions. Returns whether it existed. */
async function putIf(
  request: KeyRequest,
  value: Buffer,
  ttl: string | null | undefined,
  ifMatch: TagCondition | undefined,
  ifNone: TagCondition | undefined,
): Promise<boolean> {
  const { context } = request;
  let existed = false;
  await compareAndSet(context.server, request, 'digest', async (held): Promise<Change> => {
    await checkConditions(context.server, held, ifMatch, ifNone);
    existed = held.type !== 0;
    return { kind: 'set', value, expiry: expiryOf(ttl, held, context.server.now()) };
  });
  return existed;
}

function expiryOf(ttl: string | null | undefined, held: Held, now: number): number | bigint {
  if (ttl === null || ttl === undefined) return 0;
  return ttl === 'keep' ? held.expiry : now + ttlMs(ttl);
}

function tagOfHeld(server: SchedulingParts, held: Held): ReturnType<typeof etagInSlices> {
  if (held.type === MODULE_TYPE_ID) return undefined;
  const type = collectionTypeOf(held.type);
  return type === undefined ? etagInSlices(server, held.value) : collectionTagOf(type, held.value);
}

/** Throws 412 if the current value does not meet the conditions. */
export async function checkConditions(
  server: SchedulingParts & TrackingParts,
  held: Held,
  ifMatch: TagCondition | undefined,
  ifNone: TagCondition | undefined,
): Promise<void> {
  const exists = held.type !== 0;
  const needsEtag = hasTags(ifMatch, ifNone);
  const etag = exists && needsEtag ? await tagOfHeld(server, held) : undefined;
  // The ETag of either representation identifies the value.
  const holds = (condition: TagCondition, weakly: boolean) =>
    exists && (matches(condition, etag, weakly) || matches(condition, jsonTagOf(etag), weakly));
  const fails = (ifMatch !== undefined && !holds(ifMatch, false)) || (ifNone !== undefined && holds(ifNone, true));
  if (fails) throw new Problem(412, FAILED);
}

/** POST: sets a key that must not exist. */
export async function createKey(request: KeyRequest): Promise<void> {
  const { req, query, client, key } = request;
  checkParameters(query, 'db', 'ttl', 'type', 'encoding');
  const words = ttlWords(query?.get('ttl'));
  const ifNone = conditionOf(req.headers['if-none-match'], 'If-None-Match');
  // If-Match requires an existing key, so it can never hold here.
  if (conditionOf(req.headers['if-match'], 'If-Match') !== undefined) throw new Problem(412, FAILED);
  const type = requestedType(query);
  if (type !== undefined) {
    return putCollection(request, type, false, (held) => {
      if (held.type !== 0) throw alreadyExists(ifNone);
    });
  }
  const [value, headers] = await readValue(request);
  const reply = await client.call(['SET', key, value, ...words, 'NX']);
  if (reply === null) throw alreadyExists(ifNone);
  sendStored(request, false, headers);
}

function alreadyExists(ifNone: TagCondition | undefined): Problem {
  return new Problem(ifNone === '*' ? 412 : 409, 'there is such a key already');
}

export async function deleteKey(request: KeyRequest): Promise<void> {
  const { req, res, query, context, client, key } = request;
  checkParameters(query, 'db');
  const ifMatch = conditionOf(req.headers['if-match'], 'If-Match');
  const ifNone = conditionOf(req.headers['if-none-match'], 'If-None-Match');
  if (ifMatch !== undefined || ifNone !== undefined) {
    const reads = hasTags(ifMatch, ifNone) ? 'digest' : 'string';
    await compareAndSet(context.server, request, reads, async (held): Promise<Change> => {
      await checkConditions(context.server, held, ifMatch, ifNone);
      if (held.type === 0) throw NOT_FOUND;
      return { kind: 'delete' };
    });
  } else if ((await client.call(['DEL', key])) === 0) return sendMiss(request);
  sendEmpty(res, 204);
}
