/**
 * Recovers the raw bytes of arguments and environment variables. Node decodes them as UTF-8 and replaces invalid bytes
 * with U+FFFD, which would corrupt a binary password. Linux keeps the originals in /proc.
 */
import { readFileSync } from 'node:fs';
import { textOfBytes } from './byte-text.js';

const REPLACEMENT_CHARACTER = '\ufffd';

/** The arguments with invalid bytes restored, as surrogate escapes (byte-text.ts). */
export function exactArguments(args: readonly string[]): readonly string[] {
  if (!args.some((arg) => arg.includes(REPLACEMENT_CHARACTER))) return args;
  const words = wordsOf('/proc/self/cmdline');
  return words.length < args.length ? args : words.slice(words.length - args.length);
}

type Environment = Readonly<Record<string, string | undefined>>;

/** The variables with invalid bytes restored. */
export function exactEnvironment(environment: Environment): Environment {
  const damaged = Object.keys(environment).filter((name) => environment[name]?.includes(REPLACEMENT_CHARACTER));
  if (damaged.length === 0) return environment;
  const exact = new Map(wordsOf('/proc/self/environ').map((word) => [word.split('=', 1)[0], word] as const));
  const repaired = damaged.map((name) => [name, exact.get(name)?.slice(name.length + 1) ?? environment[name]]);
  return { ...environment, ...Object.fromEntries(repaired) };
}

function wordsOf(file: string): readonly string[] {
  let text: string;
  try {
    text = textOfBytes(readFileSync(file));
  } catch {
    return [];
  }
  // Entries are NUL-terminated.
  return text.split('\0').slice(0, -1);
}
