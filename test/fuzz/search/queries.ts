/** Random queries: each as text, and as the tree that the text means. */
import type { ByteString, Definition, Field } from '../../../src/coordinator/search/definition.js';
import { foldCase } from '../../../src/coordinator/search/definition.js';
import type { Query } from '../../../src/coordinator/search/plan.js';
import type { NamedProbe } from '../../../src/coordinator/search/query.js';
import type { Random } from '../../support/random.js';
import { METRES } from '../model/geo.js';
import { decoded, drawPlace, drawVector, escaped, NUMBERS, packed, several, TAGS, utf8, WORDS } from './documents.js';

interface Drawn {
  readonly query: Query;
  readonly text: ByteString;
  /** What joins the text at its top level. */
  readonly joint?: 'and' | 'or';
}

const NONE: Query = { kind: 'none' };
const RANGES_MAX = 3;
const STARS = { prefix: ['', '*'], suffix: ['*', ''], infix: ['*', '*'] } as const;

function group(kind: 'and' | 'or', queries: readonly Query[]): Query {
  const children = queries.flatMap((one) => (one.kind === kind && one.weight === undefined ? one.children : one));
  return children.length === 1 ? (children[0] as Query) : { kind, children };
}

/** Draws one query. */
export class Queries {
  readonly dialect: number;
  readonly parameters = new Map<ByteString, ByteString>();
  readonly probes: NamedProbe[] = [];
  readonly query: Query;
  readonly text: ByteString;
  readonly nearest: { readonly count: number; readonly probe: number } | undefined;
  readonly #random: Random;
  readonly #definition: Definition;

  constructor(random: Random, definition: Definition) {
    this.#random = random;
    this.#definition = definition;
    this.dialect = random.pick([1, 2, 2]);
    const all = { query: { kind: 'all' }, text: random.pick(['*', '(*)', ' * ']) } as const;
    const { query, text } = random.chance(0.15) ? all : this.#tree(random.below(4));
    this.query = query;
    this.text = text;
    const vectors = this.#fieldsOf('VECTOR');
    if (this.dialect === 1 || vectors.length === 0 || random.chance(0.5)) return;
    const field = random.pick(vectors);
    const [probe, vector] = this.#probe(field);
    const count = random.pick([0, 1, 3, 10, 200]);
    const [name, ending] = random.pick([
      [`__${definition.fields[field]?.name}_score`, ']'],
      ['near', ' EF_RUNTIME 20 AS near]'],
      ['near', ']=>{$yield_distance_as: near}'],
    ]);
    (this.probes[probe] as NamedProbe).name = name;
    this.nearest = { count, probe };
    this.text = `(${text})=>[KNN ${this.#value(`${count}`)} ${this.#name(field)} ${vector}${ending}`;
  }

