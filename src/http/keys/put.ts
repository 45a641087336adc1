/**
 * PUT, POST (create only) and DELETE of a key. Next: acceptor/in-process/client.ts sends the SET or DEL, and the
 * response is written here. ETag conditions go through acceptor/commands/multi-shard/compare-and-set.ts to be atomic.
 */

import { type Change, compareAndSet, type Held } from '../../acceptor/commands/multi-shard/compare-and-set.js';
import type { Word } from '../../acceptor/in-process/request-writer.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import type { TrackingParts } from '../../acceptor/tracking/parts.js';
import { mediaTypeOf, readBody } from '../body.js';
import { walkJson, withoutBom } from '../json/walk.js';
import { Problem } from '../problem.js';
import { sendEmpty } from '../send.js';
import { checkParameters } from '../target.js';
import { conditionOf, etagInSlices, jsonTagOf, matches, type TagCondition } from './etag.js';
import { notFound } from './get.js';
import type { KeyRequest } from './key-request.js';
import { locationHeader } from './location.js';
import { ttlMs, ttlWords } from './ttl.js';

const FAILED = 'the key does not hold what the condition asks for';

export async function putKey(request: KeyRequest): Promise<void> {
  const { req, query, client, key } = request;
  checkParameters(query, 'db', 'ttl');
  if (req.headers['content-range'] !== undefined) throw new Problem(400, 'a part of a value can not be set');
  const ifMatch = conditionOf(req.headers['if-match'], 'If-Match');
  const ifNone = conditionOf(req.headers['if-none-match'], 'If-None-Match');
  const ttl = query?.get('ttl');
  const words = ttlWords(ttl);
  const [value, headers] = await readValue(request);
  if (isList(ifMatch) || isList(ifNone)) {
    const existed = await putIf(request, value, ttl, ifMatch, ifNone);
    sendStored(request, existed, headers);
    return;
  }
  if (ifMatch === '*' && ifNone === '*') throw new Problem(412, FAILED);
  if (ifNone === '*') words.push('NX');
  if (ifMatch === '*') words.push('XX');
  const set: Word[] = ['SET', key, value, ...words];
  const [existed, reply] = await Promise.all([client.call(['EXISTS', key]), client.call(set)]);
  if (reply === null) throw new Problem(412, FAILED);
  sendStored(request, existed === 1, headers);
}

function sendStored(request: KeyRequest, existed: boolean, headers: Record<string, string>): void {
  if (existed) sendEmpty(request.res, 204, headers);
  else sendEmpty(request.res, 201, { ...locationHeader(request), ...headers });
}

function isList(condition: TagCondition | undefined): boolean {
  return typeof condition === 'object';
}

/**
 * Reads the body. JSON is validated and loses its byte-order mark (RFC 8259, 8.1). The headers include an ETag only if
 * the value is stored exactly as sent (RFC 9110, 9.3.4).
 */
async function readValue({ req, context }: KeyRequest): Promise<[value: Buffer, headers: Record<string, string>]> {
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
  const { context, client, database, key } = request;
  let existed = false;
  await compareAndSet(context.server, client, database, key, async (held): Promise<Change> => {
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

/** Throws 412 if the current value does not meet the conditions. */
export async function checkConditions(
  server: SchedulingParts & TrackingParts,
  held: Held,
  ifMatch: TagCondition | undefined,
  ifNone: TagCondition | undefined,
): Promise<void> {
  const exists = held.type !== 0;
  const needsEtag = isList(ifMatch) || isList(ifNone);
  const etag = exists && needsEtag ? await etagInSlices(server, held.value) : undefined;
  // The ETag of either representation identifies the value.
  const holds = (condition: TagCondition, weakly: boolean) =>
    exists && (matches(condition, etag, weakly) || matches(condition, jsonTagOf(etag), weakly));
  const fails = (ifMatch !== undefined && !holds(ifMatch, false)) || (ifNone !== undefined && holds(ifNone, true));
  if (fails) throw new Problem(412, FAILED);
}

/** POST: sets a key that must not exist. */
export async function createKey(request: KeyRequest): Promise<void> {
  const { req, query, client, key } = request;
  checkParameters(query, 'db', 'ttl');
  const words = ttlWords(query?.get('ttl'));
  const ifNone = conditionOf(req.headers['if-none-match'], 'If-None-Match');
  // If-Match requires an existing key, so it can never hold here.
  if (conditionOf(req.headers['if-match'], 'If-Match') !== undefined) throw new Problem(412, FAILED);
  const [value, headers] = await readValue(request);
  const reply = await client.call(['SET', key, value, ...words, 'NX']);
  if (reply === null) throw new Problem(ifNone === '*' ? 412 : 409, 'there is such a key already');
  sendStored(request, false, headers);
}

export async function deleteKey(request: KeyRequest): Promise<void> {
  const { req, res, query, context, client, database, key } = request;
  checkParameters(query, 'db');
  const ifMatch = conditionOf(req.headers['if-match'], 'If-Match');
  const ifNone = conditionOf(req.headers['if-none-match'], 'If-None-Match');
  if (ifMatch !== undefined || ifNone !== undefined) {
    await compareAndSet(context.server, client, database, key, async (held): Promise<Change> => {
      await checkConditions(context.server, held, ifMatch, ifNone);
      if (held.type === 0) throw notFound();
      return { kind: 'delete' };
    });
  } else if ((await client.call(['DEL', key])) === 0) throw notFound();
  sendEmpty(res, 204);
}
