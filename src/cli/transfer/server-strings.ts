/** Reads the strings of a running server with as many of their attributes as it shows. */
import { type CacheEntry, lacksCommand } from '../../acceptor/clients/in-process/cache-entry.js';
import { type Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import { ENCODED_HEADER, ENCODED_STALE_MS } from '../../engine/layout/tags.js';
import { type ExactKey, STALE } from '../../lifecycle/snapshot/rdb/snapshot-key.js';
import { leaderlessOf } from './keyspace.js';
import type { Link } from './link.js';
import type { Omissions } from './omissions.js';

export interface StringReader {
  readonly commands: readonly string[];
  /** Takes the commands' replies. Null if the key is no string. */
  readonly entryOf: (...replies: Reply[]) => CacheEntry | null;
  readonly lacks?: string;
}

export const PLAIN: StringReader = {
  commands: ['GET'],
  entryOf: (value) => (Buffer.isBuffer(value) ? [value, 0, 0, 0, []] : null),
  lacks: 'tags, staleness and memcached flags',
};

/** What CACHE.GET and CACHE.TAGS tell a user who may not run CACHE.ENTRY. */
function partialEntry(got: Reply, tags: Reply): CacheEntry | null {
  if (!Array.isArray(got) || String(got[0]) === 'miss') return null;
  return [got[1] as Buffer | null, 0, 0, Number(String(got[0]) !== 'fresh'), tags as Buffer[]];
}

/** The best comes first. */
const READERS: readonly StringReader[] = [
  { commands: ['CACHE.ENTRY'], entryOf: (entry) => entry as CacheEntry | null },
  { commands: ['CACHE.GET', 'CACHE.TAGS'], entryOf: partialEntry, lacks: 'stale periods and memcached flags' },
];

/** Tries the readers on a key of the selected database. For a ringshard server. */
export async function chooseReader(
  link: Link,
  database: number,
  key: Buffer,
  omissions: Omissions,
): Promise<StringReader> {
  if (database !== 0 && (await leaderlessOf(link)) === database) return PLAIN;
  const isRefusal = (reply: Reply) => lacksCommand(reply) || (reply instanceof ReplyError && reply.code === 'NOPERM');
  let best = PLAIN;
  for (const reader of READERS) {
    if ((await link.callAll(reader.commands.map((command) => [command, key]))).some(isRefusal)) continue;
    best = reader;
    break;
  }
  if (best.lacks !== undefined) omissions.unseen(`${best.lacks} (the source refuses CACHE.ENTRY)`);
  return best;
}

/** A server that starts on an exported file needs a CAS id other than 0 for each extension. */
export function attributesOf([, flags, staleMs, isMarked, names]: CacheEntry): Pick<ExactKey, 'extension' | 'tags'> {
  const hasTagSet = staleMs !== 0 || names.length !== 0;
  if (!hasTagSet && flags === 0 && isMarked === 0) return {};
  const extension = { cas: 1n, flags, marks: isMarked === 0 ? 0 : STALE };
  if (!hasTagSet) return { extension };
  const header = Buffer.alloc(ENCODED_HEADER);
  header.writeBigInt64LE(BigInt(staleMs), ENCODED_STALE_MS);
  const tags = Buffer.concat([header, ...names.flatMap((name) => [Buffer.of(name.length, name.length >> 8), name])]);
  return { extension, tags };
}
