/** Walks JSON along an expected shape, in slices and without building the document. */
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { Problem } from '../../problem.js';
import { type Visitor, walkJson } from '../walk.js';

/** What a value may be. A kind of value without a handler is an error, and so is an undefined shape. */
export interface Shape {
  /** A string, or a number as it is written. */
  readonly word?: (text: string, isNumber: boolean) => void;
  readonly null?: () => void;
  readonly item?: () => Shape | undefined;
  readonly member?: (name: string) => Shape | undefined;
  /** At the end of an array or object: whether it is complete. */
  readonly end?: () => boolean;
}

export const arrayOf = (shape: Shape): Shape => ({ item: () => shape });

/** Throws 400, with the text `expected`, if the body has another shape. */
export function* readShape(body: Buffer, shape: Shape, expected: string): Steps<void> {
  const { hasLoneSurrogates } = yield* walkJson(body, new ShapeReader(body, shape, expected));
  if (hasLoneSurrogates) throw new Problem(400, 'the body has a lone surrogate, which has no UTF-8 encoding');
}

class ShapeReader implements Visitor {
  readonly #body: Buffer;
  readonly #expected: string;
  readonly #open: Shape[] = [];
  /** The shape of the next value, unless that is an item of an array. */
  #next: Shape | undefined;
  #text = '';

  constructor(body: Buffer, shape: Shape, expected: string) {
    this.#body = body;
    this.#next = shape;
    this.#expected = expected;
  }

  open(at: number, isObject: boolean): void {
    const shape = this.#takeShape(at);
    if ((isObject ? shape.member : shape.item) === undefined) this.#fail(at);
    this.#open.push(shape);
  }

  close(at: number): void {
    if (this.#open.pop()?.end?.() === false) this.#fail(at);
  }

  chunk(start: number, end: number, hasEscapes: boolean): void {
    const text = this.#body.toString('utf8', start, end);
    this.#text += hasEscapes ? JSON.parse(`"${text}"`) : text;
  }

  name(at: number): void {
    this.#next = this.#open.at(-1)?.member?.(this.#text) ?? this.#fail(at);
    this.#text = '';
  }

  string(at: number): void {
    (this.#takeShape(at).word ?? this.#fail(at))(this.#text, false);
    this.#text = '';
  }

  scalar(start: number, end: number): void {
    const text = this.#body.toString('latin1', start, end);
    const shape = this.#takeShape(start);
    if (text === 'null' && shape.null !== undefined) shape.null();
    else if (/^[-\d]/.test(text) && shape.word !== undefined) shape.word(text, true);
    else this.#fail(start);
  }

  #takeShape(at: number): Shape {
    const shape = this.#next ?? this.#open.at(-1)?.item?.() ?? this.#fail(at);
    this.#next = undefined;
    return shape;
  }

  #fail(at: number): never {
    throw new Problem(400, `at byte ${at}: ${this.#expected}`);
  }
}
