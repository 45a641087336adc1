/** Counts failures by kind and code. The code of an error reply is its first word. */
import {
  FAIL_MISSING,
  FAIL_MOVED,
  FAIL_PRELOAD,
  FAIL_PROTOCOL,
  FAIL_REPLY,
  FAIL_RESET,
  FAIL_SETUP,
  FAIL_STALE,
  FAIL_TIMEOUT,
  FAIL_WRONG,
} from '../engine/layout.js';
import type { FailureCount } from './messages.js';

export type FailureKind = FailureCount['kind'];

const KINDS: Readonly<Record<number, FailureKind>> = {
  [FAIL_REPLY]: 'reply',
  [FAIL_RESET]: 'reset',
  [FAIL_TIMEOUT]: 'timeout',
  [FAIL_PROTOCOL]: 'protocol',
  [FAIL_MOVED]: 'moved',
  [FAIL_WRONG]: 'wrong value',
  [FAIL_STALE]: 'stale value',
  [FAIL_MISSING]: 'missing value',
  [FAIL_SETUP]: 'setup',
  [FAIL_PRELOAD]: 'preload',
};

/** Kinds whose text is an error reply. */
const ERROR_REPLY_KINDS: ReadonlySet<FailureKind> = new Set(['reply', 'moved', 'setup', 'preload']);
/** Texts for failures that come without one. */
const DEFAULT_TEXTS: { readonly [K in FailureKind]?: string } = {
  timeout: 'no reply in time',
  protocol: 'a reply that nobody asked for',
};

/** The server chooses the codes, so their number is capped. Further codes are counted as `others` of their kind. */
const CODES_MAX = 50;
const CODE_LENGTH = 32;

export class Failures {
  readonly #counts = new Map<string, { -readonly [K in keyof FailureCount]: FailureCount[K] }>();
  /** The distinct pairs of kind and code so far. */
  readonly #knownCodes = new Set<string>();

  /** Counts a failure from the engine (FAIL_...). `at`: microseconds since the measured period began. */
  addCode(number: number, text: string, at: number): void {
    const kind = KINDS[number] ?? 'protocol';
    this.add(kind, text || (DEFAULT_TEXTS[kind] ?? ''), at, {
      word: ERROR_REPLY_KINDS.has(kind) ? (/^[\w-]+/.exec(text)?.[0] ?? '') : '',
    });
  }

  /** `word` is the code within the kind, such as ECONNRESET. */
  add(kind: FailureKind, text: string, at: number, { word: given = '', count = 1 } = {}): void {
    const code = this.#codeOf(kind, given.slice(0, CODE_LENGTH));
    const key = `${kind} ${code}`;
    const known = this.#counts.get(key);
    if (known !== undefined) known.count += count;
    else this.#counts.set(key, { kind, code, count, example: text, firstAt: at });
  }

  #codeOf(kind: FailureKind, word: string): string {
    const key = `${kind} ${word}`;
    if (word === '' || this.#knownCodes.has(key)) return word;
    if (this.#knownCodes.size === CODES_MAX) return 'others';
    this.#knownCodes.add(key);
    return word;
  }

  /** Returns the counts and resets them. */
  take(): FailureCount[] {
    const all = [...this.#counts.values()];
    this.#counts.clear();
    return all;
  }
}
