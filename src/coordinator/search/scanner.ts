/** The words, numbers and parameters of a query, and the errors that name a position in it. */
import { Failure } from '../../rings/messages/value.js';
import { type ByteString, shown } from './definition.js';

/** Of a query, with each parameter that it uses as a word. */
export const QUERY_BYTES_MAX = 64 * 1024;
const NEAR_BYTES_MAX = 32;

const LETTER = String.raw`(?:[\w\x80-\xff]|\\[^])`;
const DECIMAL = String.raw`(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?`;
export const NAME: RegExp = new RegExp(`${LETTER}+`, 'y');
/** As in Redis, a number's sign and point belong to the word. */
export const WORD: RegExp = new RegExp(String.raw`-?\d+(?:\.\d+)?(?!${LETTER})|${LETTER}+`, 'y');
export const WORDS: RegExp = new RegExp(`${LETTER}+`, 'g');
const NUMBER = new RegExp(`[+-]?(?:${DECIMAL}|inf(?:inity)?)(?!${LETTER})`, 'iy');
const NUMBER_BYTES_MAX = 400;

/** Punctuation without a meaning only separates words. */
const IGNORED = String.raw`[\0-\x20\x7f!#&+,./<>?^\x60]|=(?!>)|[@$](?!${LETTER})`;
const GAPS = [new RegExp(`(?:${IGNORED}|')*`, 'y'), new RegExp(`(?:${IGNORED}|(?<=${LETTER})'(?=${LETTER}))*`, 'y')];
const SPACE = /[\0-\x20]*/y;

export const unescaped = (text: ByteString): ByteString => text.replace(/\\(.)/gs, '$1');

/** For parameters and quoted tags. As in Redis, a backslash stays unless punctuation or a space follows. */
export const punctuationUnescaped = (text: ByteString): ByteString => text.replace(/\\([\t-\r -/:-@[-`{-~])/g, '$1');

/** NaN unless the whole text is a number. */
export function numberOf(text: ByteString): number {
  NUMBER.lastIndex = 0;
  if (text.length > NUMBER_BYTES_MAX || NUMBER.exec(text)?.[0] !== text) return Number.NaN;
  return Number(text.replace(/inf.*/i, 'Infinity'));
}

export class Scanner {
  readonly text: ByteString;
  /** Dialect 2 or later. */
  readonly isModern: boolean;
  at = 0;
  readonly #parameters: ReadonlyMap<ByteString, ByteString>;
  #bytes: number;

  constructor(text: ByteString, isModern: boolean, parameters: ReadonlyMap<ByteString, ByteString>) {
    this.text = text;
    this.isModern = isModern;
    this.#parameters = parameters;
    this.#bytes = text.length;
  }

  fail(what = 'Syntax error', at = this.at): never {
    const near = /^.[^\0-\x20]*/s.exec(this.text.slice(at, at + NEAR_BYTES_MAX))?.[0];
    throw new Failure(`${what} at offset ${at} near ${near === undefined ? 'the end' : shown(near)}`);
  }

  /** Consumes the match of a sticky expression at the current position. */
  match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.text)?.[0];
    this.at += found?.length ?? 0;
    return found;
  }

  sees(pattern: RegExp): boolean {
    pattern.lastIndex = this.at;
    return pattern.test(this.text);
  }

  /** Skips what separates words, and returns the next character, which is empty at the end. */
  peek(): string {
    this.match(GAPS[Number(this.isModern)] as RegExp);
    return this.text.charAt(this.at);
  }

  /** Consumes a mark that follows directly. */
  takeHere(mark: string): boolean {
    if (!this.text.startsWith(mark, this.at)) return false;
    this.at += mark.length;
    return true;
  }

  /** Consumes a mark that follows after white space. */
  take(mark: string): boolean {
    this.match(SPACE);
    return this.takeHere(mark);
  }

  expect(mark: string): void {
    if (!this.take(mark)) this.fail();
  }

  name(): ByteString {
    this.match(SPACE);
    return unescaped(this.match(NAME) ?? this.fail());
  }

  needsModern(): void {
    if (!this.isModern) this.fail('Syntax error: this needs DIALECT 2,');
  }

  /** The value of the `$name` that comes next, if one does. */
  parameter(): ByteString | undefined {
    this.match(SPACE);
    const start = this.at;
    if (this.text[start] !== '$') return undefined;
    this.needsModern();
    this.at++;
    return this.#parameters.get(this.name()) ?? this.fail('No such parameter', start);
  }

  /** Like `parameter`, for a value that each use adds to the plan. */
  wordParameter(): ByteString | undefined {
    const start = this.at;
    const value = this.parameter();
    this.#bytes += value?.length ?? 0;
    if (this.#bytes > QUERY_BYTES_MAX) this.fail(`Query is longer than ${QUERY_BYTES_MAX} bytes`, start);
    return value;
  }

  /** A number or a parameter, which must satisfy `isValid`. */
  number(isValid: (value: number) => boolean = () => true, what = 'Syntax error'): number {
    this.match(/[\0-\x20,]*/y);
    const start = this.at;
    const sign = this.match(/[+-](?=\$)/y) === '-' ? -1 : 1;
    const value = sign * numberOf(this.parameter() ?? this.match(NUMBER) ?? '');
    if (Number.isNaN(value)) this.fail('Syntax error', start);
    return isValid(value) ? value : this.fail(what, start);
  }
}
