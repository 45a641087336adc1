/** Converts the JSON body of a write to a hash or set into a list of edits, in slices and without building objects. */
import type { Edits } from '../../acceptor/commands/multi-shard/compare-and-set.js';
import type { DictType } from '../../acceptor/commands/multi-shard/dict-types.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { EDIT_HEADER, EDIT_NAME_BYTES, EDIT_REMOVES, EDIT_VALUE_BYTES } from '../../engine/layout/edits.js';
import { Problem } from '../problem.js';
import type { Encoding } from './reply-text.js';
import { wordOf } from './values.js';
import { type Visitor, walkJson } from './walk.js';

/** A body is a whole value or a patch. */
type Form = 'value' | 'patch';

const EXPECTED = {
  hash: { value: 'an object of strings or numbers', patch: 'an object of strings, numbers or nulls' },
  set: { value: 'an array of strings or numbers', patch: '{"add": [...], "remove": [...]} with strings or numbers' },
} as const;

/** Throws 400 if the body does not have the form. */
export function* readEdits(body: Buffer, type: DictType, form: Form, encoding: Encoding): Steps<Edits> {
  const reader = new EditReader(body, type, form, encoding);
  const { hasLoneSurrogates } = yield* walkJson(body, reader);
  if (hasLoneSurrogates) throw new Problem(400, 'the body has a lone surrogate, which has no UTF-8 encoding');
  const { edits, lastEdits, adds, removes } = reader;
  if (form === 'value' && !adds) throw new Problem(400, `a ${type.name} cannot be empty; DELETE removes the key`);
  yield* edits.append(lastEdits);
  return { type, list: edits.bytes, adds, removes };
}

/** Bytes copied between yields. */
const CHUNK = 64 * 1024;

class EditList {
  readonly #buffer: Buffer;
  #length = 0;

  constructor(bodyBytes: number) {
    // An element takes at least two bytes of JSON.
    this.#buffer = Buffer.allocUnsafe(bodyBytes * (1 + EDIT_HEADER / 2));
  }

  get bytes(): Buffer {
    return this.#buffer.subarray(0, this.#length);
  }

  /** A null value removes the element. */
  add(name: string | Buffer, value: string | Buffer | null): void {
    const at = this.#length;
    this.#length += EDIT_HEADER;
    this.#buffer.writeUInt32LE(this.#write(name), at + EDIT_NAME_BYTES);
    this.#buffer.writeUInt32LE(value === null ? EDIT_REMOVES : this.#write(value), at + EDIT_VALUE_BYTES);
  }

  *append({ bytes }: EditList): Steps<void> {
    for (let at = 0; at < bytes.length; at += CHUNK) {
      this.#write(bytes.subarray(at, at + CHUNK));
      yield;
    }
  }

  #write(word: string | Buffer): number {
    const at = this.#length;
    this.#length += typeof word === 'string' ? this.#buffer.write(word, at) : word.copy(this.#buffer, at);
    return this.#length - at;
  }
}

class EditReader implements Visitor {
  readonly edits: EditList;
  /** A set's additions follow its removals, wherever they are in the body. */
  readonly lastEdits: EditList;
  adds = false;
  removes = false;
  readonly #body: Buffer;
  readonly #type: DictType['name'];
  readonly #form: Form;
  readonly #encoding: Encoding;
  /** For each container around an element, whether it is an object. */
  readonly #shape: readonly boolean[];
  #depth = 0;
  #name = '';
  #text = '';

  constructor(body: Buffer, { name }: DictType, form: Form, encoding: Encoding) {
    this.#body = body;
    this.#type = name;
    this.#form = form;
    this.#encoding = encoding;
    this.#shape = name === 'set' && form === 'patch' ? [true, false] : [name === 'hash'];
    this.edits = new EditList(body.length);
    this.lastEdits = new EditList(name === 'set' ? body.length : 0);
  }

  open(at: number, isObject: boolean): void {
    if (this.#shape[this.#depth++] !== isObject) throw this.#unexpected(at);
  }

  close(): void {
    this.#depth--;
  }

  chunk(start: number, end: number, hasEscapes: boolean): void {
    const text = this.#body.toString('utf8', start, end);
    this.#text += hasEscapes ? JSON.parse(`"${text}"`) : text;
  }

  name(at: number): void {
    this.#name = this.#text;
    this.#text = '';
    if (this.#type === 'set' && this.#name !== 'add' && this.#name !== 'remove') throw this.#unexpected(at);
  }

  string(at: number): void {
    this.#element(at, wordOf(this.#text, this.#encoding));
    this.#text = '';
  }

  scalar(start: number, end: number): void {
    const text = this.#body.toString('latin1', start, end);
    if (/^[-\d]/.test(text)) this.#element(start, text);
    else if (text === 'null' && this.#form === 'patch') this.#element(start, null);
    else throw this.#unexpected(start);
  }

  #element(at: number, word: string | Buffer | null): void {
    if (this.#depth !== this.#shape.length) throw this.#unexpected(at);
    const removes = this.#type === 'hash' ? word === null : this.#name === 'remove';
    if (this.#type === 'hash') this.edits.add(wordOf(this.#name, this.#encoding), word);
    else if (word === null) throw this.#unexpected(at);
    else if (removes) this.edits.add(word, null);
    else this.lastEdits.add(word, '');
    this.removes ||= removes;
    this.adds ||= !removes;
  }

  #unexpected(at: number): Problem {
    return new Problem(400, `at byte ${at}: a ${this.#type} takes ${EXPECTED[this.#type][this.#form]}`);
  }
}
