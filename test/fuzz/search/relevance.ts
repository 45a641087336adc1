/** BM25 as Redis's BM25STD has it, by counting the words of every document. */
import {
  type ByteString,
  type Definition,
  foldCase,
  type TextField,
} from '../../../src/coordinator/search/definition.js';
import type { Query } from '../../../src/coordinator/search/plan.js';
import { type Document, stemOf, termTest } from './model.js';

export type WordQuery = Extract<Query, { fields: unknown }>;

/** What an occurrence of a term in a field adds to a frequency. Undefined if it is of another form. */
type Form = (term: ByteString, field: TextField) => number | undefined;

const [K1, K1_PLUS_1, B] = [Math.fround(1.2), Math.fround(2.2), 0.75];

const exactly =
  (word: ByteString): Form =>
  (term, { weight }) =>
    term === word ? weight : undefined;

const inflected =
  (stem: ByteString): Form =>
  (term, { weight, isStemmed }) =>
    isStemmed && term !== stem && stemOf(term) === stem
      ? Math.min(weight, Math.max(Math.floor(weight / 5), 1))
      : undefined;

export class Relevance {
  readonly #fields: Definition['fields'];
  readonly #documents: readonly Document[];
  readonly #averageLength: number;
  readonly #forms = new Map<Query, (readonly [Form, rarity: number])[]>();

  constructor({ fields }: Definition, documents: readonly Document[]) {
    this.#fields = fields;
    this.#documents = documents.filter(({ values }) => values !== undefined);
    this.#averageLength = this.#documents.reduce((sum, one) => sum + this.#length(one), 0) / this.#documents.length;
  }

  /** Whatever the words of all TEXT fields add. */
  #parts({ values = [] }: Document, form: Form): number[] {
    return this.#fields.flatMap((field, i) =>
      field.type === 'TEXT' && field.isIndexed
        ? (values[i]?.terms.flat() ?? []).flatMap((term) => form(term, field) ?? [])
        : [],
    );
  }

  #sum(document: Document, form: Form): number {
    return this.#parts(document, form).reduce((sum, part) => sum + part, 0);
  }

  #length(document: Document): number {
    return this.#sum(document, (_, { weight }) => Math.max(Math.floor(weight), 1));
  }

  #withRarity(form: Form): readonly [Form, number] {
    const count = this.#documents.filter((document) => this.#parts(document, form).length !== 0).length;
    return [form, Math.log(1 + (this.#documents.length - count + 0.5) / (count + 0.5))];
  }

  #formsOf(query: WordQuery): (readonly [Form, number])[] {
    if (query.kind === 'phrase') return query.words.map((word) => this.#withRarity(exactly(foldCase(word))));
    const word = foldCase(query.word);
    if (query.kind === 'exact') return [this.#withRarity(exactly(word))];
    if (query.kind !== 'stemmed')
      return [[(term, field) => (termTest(field, query)(term, 0, []) ? field.weight : undefined), 1]];
    const stem = stemOf(word);
    return [exactly(word), inflected(stem), ...(stem === word ? [] : [exactly(stem)])].map((form) =>
      this.#withRarity(form),
    );
  }

  /** For a document that matches. */
  of(document: Document, query: WordQuery): number {
    if (this.#fields[query.fields[0] as number]?.type !== 'TEXT') return 0;
    const forms = this.#forms.get(query) ?? this.#formsOf(query);
    this.#forms.set(query, forms);
    const saturation = K1 * (1 - B + (B * this.#length(document)) / this.#averageLength);
    return forms.reduce((sum, [form, rarity]) => {
      const frequency = this.#sum(document, form);
      return sum + (rarity * frequency * K1_PLUS_1) / (frequency + saturation);
    }, 0);
  }
}
