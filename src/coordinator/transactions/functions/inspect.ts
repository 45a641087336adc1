/** Learns a library's name from its first line, and its functions by running it. Runs on the library thread. */

import { splitWords } from '../../../config/text/words.js';
import { sha1Of } from '../runner/convert/text.js';
import { BAD_NAME, isValidName, type Library, LibraryError } from '../runner/libraries/library.js';
import { compileLibrary, loadLibrary } from '../runner/libraries/loading.js';
import { readPayload } from './payload.js';

/** The sources of libraries, or a payload of FUNCTION DUMP. */
export type Inspected = readonly string[] | Uint8Array;

/** The libraries, or the error for the first invalid one. */
export type Inspection = { readonly libraries: readonly Library[] } | { readonly error: string };

/** Receives what a library passes to `redis.log` while it loads. */
export type LogLine = (level: number, text: string) => void;

export function inspect(input: Inspected, log: LogLine): Inspection {
  try {
    const sources = ArrayBuffer.isView(input) ? readPayload(input) : input;
    return { libraries: sources.map((source) => libraryOf(source, log)) };
  } catch (error) {
    if (error instanceof LibraryError) return { error: error.message };
    throw error;
  }
}

function libraryOf(source: string, log: LogLine): Library {
  const name = nameOf(source);
  const registered = loadLibrary(compileLibrary(source), { log });
  const functions = [...registered.values()].map(({ callback, ...info }) => info);
  if (functions.length === 0) throw new LibraryError('No functions registered');
  return { name, code: { source, sha: sha1Of(source) }, functions };
}

/** Parses `#!lua name=<name>`. */
function nameOf(source: string): string {
  if (!source.startsWith('#!')) throw new LibraryError('Missing library metadata');
  const [shebang, ...fields] = splitWords(source.slice(0, source.indexOf('\n') + 1)) ?? [];
  if (shebang === undefined) throw new LibraryError('Invalid library metadata');
  let name: string | undefined;
  for (const field of fields) {
    if (!/^name=/i.test(field)) throw new LibraryError(`Invalid metadata value given: ${field}`);
    if (name !== undefined) throw new LibraryError('Invalid metadata value, name argument was given multiple times');
    name = field.slice('name='.length);
  }
  if (name === undefined) throw new LibraryError('Library name was not given');
  if (!isValidName(name)) throw new LibraryError(BAD_NAME);
  if (shebang.toLowerCase() !== '#!lua') throw new LibraryError(`Engine '${shebang.slice(2)}' not found`);
  return name;
}
