/**
 * Compiles a pattern to a chain of items. Lua reports a malformed pattern only when a match gets as far as the mistake,
 * so a mistake becomes an item too.
 */
import { ANY_BYTE, type ByteSet, bracketSet, escapedSet, literalSet } from './byte-set.js';
import { cached } from './cache.js';

export const MAX_CAPTURES = 32;
const UNBOUNDED = 0x3fff_ffff;
const LITERAL = /^(?:[^$*+?.()[%^-]|%\W){1,256}$/;

type Kind = 'byte' | 'greedy' | 'lazy' | 'mark' | 'end' | 'balance' | 'frontier' | 'reference' | 'error';

export interface Item {
  readonly kind: Kind;
  readonly set: ByteSet;
  /** greedy: the most repetitions. mark: the index of a capture's bound. reference: the capture. */
  readonly operand: number;
  /** balance: the two brackets. error: the message. */
  readonly text: string;
  /** The nearest greedy or lazy item before this one: where to backtrack to. */
  readonly choice: Item | undefined;
  next: Item | undefined;
  /** greedy: the fewest repetitions. */
  least: number;
  /** During a match: a repetition's earliest and current end. Patterns cannot repeat groups, so no stack is needed. */
  earliest: number;
  end: number;
}

export class Pattern {
  readonly anchored: boolean;
  readonly captures: ('text' | 'position' | 'unfinished')[] = [];
  first: Item | undefined;
  /** A match must begin with one of these bytes. */
  readonly opening: ByteSet | undefined;
  /** The only text that can match, if the pattern has nothing but ordinary and escaped characters. */
  readonly literal: string | undefined;
  #last: Item | undefined;
  readonly #source: string;

  constructor(source: string) {
    this.#source = source.split('\0', 1)[0] as string;
    this.anchored = source[0] === '^';
    for (let at = this.anchored ? 1 : 0; at < this.#source.length;) at = this.#parseItem(at);
    let item = this.first;
    while (item?.kind === 'mark') item = item.next;
    this.opening = item?.kind === 'byte' || item?.least === 1 ? item.set : undefined;
    this.literal = LITERAL.test(this.#source) ? this.#source.replace(/%(.)/gs, '$1') : undefined;
  }

  // Each parser returns the position after what it has read.
  #parseItem(at: number): number {
    const source = this.#source;
    const char = source[at];
    if (char === '(') return this.#parseOpening(at + 1);
    if (char === ')') return this.#parseClosing(at + 1);
    if (char === '%') return this.#parseEscape(at + 1);
    if (char === '[') return this.#parseBrackets(at + 1, false);
    if (char !== '$' || at + 1 < source.length) {
      return this.#parseRepetition(at + 1, char === '.' ? ANY_BYTE : literalSet(source.charCodeAt(at)));
    }
    this.#add('end');
    return at + 1;
  }

  #parseOpening(at: number): number {
    if (this.captures.length === MAX_CAPTURES) return this.#fail('too many captures');
    const isPosition = this.#source[at] === ')';
    this.#add('mark', ANY_BYTE, 2 * this.captures.length);
    this.captures.push(isPosition ? 'position' : 'unfinished');
    return isPosition ? at + 1 : at;
  }

  #parseClosing(at: number): number {
    const capture = this.captures.lastIndexOf('unfinished');
    if (capture < 0) return this.#fail('invalid pattern capture');
    this.captures[capture] = 'text';
    this.#add('mark', ANY_BYTE, 2 * capture + 1);
    return at;
  }

  #parseEscape(at: number): number {
    const source = this.#source;
    const char = source[at];
    if (char === undefined) return this.#fail("malformed pattern (ends with '%')");
    if (char === 'f') {
      if (source[at + 1] !== '[') return this.#fail("missing '[' after '%f' in pattern");
      return this.#parseBrackets(at + 2, true);
    }
    if (char === 'b') {
      if (at + 3 > source.length) return this.#fail('unbalanced pattern');
      this.#add('balance', ANY_BYTE, 0, source.slice(at + 1, at + 3));
      return at + 3;
    }
    if (char < '0' || char > '9') return this.#parseRepetition(at + 1, escapedSet(char.charCodeAt(0)));
    const capture = Number(char) - 1;
    if (this.captures[capture] === 'text') this.#add('reference', ANY_BYTE, capture);
    // A reference to a position matches nothing.
    else if (this.captures[capture] === 'position') this.#add('byte', bracketSet(''));
    else return this.#fail('invalid capture index');
    return at + 1;
  }

  #parseBrackets(start: number, isFrontier: boolean): number {
    const source = this.#source;
    let end = source[start] === '^' ? start + 1 : start;
    do {
      end += source[end] === '%' ? 2 : 1;
      if (end >= source.length) return this.#fail("malformed pattern (missing ']')");
    } while (source[end] !== ']');
    const set = bracketSet(source.slice(start, end));
    if (!isFrontier) return this.#parseRepetition(end + 1, set);
    this.#add('frontier', set);
    return end + 1;
  }

  #parseRepetition(at: number, set: ByteSet): number {
    const suffix = this.#source[at];
    if (suffix === '-') this.#add('lazy', set);
    else if (suffix === '?') this.#add('greedy', set, 1);
    else if (suffix === '*') this.#add('greedy', set, UNBOUNDED);
    else if (suffix === '+') this.#add('greedy', set, UNBOUNDED).least = 1;
    else {
      this.#add('byte', set);
      return at;
    }
    return at + 1;
  }

  #fail(message: string): number {
    this.#add('error', ANY_BYTE, 0, message);
    return this.#source.length;
  }

  #add(kind: Kind, set = ANY_BYTE, operand = 0, text = ''): Item {
    const last = this.#last;
    const choice = last?.kind === 'greedy' || last?.kind === 'lazy' ? last : last?.choice;
    this.#last = { kind, set, operand, text, choice, next: undefined, least: 0, earliest: 0, end: 0 };
    if (last === undefined) this.first = this.#last;
    else last.next = this.#last;
    return this.#last;
  }
}

export const compilePattern = cached((source) => new Pattern(source));
