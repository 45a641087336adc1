/** JSON that clients send. What is read of it becomes bytes again: so nothing may be lost on the way, or it is refused. */
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { Problem } from '../problem.js';
import { type Visitor, walkJson } from './walk.js';

/** A number that would be written otherwise if it had been read: 1.0, 1e400, 12345678901234567890. */
export class WrittenNumber {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  toString(): string {
    return this.text;
  }
}

export interface ReadOptions {
  /** Numbers that JavaScript would change are `WrittenNumber`s. */
  readonly isExact?: boolean;
  /** Most lists and objects that a document may have; what has more is none that anybody asks for here. */
  readonly most?: number;
}

const MOST = 1000;
/** No document that means something here goes nearly as deep. */
const DEEPEST = 64;

/** Throws for halves of characters too, which have no bytes. */
export function* documentOf(bytes: Buffer, { isExact = false, most = MOST }: ReadOptions = {}): Steps<unknown> {
  const builder = new Builder(bytes, isExact, most);
  const { hasHalves } = yield* walkJson(bytes, builder);
  if (hasHalves) throw new Problem(400, 'the body has half of a character (a lone surrogate), which has no bytes');
  return builder.document;
}

type Container = unknown[] | Record<string, unknown>;

class Builder implements Visitor {
  document: unknown;
  readonly #bytes: Buffer;
  readonly #isExact: boolean;
  #left: number;
  readonly #most: number;
  /** What has begun, and the names under which the inner ones are to be put. */
  readonly #open: { readonly container: Container; name: string }[] = [];
  #text = '';

  constructor(bytes: Buffer, isExact: boolean, most: number) {
    this.#bytes = bytes;
    this.#isExact = isExact;
    this.#most = most;
    this.#left = most;
  }

  open(_at: number, isObject: boolean): void {
    if (this.#left-- === 0) throw new Problem(413, `the document has more than ${this.#most} lists and objects`);
    if (this.#open.length === DEEPEST)
      throw new Problem(400, `the document has more than ${DEEPEST} lists and objects in each other`);
    const container: Container = isObject ? {} : [];
    this.#put(container);
    this.#open.push({ container, name: '' });
  }

  close(): void {
    this.#open.pop();
  }

  piece(start: number, end: number, hasEscapes: boolean): void {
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
    this.#put(this.#isExact && typeof value === 'number' && String(value) !== text ? new WrittenNumber(text) : value);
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
