/** Splits Lua source into tokens. Regular expressions do the scanning: they are fast before the JIT warms up. */
import { stringToNumber } from '../number/parse.js';
import { LuaSyntaxError, shortSourceOf, untilNul } from './source.js';

/** These bound the time and memory of a compilation. */
export const MAX_SOURCE_BYTES = 16 * 2 ** 20;
const MAX_TOKENS = 250_000;
/** In typical source, with its comments. */
const BYTES_PER_TOKEN = 6;
const TOKENS_PER_REPORT = 256;

const KEYWORDS = new Map(
  'and break do else elseif end false for function if in local nil not or repeat return then true until while'
    .split(' ')
    .map((word) => [word, word]),
);
const ESCAPES: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

const BLANKS = /[ \t\v\f]*/y;
const WORD = /\w*/y;
const NUMERAL = /[\d.]*(?:[eE][+-]?)?\w*/y;
const REST_OF_LINE = /[^\r\n]*/y;
const QUOTED_RUN = /[^\r\n\\'"]*/y;
const BRACKETED_RUN = /[^\r\n[\]]*/y;
const EQUAL_SIGNS = /=*/y;
const ESCAPE_DIGITS = /\d{0,3}/y;

const LF = 10;
const CR = 13;
const SPACE = 32;
const MINUS = 45;

/** Learns the size of a compilation, in bytes of typical source: its length, then its tokens so far. May throw. */
export type SizeHook = (size: number) => void;

export class Lexer {
  /** `<name>`, `<string>`, `<number>`, `<eof>`, or the keyword or symbol itself. */
  token = '';
  /** The name, the numeral, or the content of the string. */
  text = '';
  number = 0;
  /** The lines on which this token and the one before it end. */
  line = 1;
  lastLine = 1;
  /** Tokens so far. */
  count = 0;
  /** The opening delimiter of a string. */
  #quote = '';
  #at = 0;
  readonly #source: string;
  readonly #chunkName: string;
  readonly #onSize: SizeHook | undefined;

  constructor(source: string, chunkName: string, onSize?: SizeHook) {
    this.#source = source;
    this.#chunkName = chunkName;
    this.#onSize = onSize;
    onSize?.(source.length);
    if (source.length > MAX_SOURCE_BYTES) this.fail(`chunk has more than ${MAX_SOURCE_BYTES} bytes`);
    this.next();
  }

  next(): void {
    if (++this.count > MAX_TOKENS) this.fail(`chunk has more than ${MAX_TOKENS} tokens`);
    if (this.count % TOKENS_PER_REPORT === 0) this.#onSize?.(BYTES_PER_TOKEN * this.count);
    this.lastLine = this.line;
    this.token = this.#scan();
  }

  /** The token after the current one, which must be a name. */
  peek(): string {
    const { text, line } = this;
    const at = this.#at;
    const token = this.#scan();
    this.text = text;
    this.line = line;
    this.#at = at;
    return token;
  }

  accept(token: string): boolean {
    if (this.token !== token) return false;
    this.next();
    return true;
  }

  expect(token: string): void {
    if (this.token !== token) this.failHere(`'${token}' expected`);
    this.next();
  }

  expectClosing(token: string, opening: string, line: number): void {
    if (this.token === token || line === this.line) this.expect(token);
    else this.failHere(`'${token}' expected (to close '${opening}' at line ${line})`);
  }

  expectName(): string {
    const { text } = this;
    this.expect('<name>');
    return text;
  }

  fail(message: string, near?: string): never {
    const suffix = near === undefined ? '' : ` near '${untilNul(near)}'`;
    throw new LuaSyntaxError(`${shortSourceOf(this.#chunkName, 80)}:${this.line}: ${message}${suffix}`);
  }

  failHere(message: string): never {
    const { token, text } = this;
    if (token === '<name>' || token === '<number>') this.fail(message, text);
    if (token === '<string>') this.fail(message, this.#quote + text + this.#quote.replaceAll('[', ']'));
    if (token === '\0') this.fail(message);
    this.fail(message, token < ' ' || token === '\x7f' ? `char(${token.charCodeAt(0)})` : token);
  }

  /** Consumes a match of a sticky pattern that cannot fail. */
  #take(pattern: RegExp): string {
    const start = this.#at;
    pattern.lastIndex = start;
    pattern.test(this.#source);
    this.#at = pattern.lastIndex;
    return this.#source.slice(start, this.#at);
  }

  #scan(): string {
    const source = this.#source;
    while (this.#at < source.length) {
      const byte = source.charCodeAt(this.#at);
      if ((byte >= 97 && byte <= 122) || (byte >= 65 && byte <= 90) || byte === 95) {
        this.text = this.#take(WORD);
        return KEYWORDS.get(this.text) ?? '<name>';
      }
      if (byte === LF || byte === CR) {
        this.#newline();
        this.#take(BLANKS);
      } else if (byte === SPACE || (byte >= 9 && byte < CR)) this.#at++;
      else if (byte === MINUS && source.charCodeAt(this.#at + 1) === MINUS) this.#comment();
      else return this.#symbolOrLiteral();
    }
    return '<eof>';
  }

  #symbolOrLiteral(): string {
    const char = this.#source.charAt(this.#at++);
    switch (char) {
      case '"':
      case "'":
        return this.#quoted(char);
      case '[':
        return this.#bracket();
      case '=':
      case '~':
      case '<':
      case '>':
        return this.#skip('=') ? `${char}=` : char;
      case '.':
        if (this.#skip('.')) return this.#skip('.') ? '...' : '..';
        return isDigit(this.#source.charAt(this.#at)) ? this.#numeral() : char;
      default:
        return isDigit(char) ? this.#numeral() : char;
    }
  }

  #skip(char: string): boolean {
    if (this.#source.charAt(this.#at) !== char) return false;
    this.#at++;
    return true;
  }

  /** CR LF and LF CR are one line break each. */
  #newline(): string {
    this.#skip(this.#source.charCodeAt(this.#at++) === LF ? '\r' : '\n');
    this.line++;
    return '\n';
  }

  #isAtNewline(): boolean {
    const byte = this.#source.charCodeAt(this.#at);
    return byte === LF || byte === CR;
  }

  #numeral(): string {
    this.#at--;
    this.text = this.#take(NUMERAL);
    this.number = stringToNumber(this.text) ?? this.fail('malformed number', this.text);
    return '<number>';
  }

  #comment(): void {
    this.#at += 2;
    const level = this.#skip('[') ? this.#take(EQUAL_SIGNS) : undefined;
    if (level !== undefined && this.#skip('[')) this.#bracketed(level, 'comment');
    else this.#take(REST_OF_LINE);
  }

  #bracket(): string {
    const level = this.#take(EQUAL_SIGNS);
    if (!this.#skip('[')) return level === '' ? '[' : this.fail('invalid long string delimiter', `[${level}`);
    this.#quote = `[${level}[`;
    this.text = this.#bracketed(level, 'string').replace(/\r\n?|\n\r/g, '\n');
    return '<string>';
  }

  #bracketed(level: string, what: string): string {
    const source = this.#source;
    const closing = `]${level}]`;
    if (this.#isAtNewline()) this.#newline();
    const start = this.#at;
    for (this.#take(BRACKETED_RUN); !source.startsWith(closing, this.#at); this.#take(BRACKETED_RUN)) {
      if (this.#at >= source.length) this.fail(`unfinished long ${what}`, '<eof>');
      if (this.#isAtNewline()) this.#newline();
      else this.#at++;
    }
    this.#at += closing.length;
    return source.slice(start, this.#at - closing.length);
  }

  #quoted(quote: string): string {
    this.#quote = quote;
    for (this.text = this.#take(QUOTED_RUN); !this.#skip(quote); this.text += this.#take(QUOTED_RUN)) {
      if (this.#at >= this.#source.length) this.fail('unfinished string', '<eof>');
      if (this.#isAtNewline()) this.fail('unfinished string', quote + this.text);
      this.text += this.#skip('\\') ? this.#escape() : this.#source.charAt(this.#at++);
    }
    return '<string>';
  }

  #escape(): string {
    if (this.#at >= this.#source.length) return '';
    if (this.#isAtNewline()) return this.#newline();
    const digits = this.#take(ESCAPE_DIGITS);
    if (Number(digits) > 255) this.fail('escape sequence too large', this.#quote + this.text);
    if (digits !== '') return String.fromCharCode(Number(digits));
    const char = this.#source.charAt(this.#at++);
    return ESCAPES[char] ?? char;
  }
}

function isDigit(char: string): boolean {
  return char >= '0' && char <= '9';
}
