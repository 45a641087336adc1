/** A library of functions as plain data. All strings have one byte per character. */
import type { Code } from '../run.js';

export interface FunctionInfo {
  readonly name: string;
  readonly description: string | undefined;
  /** Bits of runner/flags.ts. */
  readonly flags: number;
}

export interface Library {
  readonly name: string;
  readonly code: Code;
  readonly functions: readonly FunctionInfo[];
}

/** A library or payload is invalid. The message is the error reply without its code. */
export class LibraryError extends Error {}

/** The limit for the source of all libraries together. Replicas must agree on it, so it is no option. */
export const SOURCE_BYTES_MAX: number = 64 * 1024 ** 2;
export const TOO_MUCH_SOURCE = 'Function libraries may have 64mb of code in all';

/** Redis uses this text for the names of functions too. */
export const BAD_NAME =
  'Library names can only contain letters, numbers, or underscores(_) and must be at least one character long';

export function isValidName(name: string): boolean {
  return /^\w+$/.test(name);
}
