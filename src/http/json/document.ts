/** Parses request JSON in slices. Parsed values become bytes again, so input that would lose data is refused. */
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { Problem } from '../problem.js';
import { type Visitor, walkJson } from './walk.js';

/** The source text of a number that does not round-trip through a double: 1.0, 1e400, 12345678901234567890. */
export class RawNumber {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  toString(): string {
    return this.text;
  }
}

export interface ReadOptions {
  /** Return numbers that do not round-trip as `RawNumber`. */
  readonly isExact?: boolean;
  /** Maximum number of arrays and objects. */
  readonly maxContainers?: number;
  /** Accept lone surrogates. Each becomes U+FFFD when its string is encoded. */
  readonly isLossy?: boolean;
}

const MAX_CONTAINERS = 1000;
/** Far deeper than any valid request. */
const MAX_DEPTH = 64;

/** Throws a Problem on invalid JSON, exceeded limits, or lone surrogates, which have no UTF-8 encoding. */
export function* documentOf(
  bytes: Buffer,
  { isExact = false, maxContainers = MAX_CONTAINERS, isLossy = false }: ReadOptions = {},
): Steps<unknown> {
  const builder = new Builder(bytes, isExact, maxContainers);
  const { hasLoneSurrogates } = yield* walkJson(bytes, builder);
  if (hasLoneSurrogates && !isLossy)
    throw new Problem(400, 'the body has half of a character (a lone surrogate), which has no bytes');
  return builder.document;
}

type Container = unknown[] | Record<string, unknown>;

class Builder implements Visitor {
  document: unknown;
  readonly #bytes: Buffer;
  readonly #isExact: boolean;
  #left: number;
  readonly #maxContainers: number;
  /** Stack of open containers, each with the name of its current member. */
  readonly #open: { readonly container: Container; name: string }[] = [];
  #text = '';

  constructor(bytes: Buffer, isExact: boolean, maxContainers: number) {
    this.#bytes = bytes;
    this.#isExact = isExact;
    this.#maxContainers = maxContainers;
    this.#left = maxContainers;
  }

  open(_at: number, isObject: boolean): void {
    if (this.#left-- === 0)
      throw new Problem(413, `the document has more than ${this.#maxContainers} lists and objects`);
    if (this.#open.length === MAX_DEPTH)
      throw new Problem(400, `the document has more than ${MAX_DEPTH} lists and objects in each other`);
    const container: Container = isObject ? {} : [];
    this.#put(container);
    this.#open.push({ container, name: '' });
  }

  close(): void {
    this.#open.pop();
  }

  chunk(start: number, end: number, hasEscapes: boolean): void {
    const text = this.#bytes.toString('utf8', start, end);
    this.#text += hasEscapes ? JSON.parse(`"${text}"`) : text;
  }

  #takeText(): string {
    const text = this.#text;
    this.#text = '';
    return text;
  }

  name(): void {
    (this.#open.at(-1) as { name: string }).name = this.#takeText();
  }

  string(): void {
    this.#put(this.#takeText());
  }

  scalar(start: number, end: number): void {
    const text = this.#bytes.toString('latin1', start, end);
    const value: unknown = JSON.parse(text);
    this.#put(this.#isExact && typeof value === 'number' && String(value) !== text ? new RawNumber(text) : value);
  }

  #put(value: unknown): void {
    const inner = this.#open.at(-1);
    if (inner === undefined) this.document = value;
    else if (Array.isArray(inner.container)) inner.container.push(value);
    else if (inner.name !== '__proto__') inner.container[inner.name] = value;
    else
      Object.defineProperty(inner.container, inner.name, {
        value,
        enumerable: true,
        configurable: true,
        writable: true,
      });
  }
}
