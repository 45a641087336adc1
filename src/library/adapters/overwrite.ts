/**
 * Replaces a value in two steps, so that the key is never missing, and a write that runs late is void.
 *
 * A lease would void a late write too, but the server grants none on a fresh value. So the first step leaves the value in
 * place, and takes a ticket from a counter in an extra tag of the key. The second stores the new value if that tag is
 * still there, and no later ticket has been used. Any other write or removal drops the tag, and so does the last ticket.
 * A missing key gets a lease to carry the tag.
 */
import { randomUUID } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { STORING_SCRIPT } from '../../base/leases.js';
import type { Write, WriteOutcome } from '../embed/cache-backend.js';
import { isMistake, replyOf } from '../embed/cache-errors.js';
import type { Send } from '../embed/cache-reads.js';
import type { Later } from './write-queue.js';

/**
 * Both scripts take three arguments, and then the value's tags. The counter has a random name, the last ticket that was
 * used, and the last that was issued. Processes of different releases share it, so its form must stay.
 *
 * Each call names its command and its key in the form that runner/declared-keys.ts knows. Otherwise a cluster that splits
 * scripts would run a connection's writes one at a time.
 */
const READ_ENTRY = `
local key, tags, kept, has = KEYS[1], {unpack(ARGV, 4)}, {}, {}
local entry = redis.pcall('CACHE.ENTRY', key)
if entry and entry.err then
  if not entry.err:find('WRONGTYPE') then return entry end
  entry = {false, 0, 0, 0, {}}
end
local name, used, issued
for _, tag in ipairs(entry and entry[5] or {}) do
  local a, b, c = tag:match('^ringshard:writes:(%S+) (%d+) (%d+)$')
  if a then name, used, issued = a, tonumber(b), tonumber(c) else kept[#kept + 1], has[tag] = tag, true end
end
local function counter() return 'ringshard:writes:' .. name .. ' ' .. used .. ' ' .. issued end`;

/**
 * A value that is marked as stale or lacks one of the tags is dropped, since it would not show an invalidation between the
 * steps. Replies with the counter's name, the ticket, and the PTTL of the old value.
 */
const TAKE_TICKET = `${READ_ENTRY}
local keeps = entry and entry[4] == 0
for _, tag in ipairs(tags) do keeps = keeps and has[tag] end
if not (keeps and name) then name, used, issued = ARGV[1], 0, 0 end
issued = issued + 1
if not (keeps and entry[1]) then
  if entry then redis.call('UNLINK', key) end
  redis.call('CACHE.LEASE', key, ARGV[2], counter(), unpack(keeps and kept or tags))
  return {name, issued, -1}
end
local words, at = {}, redis.call('PEXPIRETIME', key)
local function add(word, number) words[#words + 1], words[#words + 2] = word, string.format('%d', number) end
if at > 0 then add('PXAT', math.max(at - entry[3], 1)) end
if at > 0 and entry[3] > 0 then add('STALE', entry[3]) end
if entry[2] > 0 then add('MCFLAGS', entry[2]) end
for _, word in ipairs({'TAGS', counter(), unpack(kept)}) do words[#words + 1] = word end
redis.call('CACHE.SET', key, entry[1], unpack(words))
return {name, issued, redis.call('PTTL', key)}`;

/** While later tickets are out, the value keeps the tags that their writes depend on. */
const USE_TICKET = `${STORING_SCRIPT}${READ_ENTRY}
if not entry then return 'removed' end
local own, ticket = ARGV[1]:match('(%S+) (%d+)')
if own ~= name or tonumber(ticket) <= used then return 'overtaken' end
if entry[4] == 1 then
  redis.call('UNLINK', key)
  return 'removed'
end
used = tonumber(ticket)
if used < issued then tags = {counter(), unpack(kept)} end
local words = {}
for word in ARGV[3]:gmatch('%S+') do words[#words + 1] = word end
for i, tag in ipairs(tags) do
  if i == 1 then words[#words + 1] = 'TAGS' end
  words[#words + 1] = tag
end
redis.call('CACHE.SET', key, ARGV[2], unpack(words))
return 'stored'`;

/** In characters. As UTF-8, this much stays within the 64 MiB that any script may write. */
const TEXT_MAX = 16 * 1024 ** 2;

const isBarred = (error: unknown): boolean =>
  /no permissions to run|^ERR unknown command|^ERR Unknown Redis command/.test(replyOf(error));

/** Whether a write may succeed without the scripts, as when its tags leave no room for the counter. */
export const needsFallback = (error: unknown): boolean =>
  isBarred(error) || isMistake(error) || replyOf(error).startsWith('FEATURELEVEL');

/** Writes the value where the scripts cannot. */
type Fallback = () => Promise<WriteOutcome>;

export class Overwriter {
  /** This client cannot run the scripts. */
  #isBarred = false;

  async write(write: Write, later: Later, send: Send, fallback: Fallback): Promise<WriteOutcome> {
    const { key, text, expiry, tags, leaseMs } = write;
    if (isVoid(later)) return giveUp(key, later, send);
    if (this.#isBarred || text.length > TEXT_MAX) return fallback();
    const run = (script: string, ...args: [string, string, string]): Promise<unknown> =>
      send(['EVAL', script, '1', key, ...args, ...tags]);
    for (;;) {
      const began = performance.now();
      let [name, ticket, ttlMs] = ['', 0, 0];
      try {
        [name, ticket, ttlMs] = (await run(TAKE_TICKET, randomUUID(), `${leaseMs}`, '')) as [string, number, number];
      } catch (error) {
        return this.#fallBack(error, key, later, send, fallback);
      }
      const outcome = (await run(USE_TICKET, `${name} ${ticket}`, text, expiry.join(' '))) as WriteOutcome;
      // The old value may have expired between the steps, and the counter with it. The server rounds its time.
      const hasExpired = outcome === 'removed' && ttlMs >= 0 && performance.now() - began + 1 >= ttlMs;
      if (!hasExpired || later.hasWrittenKey || isVoid(later)) return outcome;
    }
  }

  async #fallBack(error: unknown, key: string, later: Later, send: Send, fallback: Fallback): Promise<WriteOutcome> {
    if (!needsFallback(error)) throw error;
    this.#isBarred ||= isBarred(error);
    // A write that starts afresh would overtake the changes that were called after it.
    if (later.hasWrittenKey) return 'overtaken';
    return isVoid(later) ? giveUp(key, later, send) : fallback();
  }
}

const isVoid = ({ hasRemovedKey, hasInvalidatedTag }: Later): boolean => hasRemovedKey || hasInvalidatedTag;

/** The old value may lack the tag that has been invalidated. */
async function giveUp(key: string, { hasRemovedKey }: Later, send: Send): Promise<WriteOutcome> {
  if (!hasRemovedKey) await send(['UNLINK', key]);
  return 'removed';
}
