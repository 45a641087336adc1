/** What a search must find, by testing every document against the query's tree. */
import { distance as editDistance } from 'fastest-levenshtein';
import { stem } from 'porter2';
import {
  type ByteString,
  type Definition,
  type Field,
  foldCase,
  type VectorField,
} from '../../../src/coordinator/search/definition.js';
import type { Probe, Query } from '../../../src/coordinator/search/plan.js';
import { scoreOf as geohashOf, metresBetween, positionOf } from '../model/geo.js';
import { decoded, memberOf, several, utf8 } from './documents.js';
import type { Relevance, WordQuery } from './relevance.js';

/** A hash's fields, or a JSON object. */
export type Members = Readonly<Record<string, unknown>>;

interface Values {
  readonly isMissing: boolean;
  /** By value: its words or tags. */
  readonly terms: ByteString[][];
  /** By value: a number, a position or a vector. */
  readonly numbers: number[][];
  readonly sortKey: number | ByteString | undefined;
}

export interface Document {
  readonly key: ByteString;
  readonly members: Members;
  /** By field. Undefined if the document cannot be indexed. */
  readonly values: readonly Values[] | undefined;
}

const SORTED_BYTES = 1024;

const floatsOf = (bytes: ByteString): number[] => [
  ...new Float32Array(Uint8Array.from(Buffer.from(bytes, 'latin1')).buffer),
];
export const stemOf = (word: ByteString): ByteString => (/^[a-z]+$/.test(word) ? stem(word) : word);
const parsed = (text: string): number =>
  /^[+-]?(inf|[\d.]+(e[+-]\d+)?)$/.test(text) ? Number(text.replace('inf', 'Infinity')) : Number.NaN;

export function matchesOf(field: Field, members: Members): unknown[] {
  const value = members[memberOf(field)];
  if (!field.path.endsWith('[*]')) return value === undefined ? [] : [value];
  return typeof value === 'object' && value !== null ? Object.values(value) : [];
}

function termsOf({ stopWords }: Definition, field: Field, text: ByteString): ByteString[] {
  if (field.type === 'TAG') {
    const tags = (field.separator === '' ? [text] : text.split(field.separator)).map((tag) =>
      tag.replace(/^[ \t-\r]+|[ \t-\r]+$/g, ''),
    );
    return tags
      .filter((tag) => tag !== '' || field.indexesEmpty)
      .map((tag) => (field.isCaseSensitive ? tag : foldCase(tag)));
  }
  if (text === '') return field.indexesEmpty ? [''] : [];
  const words = (text.match(/(?:[\w\x80-\xff]|\\.)+/gs) ?? []).map((word) => foldCase(word.replace(/\\(.)/gs, '$1')));
  return words.filter((word) => !stopWords.includes(word));
}

/** Undefined for a bad value. */
function numbersOf(field: Field, value: unknown, isJson: boolean): number[] | undefined {
  if (field.type === 'GEO') {
    const [longitude = Number.NaN, latitude = Number.NaN] =
      typeof value === 'string' ? value.split(/[, ](.*)/s).map(parsed) : [];
    return Math.abs(longitude) <= 180 && Math.abs(latitude) < 85
      ? [...positionOf(geohashOf([longitude, latitude]))]
      : undefined;
  }
  if (isJson) return typeof value === 'number' ? [value] : undefined;
  const text = value as ByteString;
  const numbers = field.type === 'NUMERIC' ? [parsed(text)] : text.length % 4 === 0 ? floatsOf(text) : [];
  return numbers.some(Number.isNaN) ? undefined : numbers;
}

/** Each array that the path matches is a vector, or else all numbers together are one. Undefined for a wrong length. */
function vectorsOf({ dimensions }: VectorField, matches: unknown[], numbers: number[]): number[][] | undefined {
  const arrays = matches.filter((match) => Array.isArray(match));
  const areWhole = arrays.every((array) => array.filter((value) => value !== null).length === dimensions);
  const count = areWhole ? Math.max(arrays.length, 1) : 1;
  if (numbers.length !== count * dimensions) return undefined;
  return several(count, (i) => numbers.slice(i * dimensions, (i + 1) * dimensions));
}

function valuesOf(definition: Definition, field: Field, members: Members): Values | undefined {
  const isJson = definition.on === 'JSON';
  const matches = matchesOf(field, members);
  const isMissing = matches.every((match) => match === null);
  const values = matches.flat().filter((value) => value !== null);
  if (field.type !== 'TAG' && field.type !== 'TEXT') {
    const numbers = values.map((value) => numbersOf(field, value, isJson));
    if (!numbers.every((one) => one !== undefined)) return undefined;
    if (field.type !== 'VECTOR') return { isMissing, terms: [], numbers, sortKey: numbers[0]?.[0] };
    const vectors = isMissing ? [] : vectorsOf(field, matches, numbers.flat());
    return vectors && { isMissing, terms: [], numbers: vectors, sortKey: undefined };
  }
  const isGood = (value: unknown): boolean =>
    typeof value === 'string' || (typeof value === 'boolean' && field.type === 'TAG');
  if (field.isIndexed && !values.every(isGood)) return undefined;
  const texts = values
    .filter((value) => typeof value !== 'object')
    .map((value) => (isJson ? utf8(`${value}`) : (value as ByteString)));
  const first = texts[0]?.slice(0, SORTED_BYTES);
  const sortKey = first && field.isSortable && !field.isUnnormalized ? foldCase(first) : first;
  return { isMissing, terms: texts.map((text) => termsOf(definition, field, text)), numbers: [], sortKey };
}

