/** Where the acceptor and the units begin FT.SEARCH and FT.INFO. */

import { toLatin1 } from '../../base/system/bytes.js';
import type { Command } from '../../config/commands/table.js';
import { Failure } from '../../rings/messages/value.js';
import { type ByteString, type Definition, shown } from './definition.js';
import { UNKNOWN_INDEX } from './indexes.js';
import { Info } from './info.js';
import type { Inquiry } from './inquiry.js';
import { Search } from './search.js';

const ARGUMENTS_MAX = 4096;
const REQUEST_BYTES_MAX = 512 * 1024;

export const OTHER_DATABASE: Failure = new Failure('ERR search indexes exist only in database 0');

export const readsIndex = ({ name }: Command): boolean => name === 'ft.search' || name === 'ft.info';

/** Throws a Failure for a request that is too large to decode in one step. */
export function checkRequest<T>(args: readonly T[], lengthOf: (arg: T) => number): void {
  if (args.length > ARGUMENTS_MAX || args.reduce((sum, arg) => sum + lengthOf(arg), 0) > REQUEST_BYTES_MAX)
    throw new Failure(`ERR a search may have at most ${ARGUMENTS_MAX} arguments and ${REQUEST_BYTES_MAX} bytes`);
}

export function wordsOf(args: readonly Uint8Array[]): ByteString[] {
  checkRequest(args, ({ length }) => length);
  return args.map(toLatin1);
}

/** Libraries compare these texts. */
export function noSuchIndex({ name }: Command, index: ByteString): Failure {
  return new Failure(name === 'ft.info' ? UNKNOWN_INDEX : `${shown(index)}: no such index`);
}

/** `args` begin with the index's name. Throws a Failure. */
export function inquiryOf({ name }: Command, definition: Definition, args: readonly ByteString[]): Inquiry {
  return name === 'ft.info' ? new Info(definition) : new Search(definition, args.slice(1));
}