  #fieldsOf(type: Field['type']): number[] {
    return this.#definition.fields.flatMap((field, position) => (field.type === type ? position : []));
  }

  #name(field: number): ByteString {
    return `@${escaped(this.#definition.fields[field]?.name as string).replace('\\.', this.#random.pick(['.', '\\.']))}`;
  }

  #parameter(value: ByteString): ByteString {
    this.parameters.set(`p${this.parameters.size}`, value);
    return `$p${this.parameters.size - 1}`;
  }

  #value(value: ByteString, text = value): ByteString {
    return this.dialect === 2 && this.#random.chance(0.2) ? this.#parameter(value) : text;
  }

  #probe(field: number): [number, ByteString] {
    const { dimensions } = this.#definition.fields[field] as Field & { dimensions: number };
    const vector = packed(drawVector(this.#random, dimensions));
    return [this.probes.push({ field, vector, name: undefined }) - 1, this.#parameter(vector)];
  }

  /** Dialect 2 gets only the parentheses that it needs. */
  #tree(depth: number): Drawn {
    const random = this.#random;
    const kind = depth === 0 ? 'leaf' : random.pick(['and', 'or', 'or', 'not', 'optional', 'weight', 'leaf'] as const);
    if (kind === 'leaf') return this.#leaf();
    const operand = (bare?: Drawn['joint']): Drawn => {
      const { query, text, joint } = this.#tree(depth - 1);
      const isBare = this.dialect === 2 && (joint === undefined || joint === bare) && !/^-?\d/.test(text);
      return { query, text: isBare && kind !== 'weight' ? text : `(${text})` };
    };
    if (kind === 'and' || kind === 'or') {
      const parts = several(random.between(2, 3), () => operand('and'));
      const text = parts.map((part) => part.text).join(kind === 'and' ? ' ' : random.pick(['|', ' | ']));
      return {
        query: group(
          kind,
          parts.map((part) => part.query),
        ),
        text,
        joint: kind,
      };
    }
    const { query, text } = operand();
    if (kind !== 'weight') return { query: { kind, child: query }, text: `${kind === 'not' ? '-' : '~'}${text}` };
    const weight = random.pick([0, 0.5, 2, 8]);
    return { query: { ...query, weight }, text: `${text}=>{$weight: ${this.#value(`${weight}`)}}` };
  }

  #leaf(): Drawn {
    const random = this.#random;
    const position = random.below(this.#definition.fields.length);
    const field = this.#definition.fields[position] as Field;
    if (this.dialect === 2 && field.indexesMissing && random.chance(0.15))
      return { query: { kind: 'missing', field: position }, text: `ismissing(${this.#name(position)})` };
    const hasRoom = this.dialect === 2 && this.probes.length < RANGES_MAX;
    if (field.type === 'TEXT' || (field.type === 'VECTOR' && !hasRoom)) return this.#words();
    if (field.type === 'TAG') return this.#tags(position, field);
    const { query, text } = { NUMERIC: this.#range, GEO: this.#circle, VECTOR: this.#ball }[field.type](position);
    return { query: field.isIndexed ? query : NONE, text: this.#name(position) + text };
  }

  readonly #range = (field: number): Drawn => {
    const random = this.#random;
    const [min, max] = several(2, () => random.pick([...NUMBERS, Infinity, -Infinity])).sort((a, b) => a - b) as [
      number,
      number,
    ];
    const [excludesMin, excludesMax] = [random.chance(0.3), random.chance(0.3)];
    const bound = (value: number, excludes: boolean): string =>
      (excludes ? '(' : '') + this.#value(`${value}`.replace(/^Infinity/, '+inf').replace('Infinity', 'inf'));
    if (this.dialect === 2 && random.chance(0.2)) {
      const query = { kind: 'numeric', field, min, max: Infinity, excludesMin, excludesMax: false } as const;
      return { query, text: `${excludesMin ? '>' : ' >= '}${bound(min, false)}` };
    }
    const text = `:[${bound(min, excludesMin)} ${bound(max, excludesMax)}]`;
    return { query: { kind: 'numeric', field, min, max, excludesMin, excludesMax }, text };
  };

  readonly #circle = (field: number): Drawn => {
    const [longitude, latitude] = drawPlace(this.#random);
    const unit = this.#random.pick(Object.keys(METRES));
    const radius = Math.ceil(this.#random.pick([5e3, 8e4, 2e5]) / (METRES[unit] as number));
    const text = `:[${[longitude, latitude, radius, unit].map((word) => this.#value(`${word}`)).join(' ')}]`;
    return { query: { kind: 'geo', field, longitude, latitude, metres: radius * (METRES[unit] as number) }, text };
  };

  readonly #ball = (field: number): Drawn => {
    const [probe, vector] = this.#probe(field);
    const radius = this.#random.pick([0.001, 0.51, 0.97, 3.01, 40.01, 110.01]);
    const name = this.#random.chance(0.7) ? `range${probe}` : undefined;
    (this.probes[probe] as NamedProbe).name = name;
    const attributes = name === undefined ? '' : `=>{$YIELD_DISTANCE_AS: ${name}; $EPSILON: 0.1}`;
    return {
      query: { kind: 'range', probe, radius },
      text: `:[VECTOR_RANGE ${this.#value(`${radius}`)} ${vector}]${attributes}`,
    };
  };

  /** A part of a word, with its stars. */
  #pattern(fields: readonly number[], whole: ByteString): Drawn {
    const kind = this.#random.pick(['prefix', 'suffix', 'infix'] as const);
    const letters = [...decoded(whole)];
    const length = this.#random.between(1, letters.length);
    const start = {
      prefix: 0,
      suffix: letters.length - length,
      infix: this.#random.between(0, letters.length - length),
    }[kind];
    const word = utf8(letters.slice(start, start + length).join(''));
    return { query: { kind, fields, word }, text: STARS[kind].join(this.#value(word, escaped(word))) };
  }

  #tags(position: number, { isIndexed, indexesEmpty }: Field): Drawn {
    const random = this.#random;
    const fields = [position];
    const tags = several(random.between(1, 3), (): Drawn => {
      const word = random.pick(TAGS);
      if (random.chance(0.15)) return this.#pattern(fields, word);
      if (this.dialect === 2 && indexesEmpty && random.chance(0.2))
        return { query: { kind: 'exact', fields, word: '' }, text: '""' };
      const spellings = [escaped(word), escaped(word).replace('\\ ', '  ')];
      if (this.dialect === 2) spellings.push(`"${word.replace(/["\\]/g, '\\$&')}"`);
      return { query: { kind: 'exact', fields, word }, text: this.#value(word, random.pick(spellings)) };
    });
    const query = group(
      'or',
      tags.map((tag) => (isIndexed ? tag.query : NONE)),
    );
    return { query, text: `${this.#name(position)}:{${tags.map(({ text }) => text).join(random.pick(['|', ' | ']))}}` };
  }

  #words(): Drawn {
    const random = this.#random;
    const all = this.#fieldsOf('TEXT');
    const named = all.filter(() => random.chance(0.5));
    const fields = (named.length === 0 ? all : named).filter((field) => this.#definition.fields[field]?.isIndexed);
    const { query, text } = this.#word(fields);
    const scope = named.length === 0 ? '' : `@${named.map((field) => this.#name(field).slice(1)).join('|')}:`;
    return { query: fields.length === 0 ? NONE : query, text: scope + text };
  }

  #word(fields: readonly number[]): Drawn {
    const random = this.#random;
    const { stopWords } = this.#definition;
    const usable = WORDS.filter((one) => !stopWords.includes(foldCase(one)));
    const [word, next] = [random.pick(usable), random.pick(usable)];
    const edits = random.between(1, 3);
    const gap = stopWords.includes('of') ? random.pick([' ', ' of ', ', ']) : ' ';
    switch (random.below(8)) {
      case 0:
        return this.#pattern(fields, word);
      case 1:
        return {
          query: { kind: 'fuzzy', fields, word, edits },
          text: '%'.repeat(edits) + escaped(word) + '%'.repeat(edits),
        };
      case 2:
        return {
          query: { kind: 'phrase', fields, words: [word, next] },
          text: `"${escaped(word)}${gap}${escaped(next)}"`,
        };
      case 3:
        return { query: { kind: 'exact', fields, word }, text: `"${escaped(word)}"` };
      default:
        return { query: { kind: 'stemmed', fields, word }, text: this.#value(word, escaped(word)) };
    }
  }
}