export function documentOf(definition: Definition, key: ByteString, members: Members): Document {
  const values = definition.fields.map((field) => valuesOf(definition, field, members));
  return { key, members, values: values.every((one) => one !== undefined) ? values : undefined };
}

function distanceOf(own: number[], other: number[], metric: VectorField['metric']): number {
  const dot = (a: number[], b: number[]): number => a.reduce((sum, x, i) => sum + x * (b[i] as number), 0);
  const [product, squares] = [dot(own, other), [dot(own, own), dot(other, other)]] as const;
  const lengths = Math.sqrt(squares[0] * squares[1]);
  const distances = {
    IP: 1 - product,
    L2: squares[0] + squares[1] - 2 * product,
    COSINE: lengths === 0 ? 1 : Math.max(1 - product / lengths, 0),
  };
  return Math.fround(distances[metric]);
}

/** Whether a term of a field is what a query asks for. For a phrase, whether the phrase begins there. */
export function termTest(
  field: Field,
  query: WordQuery,
): (term: ByteString, at: number, terms: ByteString[]) => boolean {
  const fold = field.type === 'TAG' && field.isCaseSensitive ? String : foldCase;
  const words = ('words' in query ? query.words : [query.word]).map((word) => fold(word));
  const word = words[0] as ByteString;
  const isStemmed = field.type === 'TEXT' && field.isStemmed;
  const tests: Record<typeof query.kind, ReturnType<typeof termTest>> = {
    exact: (term) => term === word,
    stemmed: (term) => (isStemmed ? [term, stemOf(term)].includes(stemOf(word)) : term === word),
    prefix: (term) => term.startsWith(word),
    suffix: (term) => term.endsWith(word),
    infix: (term) => term.includes(word),
    fuzzy: (term) => editDistance(decoded(term), decoded(word)) <= (query as { edits: number }).edits,
    phrase: (_, at, terms) => words.every((one, i) => terms[at + i] === one),
  };
  return tests[query.kind];
}

/** One document under one query. */
export class Candidate {
  readonly document: Document;
  /** By probe. */
  readonly distances: (number | undefined)[] = [];
  readonly #fields: readonly Field[];
  readonly #probes: readonly Probe[];
  readonly #relevance: Relevance;

  constructor({ fields }: Definition, document: Document, probes: readonly Probe[], relevance: Relevance) {
    this.#relevance = relevance;
    this.document = document;
    this.#fields = fields;
    this.#probes = probes;
  }

  valuesOf(field: number): Values {
    return this.document.values?.[field] as Values;
  }

  distanceTo(probe: number): number | undefined {
    const { field, vector } = this.#probes[probe] as Probe;
    const { metric } = this.#fields[field] as VectorField;
    const distances = this.valuesOf(field).numbers.map((own) => distanceOf(own, floatsOf(vector), metric));
    return distances.length === 0 ? undefined : Math.min(...distances);
  }

  /** Undefined unless the document matches. */
  score(query: Query): number | undefined {
    const score = this.#unweighted(query);
    return typeof score === 'boolean' ? (score ? 0 : undefined) : score && score * (query.weight ?? 1);
  }

  #unweighted(query: Query): number | boolean | undefined {
    switch (query.kind) {
      case 'all':
      case 'none':
        return query.kind === 'all';
      case 'and':
        return query.children.reduce<number | undefined>((sum, child) => {
          const score = sum === undefined ? undefined : this.score(child);
          return score === undefined ? undefined : (sum as number) + score;
        }, 0);
      case 'or':
        return sumOf(query.children.map((child) => this.score(child)));
      case 'not':
        return this.score(query.child) === undefined;
      case 'optional':
        return this.score(query.child) ?? 0;
      case 'missing':
        return this.valuesOf(query.field).isMissing;
      case 'numeric':
        return this.valuesOf(query.field)
          .numbers.flat()
          .some(
            (x) =>
              (x === query.min ? !query.excludesMin : x > query.min) &&
              (x === query.max ? !query.excludesMax : x < query.max),
          );
      case 'geo':
        return this.valuesOf(query.field).numbers.some(
          ([x = 0, y = 0]) => metresBetween([query.longitude, query.latitude], [x, y]) <= query.metres,
        );
      case 'range': {
        const distance = this.distanceTo(query.probe);
        if (distance !== undefined && distance <= query.radius) this.distances[query.probe] = distance;
        return this.distances[query.probe] !== undefined;
      }
      default:
        return query.fields.some((field) => this.#has(field, query))
          ? this.#relevance.of(this.document, query)
          : undefined;
    }
  }

  #has(position: number, query: WordQuery): boolean {
    return this.valuesOf(position).terms.some((terms) => terms.some(termTest(this.#fields[position] as Field, query)));
  }
}

/** Undefined if all are. */
function sumOf(scores: readonly (number | undefined)[]): number | undefined {
  const given = scores.filter((score) => score !== undefined);
  return given.length === 0 ? undefined : given.reduce((sum, score) => sum + score);
}
