/** Parses redis.conf syntax: one directive per line, `#` comments, quotes, `include`. */

import { readdirSync } from 'node:fs';
import { join, parse } from 'node:path';
import { isGlob, matchesGlob } from '../../base/glob.js';
import { ConfigError, systemErrorText } from '../error.js';
import { findOption } from '../options/table.js';
import { resolveOptionPath } from '../paths.js';
import { plainText } from '../text/text-file.js';
import { splitWords } from '../text/words.js';
import { WRONG_NUMBER } from '../types/type.js';
import type { Assignment } from './assignment.js';
import { suggestion } from './assignment.js';

/** Reads a whole file or throws; `-` is standard input. Invalid UTF-8 is preserved (byte-text.ts). */
export type ReadFile = (path: string) => string;

/** A line that is neither blank nor a comment. */
export interface Directive {
  readonly path: string;
  readonly line: number;
  /** The line itself, for messages. */
  readonly text: string;
  /** In lower case. */
  readonly name: string;
  readonly words: readonly string[];
}

/** Also stops a file that includes itself. */
const MAX_INCLUDE_DEPTH = 16;

/** Unsupported directives, with the reason. Ignoring them silently could remove a protection. */
const REFUSED: ReadonlyMap<string, string> = new Map([
  ['loadmoduleex', 'modules are not supported'],
  ['sentinel', 'there is no sentinel mode'],
]);

/** The directives of a text, in order. */
export function parseConf(text: string, path: string): readonly Directive[] {
  const directives: Directive[] = [];
  for (const [index, raw] of text.split('\n').entries()) {
    const line = raw.trim();
    if (line === '' || line.startsWith('#')) continue;
    const words = splitWords(line);
    if (words === undefined) {
      throw new ConfigError('CONFIG_FILE', `${path}:${index + 1}: '${line}': unbalanced quotes`);
    }
    const [name = '', ...rest] = words;
    directives.push({ path, line: index + 1, text: line, name: name.toLowerCase(), words: rest });
  }
  return directives;
}

/**
 * Reads a file's directives, expanding each `include` in place. A wildcard may match no file. Relative paths resolve
 * against the working directory, or against `dir` once a line has set it.
 */
export function readConf(file: string, readFile: ReadFile): readonly Directive[] {
  let dir: string | undefined;
  const read = (path: string, depth: number): readonly Directive[] =>
    parseConf(textOfFile(path, readFile), path).flatMap((directive) => {
      const { name, words } = directive;
      const [word, ...more] = words;
      if (name === 'dir') dir = word;
      if (name !== 'include') return directive;
      if (word === undefined || more.length > 0) throw refusal(directive, WRONG_NUMBER);
      if (depth >= MAX_INCLUDE_DEPTH) throw refusal(directive, 'files include each other too deeply');
      const place = dir === undefined ? word : resolveOptionPath({ dir }, word);
      return expandWildcards(place).flatMap((found) => read(found, depth + 1));
    });
  return read(file, 0);
}

/** Reads the directives of an `--include` flag. `dir` is the value of a preceding `--dir`. */
export function readIncluded(
  words: readonly string[],
  dir: string | undefined,
  readFile: ReadFile,
): readonly Directive[] {
  const [word, ...more] = words;
  if (word === undefined || more.length > 0) {
    throw new ConfigError('CONFIG_FILE', `'${['include', ...words].join(' ')}': ${WRONG_NUMBER}`);
  }
  return expandWildcards(dir === undefined ? word : resolveOptionPath({ dir }, word)).flatMap((path) =>
    readConf(path, readFile),
  );
}

function textOfFile(path: string, readFile: ReadFile): string {
  try {
    return plainText(readFile(path));
  } catch (error) {
    throw new ConfigError('CONFIG_FILE', `can't open config file '${path}': ${systemErrorText(error)}`, {
      cause: error,
    });
  }
}

/** Converts directives to assignments. Throws on a directive that is not an option. */
export function assignmentsOf(directives: readonly Directive[]): readonly Assignment[] {
  return directives.flatMap((directive) => {
    const { name, words, path, line } = directive;
    const option = findOption(name);
    if (option !== undefined) return { option, name, words, origin: { kind: 'file', path, line } };
    const reason = REFUSED.get(name);
    if (reason !== undefined) throw refusal(directive, reason, 'NOT_SUPPORTED');
    throw refusal(directive, `unknown option${suggestion(name, (near) => `'${near}'`)}`, 'UNKNOWN_OPTION');
  });
}

function refusal(directive: Directive, reason: string, code: ConfigError['code'] = 'CONFIG_FILE'): ConfigError {
  return new ConfigError(code, `${directive.path}:${directive.line}: '${directive.text}': ${reason}`);
}

/**
 * Expands wildcards in a path (`conf.d/*.conf`), as a shell does. The matching paths, sorted by name. A path without
 * wildcards is returned as is, even if it does not exist.
 */
function expandWildcards(path: string): readonly string[] {
  // The root is no pattern, although on Windows it may begin with `\\?\`.
  const { root, dir, base } = parse(path);
  if (!isGlob(path.slice(root.length))) return [path];
  // A name that begins with a dot is hidden from wildcards.
  const matches = (name: string): boolean => matchesGlob(base, name) && (base.startsWith('.') || !name.startsWith('.'));
  return expandWildcards(dir).flatMap((folder) =>
    (isGlob(base) ? namesIn(folder).filter(matches) : [base]).map((name) => join(folder, name)),
  );
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder || '.').sort();
  } catch {
    return [];
  }
}
