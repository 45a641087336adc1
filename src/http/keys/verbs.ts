/** `POST /v1/keys/{key}:increment`, `:append` and `:expire`. */

import { z } from 'zod';
import { atOnce } from '../../acceptor/scheduling/slices.js';
import { readBody } from '../body.js';
import { documentOf, RawNumber } from '../json/document.js';
import { Problem } from '../problem.js';
import { sendEmpty, sendJson, sendJsonText } from '../send.js';
import { checkParameters } from '../target.js';
import { explain } from '../validation.js';
import { NOT_FOUND } from './get.js';
import { existsBesideWrite, type KeyRequest } from './key-request.js';
import { ttlMs } from './ttl.js';

export const Increment = z.strictObject({
  by: z.union([z.number(), z.string().regex(/^-?\d{1,19}$/)]).default(1),
});

export const Expire = z.union([
  z.strictObject({ ttl: z.union([z.number(), z.string()]).nullable() }),
  z.strictObject({ at: z.iso.datetime({ offset: true }) }),
]);

/** Ample for any valid `:increment` or `:expire` body. */
const BODY_MAX = 4096;

async function bodyOf<T>({ req, context }: KeyRequest, schema: z.ZodType<T>): Promise<T> {
  const bytes = await readBody(req, BODY_MAX, context.server);
  const result = schema.safeParse(bytes.length === 0 ? {} : exactMembers(atOnce(documentOf(bytes, { isExact: true }))));
  if (!result.success) throw new Problem(400, explain(result.error));
  return result.data;
}

/** Converts unsafe integers to strings, and other RawNumbers to numbers. */
function exactMembers(document: unknown): unknown {
  if (typeof document !== 'object' || document === null || Array.isArray(document)) return document;
  const exact = (value: unknown) => {
    if (!(value instanceof RawNumber)) return value;
    const number = Number(value.text);
    return Number.isSafeInteger(number) || !/^-?\d+$/.test(value.text) ? number : value.text;
  };
  return Object.fromEntries(Object.entries(document).map(([name, value]) => [name, exact(value)]));
}

/** Uses INCRBY for integers, otherwise INCRBYFLOAT. */
export async function increment(request: KeyRequest): Promise<void> {
  const { client, key, query, res } = request;
  checkParameters(query, 'db');
  const { by } = await bodyOf(request, Increment);
  const isWhole = typeof by === 'string' || Number.isSafeInteger(by);
  const reply = await client.call([isWhole ? 'INCRBY' : 'INCRBYFLOAT', key, by]);
  if (isWhole) sendJson(res, 200, { value: typeof reply === 'number' ? reply : String(reply) });
  // Copy the reply verbatim: converting it to a double could change it.
  else sendJsonText(res, 200, `{"value":${reply}}`);
}

export async function append(request: KeyRequest): Promise<void> {
  const { client, context, key, query, req, res } = request;
  checkParameters(query, 'db');
  const value = await readBody(req, context.server.config.current.httpBodyLimit, context.server);
  sendJson(res, 200, { length: await client.call(['APPEND', key, value]) });
}

export async function expire(request: KeyRequest): Promise<void> {
  const { client, key, query, res } = request;
  checkParameters(query, 'db');
  const body = await bodyOf(request, Expire);
  if ('at' in body) {
    if ((await client.call(['PEXPIREAT', key, Date.parse(body.at)])) === 0) throw NOT_FOUND;
  } else if (body.ttl === null) {
    const [persisted, exists] = await Promise.all([client.call(['PERSIST', key]), existsBesideWrite(request)]);
    if (persisted === 0 && exists instanceof Error) throw exists;
    if (exists === 0) throw NOT_FOUND;
  } else if ((await client.call(['PEXPIRE', key, ttlMs(body.ttl)])) === 0) throw NOT_FOUND;
  sendEmpty(res, 204);
}
