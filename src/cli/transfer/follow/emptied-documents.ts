/**
 * When JSON.DEL takes the last member of a document's root, Redis 8 and ringshard delete the key. Valkey and Redis Stack
 * keep the empty root, and their later commands rely on it.
 */
import { type Request, requestOf } from './stream.js';

/** A script, because the command may be in a transaction, where its outcome can't be awaited. */
const DELETE_BUT_KEEP_ROOT = `
local key = KEYS[1]
local expiry = redis.call('PEXPIRETIME', key)
if expiry == -2 then return end
local empty = redis.call('JSON.TYPE', key) == 'array' and '[]' or '{}'
redis.call('JSON.DEL', key, ARGV[1])
if redis.call('EXISTS', key) == 1 then return end
redis.call('JSON.SET', key, '$', empty)
if expiry > 0 then redis.call('PEXPIREAT', key, string.format('%.0f', expiry)) end`;

/** Takes the source's INFO. Valkey reports the `redis_version` 7.2. */
export function keepsEmptyRoots(info: ReadonlyMap<string, string>): boolean {
  return Number.parseInt(info.get('redis_version') ?? '0', 10) < 8;
}

export function keepingRoot(request: Request): Request {
  const [, key, path] = request.words;
  if (request.name !== 'JSON.DEL' && request.name !== 'JSON.FORGET') return request;
  if (key === undefined || path === undefined || /^[$.]$/.test(String(path))) return request;
  return requestOf('EVAL', DELETE_BUT_KEEP_ROOT, '1', key, path);
}
