/** Entity tags and conditional requests (RFC 9110, 8.8 and 13). */

import { createHash, hash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import type { CollectionType } from '../../coordinator/handlers/compare-and-set/collection-types.js';
import { Problem } from '../problem.js';

/** Longer values get no ETag, because hashing them would take too long. */
export const TAGGED_MAX = 1024 * 1024;
const TAG_CHARACTERS = 22;

/** Bytes hashed between yields. */
const CHUNK = 64 * 1024;

/** Undefined for values that are too long. */
export function etagOf(value: Uint8Array): string | undefined {
  if (value.byteLength > TAGGED_MAX) return undefined;
  return `"${hash('sha256', value, 'base64url').slice(0, TAG_CHARACTERS)}"`;
}

/** Like `etagOf`, but hashes a long value in slices. */
export function etagInSlices(
  { slices }: Pick<SchedulingParts, 'slices'>,
  value: Uint8Array,
): string | undefined | Promise<string | undefined> {
  return value.byteLength <= CHUNK || value.byteLength > TAGGED_MAX ? etagOf(value) : slices.run(hashed(value));
}

function* hashed(value: Uint8Array): Steps<string> {
  const whole = createHash('sha256');
  for (let at = 0; at < value.byteLength; at += CHUNK) {
    whole.update(value.subarray(at, at + CHUNK));
    yield;
  }
  return `"${whole.digest('base64url').slice(0, TAG_CHARACTERS)}"`;
}

/** The ETag of a value's JSON representation, when that differs from the stored bytes. */
export function jsonTagOf(etag: string | undefined): string | undefined {
  return etag?.replace(/"$/, '-json"');
}

/** The ETag of a collection, given the digest of its elements. Undefined if it has none. */
export function collectionTagOf({ name }: CollectionType, digest: Uint8Array | null | undefined): string | undefined {
  return digest?.byteLength ? `"${name}-${Buffer.from(digest).toString('base64url')}"` : undefined;
}

/** `*` matches any existing value; a list matches any of its tags. */
export type TagCondition = '*' | readonly string[];

/** Parses If-Match or If-None-Match. Undefined if absent; throws 400 if malformed. */
export function conditionOf(header: string | undefined, name: string): TagCondition | undefined {
  if (header === undefined) return undefined;
  if (header.trim() === '*') return '*';
  const tags = header.match(/(?:W\/)?"[\x21\x23-\x7e\x80-\xff]*"/g) ?? [];
  const rest = header.replace(/(?:W\/)?"[\x21\x23-\x7e\x80-\xff]*"/g, '').replace(/[\s,]/g, '');
  if (tags.length === 0 || rest !== '') throw new Problem(400, `${name} is no list of entity tags`);
  return tags;
}

/** Whether a value meets a condition. If-None-Match compares weakly, If-Match strongly. */
export function matches(condition: TagCondition, etag: string | undefined, weakly: boolean): boolean {
  if (condition === '*') return true;
  if (etag === undefined) return false;
  return condition.some((tag) => (weakly ? tag.replace(/^W\//, '') : tag) === etag);
}

/** Whether a read should get 304. Throws 412 if If-Match fails (RFC 9110, 13.2.2). */
export function isNotModified({ headers }: Pick<IncomingMessage, 'headers'>, etag: string | undefined): boolean {
  const ifMatch = conditionOf(headers['if-match'], 'If-Match');
  if (ifMatch !== undefined && !matches(ifMatch, etag, false)) throw new Problem(412, 'there is something else by now');
  const ifNone = conditionOf(headers['if-none-match'], 'If-None-Match');
  return ifNone !== undefined && matches(ifNone, etag, true);
}
