/**
 * Reads and writes the definitions of a server's search indexes. Only ringshard shows them in a form that can be
 * copied.
 */
import { type Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import { bytesOf, isSameSource, type Source, sourceOf } from '../../coordinator/search/definition.js';
import { listIfAvailable } from './libraries.js';
import type { Link } from './link.js';

export interface Definitions {
  readonly indexes: readonly Source[];
  /** Whether the source has indexes of Redis or Valkey. */
  readonly hasForeignIndexes: boolean;
}

export async function readIndexes(link: Link): Promise<Definitions> {
  const names = await listIfAvailable(link, ['FT._LIST']);
  const own = names.length === 0 ? [] : await listIfAvailable(link, ['FT._DEFINITIONS']);
  return { indexes: (own as Buffer[][]).map(sourceOf), hasForeignIndexes: own.length === 0 && names.length !== 0 };
}

/** Replaces indexes of the same names, and leaves database 0 selected. See `writeLibraries` for the rest. */
export async function writeIndexes(link: Link, sources: readonly Source[], skipsRefused?: boolean): Promise<number> {
  if (sources.length === 0) return 0;
  await link.call('SELECT', 0);
  const { indexes: present } = await readIndexes(link);
  const refusals: Reply[] = [];
  for (const source of sources) {
    const old = present.find(([name]) => name === source[0]);
    if (old !== undefined && isSameSource(old, source)) continue;
    const words = source.map(bytesOf);
    if (old !== undefined) await link.call('FT.DROPINDEX', words[0] as Buffer);
    refusals.push(...(await link.callAll([['FT.CREATE', ...words]])).filter((reply) => reply instanceof ReplyError));
  }
  if (refusals[0] === undefined || skipsRefused) return refusals.length;
  const advice = skipsRefused === undefined ? '' : '; --skip-unknown imports the rest';
  throw new Error(`the server refuses a search index: ${(refusals[0] as ReplyError).message}${advice}`);
}

/** redis-om takes a key of its own as proof that its index exists. */
export const FOREIGN_ADVICE =
  "the source's search indexes are not copied: create them again. redis-om does so only after you delete its keys *:index:hash";
export const FOREIGN_WARNING = `warning: ${FOREIGN_ADVICE}\n`;
