/** GET and HEAD of a key. Next: clients/in-process/client.ts sends the commands. */
import { isUtf8 } from 'node:buffer';
import { ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { JsonText } from '../json/reply-text.js';
import { walkJson, withoutBom } from '../json/walk.js';
import { PROBLEM_TYPE, Problem } from '../problem.js';
import { checkParameters } from '../target.js';
import { formOf } from './accept.js';
import { etagInSlices, isNotModified, jsonTagOf, TAGGED_MAX } from './etag.js';
import { getCollection } from './get-collection.js';
import { getModuleValue } from './get-module.js';
import type { KeyRequest } from './key-request.js';
import { checkPageParameters, PAGE_PARAMETERS } from './page.js';
import { requestedEncoding } from './parameters.js';

/** Flat arrays of names and values are the header form that Node handles fastest. */
const FIXED = ['Cache-Control', 'no-cache', 'Accept-Ranges', 'bytes', 'Vary', 'Accept, Origin'];
const BYTES = ['Content-Type', 'application/octet-stream', 'X-Content-Type-Options', 'nosniff'];
const JSON_TYPE = ['Content-Type', 'application/json', 'X-Content-Type-Options', 'nosniff'];

/** A value up to this size is passed as a string, so `node:http` joins it to the head. That halves the kernel time. */
const INLINE_MAX = 4096;

/** Attempts to read a value whose type, or for a range whose length, keeps changing. */
const TRIES = 3;

export const NOT_FOUND: Problem = new Problem(404, 'there is no such key');
const MISS_BODY = Buffer.from(NOT_FOUND.body);
const MISS_HEADERS = ['Content-Type', PROBLEM_TYPE, 'Content-Length', String(MISS_BODY.length)];

export async function getKey(request: KeyRequest, attempt = 1): Promise<void> {
  const { req, query, client, key } = request;
  if (query !== undefined) checkParameters(query, 'db', 'encoding', ...PAGE_PARAMETERS);
  const { headers, method } = req;
  const form = formOf(headers.accept);
  if (form === undefined) throw new Problem(406, 'a value can be had as application/octet-stream or application/json');
  try {
    if (method === 'HEAD' || (wantsPart(req) && form === 'bytes')) {
      const [length, ttlMs] = await client.callBoth(['STRLEN', key], ['PTTL', key]);
      if ((length as number) > TAGGED_MAX) {
        if (form === 'json') throw tooLongForJson();
        checkPageParameters(query, 'string');
        return sendLong(request, length as number, ttlMs as number);
      }
    }
    const [value, ttlMs] = await client.callBoth(['GET', key], ['PTTL', key]);
    if (value === null) return sendMiss(request);
    checkPageParameters(query, 'string');
    const tagging = etagInSlices(request.context.server, value as Buffer);
    const etag = typeof tagging === 'object' ? await tagging : tagging;
    if (form === 'bytes') return send(request, value as Buffer, BYTES, etag, ttlMs as number);
    const body = await request.context.server.slices.run(jsonForm(value as Buffer));
    send(request, body, JSON_TYPE, body === value ? etag : jsonTagOf(etag), ttlMs as number);
  } catch (error) {
    return getOtherType(request, error, attempt);
  }
}

function wantsPart({ headers, method }: KeyRequest['req']): boolean {
  return headers.range !== undefined && method === 'GET';
}

/** Continues after reading the key as a string has failed. */
async function getOtherType(request: KeyRequest, error: unknown, attempt: number): Promise<void> {
  if (!(error instanceof ReplyError) || error.code !== 'WRONGTYPE') throw error;
  if (await getCollection(request, requestedEncoding(request.query))) return;
  if (await getModuleValue(request)) return;
  if (attempt === TRIES) throw new Problem(503, 'the type of the key keeps changing', { 'Retry-After': '1' });
  return getKey(request, attempt + 1);
}

/** Responds with the value (200), a range (206) or 304. */
function send(
  request: KeyRequest,
  body: Buffer,
  type: readonly string[],
  etag: string | undefined,
  ttlMs: number,
): void {
  const { req, res } = request;
  const headers = headersOf(etag, ttlMs);
  if (isNotModified(req, etag)) {
    res.writeHead(304, headers);
    res.end();
    return;
  }
  headers.push(...type);
  const ifRange = req.headers['if-range'];
  const range =
    wantsPart(req) && (ifRange === undefined || ifRange === etag) ? rangeFor(request, body.length) : undefined;
  if (range !== undefined) {
    writePart(request, body.subarray(range.start, range.end + 1), range, body.length, headers);
    return;
  }
  headers.push('Content-Length', String(body.length));
  sendWhole(request, 200, headers, body);
}

/** Like throwing NOT_FOUND, which would cost as much as the rest of the request. */
export function sendMiss(request: KeyRequest): void {
  if (!request.req.complete) throw NOT_FOUND;
  sendWhole(request, 404, MISS_HEADERS, MISS_BODY);
}

function sendWhole({ req, res }: KeyRequest, status: number, headers: string[], body: Buffer): void {
  res.writeHead(status, headers);
  if (req.method === 'HEAD') res.end();
  else if (body.length > INLINE_MAX || 'wholeBody' in req) res.end(body);
  else res.end(body.toString('latin1'), 'latin1');
}

/** Headers common to 200, 206 and 304. `ttlMs` is negative if the key does not expire. */
function headersOf(etag: string | undefined, ttlMs: number): string[] {
  const headers = FIXED.slice();
  if (etag !== undefined) headers.push('ETag', etag);
  if (ttlMs >= 0) headers.push('Ringshard-TTL', (ttlMs / 1000).toFixed(3));
  return headers;
}

function rangeFor({ req }: KeyRequest, length: number): ByteRange | undefined {
  const range = rangeOf(req.headers.range as string, length);
  if (range === 'none') {
    throw new Problem(416, `the value has ${length} bytes`, { 'Content-Range': `bytes */${length}` });
  }
  return range;
}

function writePart(
  { res }: KeyRequest,
  part: Buffer,
  { start, end }: ByteRange,
  length: number,
  headers: readonly string[],
): void {
  const range = ['Content-Range', `bytes ${start}-${end}/${length}`, 'Content-Length', String(part.length)];
  res.writeHead(206, [...headers, ...range]);
  res.end(part);
}

/** Serves HEAD or Range for a value too long for an ETag, reading only the bytes to be sent. */
async function sendLong(request: KeyRequest, first: number, ttlMs: number): Promise<void> {
  const { client, key, req, res } = request;
  const headers = headersOf(undefined, ttlMs);
  if (isNotModified(req, undefined)) {
    res.writeHead(304, headers).end();
    return;
  }
  headers.push(...BYTES);
  if (req.method === 'HEAD') {
    res.writeHead(200, [...headers, 'Content-Length', String(first)]).end();
    return;
  }
  let length = first;
  for (let attempt = 0; attempt < TRIES; attempt++) {
    // Without an ETag, If-Range can never match.
    const range = req.headers['if-range'] === undefined ? rangeFor(request, length) : undefined;
    const { start, end } = range ?? { start: 0, end: length - 1 };
    const [part, now] = await client.callBoth(['GETRANGE', key, start, end], ['STRLEN', key]);
    if (now === 0) throw NOT_FOUND;
    if (now === length && (part as Buffer).length === end - start + 1) {
      if (range !== undefined) writePart(request, part as Buffer, range, length, headers);
      else res.writeHead(200, [...headers, 'Content-Length', String(length)]).end(part as Buffer);
      return;
    }
    length = now as number;
  }
  throw new Problem(503, 'the value changes too fast for a part of it', { 'Retry-After': '1' });
}

function tooLongForJson(): Problem {
  return new Problem(406, `values of more than ${TAGGED_MAX} bytes can be had as bytes only`);
}

/** Returns a JSON value unchanged, minus any byte-order mark, and other text as a JSON string. */
function* jsonForm(value: Buffer): Steps<Buffer> {
  if (value.length > TAGGED_MAX) throw tooLongForJson();
  if (!isUtf8(value)) {
    throw new Problem(406, 'the value is no UTF-8 text: it can be had as application/octet-stream only');
  }
  try {
    yield* walkJson(value);
    return withoutBom(value);
  } catch {
    const text = new JsonText();
    yield* text.long(value, 'utf8');
    return Buffer.concat(text.end());
  }
}

interface ByteRange {
  readonly start: number;
  /** Inclusive. */
  readonly end: number;
}

/**
 * Byte range requests (RFC 9110, 14). A header with several ranges is ignored, as the RFC allows. Undefined if the
 * header should be ignored; 'none' if the range is unsatisfiable.
 */
export function rangeOf(header: string, length: number): ByteRange | 'none' | undefined {
  const match = /^bytes=[\s,]*(\d*)-(\d*)[\s,]*$/i.exec(header.trim());
  if (match === null) return undefined;
  const [, first = '', last = ''] = match;
  if (first === '' && last === '') return undefined;
  if (first === '') {
    // A suffix of an empty value is empty, which Content-Range cannot express.
    if (length === 0 && Number(last) !== 0) return undefined;
    const count = Math.min(Number(last), length);
    return count === 0 ? 'none' : { start: length - count, end: length - 1 };
  }
  const start = Number(first);
  if (last !== '' && Number(last) < start) return undefined;
  if (start >= length) return 'none';
  return { start, end: last === '' ? length - 1 : Math.min(Number(last), length - 1) };
}
