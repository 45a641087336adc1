/** The type and constructors of entries in the option tables of `ringshard load`. */
import { UsageError } from '../../shared/usage-error.js';

export interface LoadOption<T = unknown> {
  /** Long names without dashes. The first is the primary name. */
  readonly names: readonly [string, ...string[]];
  /** Single-letter name. */
  readonly short?: string;
  /** Placeholder such as `<n>`; undefined for a flag. */
  readonly argument?: string;
  readonly summary: string;
  /** The default as described in --help. */
  readonly default?: string;
  /** Its value is kept out of messages. */
  readonly secret?: boolean;
  /** Parses `text` (empty for a flag). `before` is the value so far if the option is repeated. */
  read(text: string, before: T | undefined): T;
}

type Traits<T> = Omit<LoadOption<T>, 'read'>;

/** An option whose last occurrence wins. */
export function single<T>(traits: Traits<T>, read: (text: string) => T): LoadOption<T> {
  return { ...traits, read: (text) => read(text) };
}

/** An option whose occurrences accumulate in order. */
export function repeatable<T>(
  traits: Traits<readonly T[]>,
  read: (text: string) => readonly T[],
): LoadOption<readonly T[]> {
  return { ...traits, read: (text, before = []) => [...before, ...read(text)] };
}

export function flag(traits: Traits<true>): LoadOption<true> {
  return { ...traits, read: () => true };
}

/** One of several words. */
export function oneOf<const W extends string>(traits: Traits<W>, ...words: readonly W[]): LoadOption<W> {
  return single(traits, (text) => {
    const word = words.find((one) => one === text.toLowerCase());
    if (word === undefined) throw new UsageError(`expected ${listOf(words)}`);
    return word;
  });
}

/** `a, b or c` */
export function listOf(words: readonly string[]): string {
  return words.length < 2 ? words.join() : `${words.slice(0, -1).join(', ')} or ${words.at(-1)}`;
}
