/** Random requests of FT.SEARCH, with the replies that they must get. */
import type { ByteString, Definition, Field } from '../../../src/coordinator/search/definition.js';
import type { Random } from '../../support/random.js';
import { utf8 } from './documents.js';
import { Candidate, type Document, matchesOf } from './model.js';
import { Queries } from './queries.js';
import { Relevance } from './relevance.js';

/** A reply of either protocol. Distances are float32 numbers. */
export interface Result {
  readonly total: number;
  readonly documents: readonly {
    key: ByteString;
    score: number | undefined;
    fields: Record<string, unknown> | undefined;
  }[];
}

type Ranked = Candidate & { readonly rank: number };

function sortedBy<T extends Candidate>(
  all: readonly T[],
  keyOf: (one: T) => number | string | undefined,
  sign: number,
): T[] {
  const compare = <K>(a: K, b: K): number => Number(a > b) - Number(a < b);
  return all.toSorted((first, second) => {
    const [a, b] = [keyOf(first), keyOf(second)];
    return (
      compare(a === undefined, b === undefined) ||
      sign * compare(a, b) ||
      compare(first.document.key, second.document.key)
    );
  });
}

function jsonText(value: unknown): ByteString | null | undefined {
  if (value === undefined || value === null) return value;
  return utf8(typeof value === 'string' ? value : JSON.stringify(typeof value === 'boolean' ? Number(value) : value));
}

export class Request {
  readonly words: readonly ByteString[];
  readonly #definition: Definition;
  readonly #drawn: Queries;
  readonly #distances: readonly ByteString[];
  readonly #sortBy: ByteString | undefined;
  readonly #sign: number;
  readonly #hasScores: boolean;
  readonly #scorer: string | undefined;
  readonly #limit: readonly [number, number];
  /** Pairs of what is asked for and its name. */
  readonly #returned: readonly (readonly [ByteString, ByteString])[] | undefined;

  constructor(random: Random, definition: Definition, keys: number) {
    const { name, fields } = definition;
    this.#definition = definition;
    this.#drawn = new Queries(random, definition);
    const { text, dialect, parameters, probes } = this.#drawn;
    this.#distances = probes.flatMap((probe) => probe.name ?? []);
    const sortable = fields.filter(({ type }) => type !== 'GEO' && type !== 'VECTOR').map((field) => field.name);
    this.#sortBy = random.chance(0.5) ? random.pick([...sortable, ...this.#distances]) : undefined;
    this.#sign = this.#sortBy !== undefined && random.chance(0.5) ? -1 : 1;
    this.#hasScores = random.chance(0.4);
    this.#scorer = random.pick([undefined, undefined, 'BM25STD', 'BM25STD', 'DOCSCORE']);
    this.#limit = random.pick([
      [0, 10],
      [0, keys],
      [0, 0],
      [random.below(8), 3],
      [random.below(keys / 4), 5],
    ] as const);
    const names = [...fields.map((field) => field.name), ...this.#distances, 'other', '$', '$.other'];
    this.#returned = random.chance(0.5)
      ? undefined
      : names.filter(() => random.chance(0.3)).map((one) => [one, random.chance(0.2) ? `as ${one}` : one]);
    const returned = this.#returned?.flatMap(([source, label]) => (source === label ? source : [source, 'AS', label]));
    this.words = [
      ...['FT.SEARCH', name, text, 'LIMIT', ...this.#limit.map(String)],
      ...(dialect === 1 ? [] : ['PARAMS', `${2 * parameters.size}`, ...[...parameters].flat(), 'DIALECT', '2']),
      ...(this.#sortBy === undefined ? [] : ['SORTBY', this.#sortBy, this.#sign < 0 ? 'DESC' : 'asc']),
      ...(this.#hasScores ? ['WITHSCORES'] : []),
      ...(this.#scorer === undefined ? [] : ['SCORER', this.#scorer]),
      ...(returned === undefined ? [] : ['RETURN', `${returned.length}`, ...returned]),
    ];
  }

  #probeNamed(name: ByteString | undefined): number {
    return this.#drawn.probes.findIndex((probe) => probe.name !== undefined && probe.name === name);
  }

  #ordered(documents: readonly Document[]): Ranked[] {
    const { query, probes, nearest } = this.#drawn;
    const relevance = new Relevance(this.#definition, documents);
    let found = documents.flatMap((document): Ranked[] => {
      const candidate = new Candidate(this.#definition, document, probes, relevance);
      const rank = document.values && candidate.score(query);
      return rank === undefined ? [] : [Object.assign(candidate, { rank: this.#scorer === 'DOCSCORE' ? 1 : rank })];
    });
    if (nearest !== undefined) {
      const { probe, count } = nearest;
      for (const one of found) one.distances[probe] = one.distanceTo(probe);
      const measured = found.filter(({ distances }) => distances[probe] !== undefined);
      found = sortedBy(measured, ({ distances }) => distances[probe], 1).slice(0, count);
    }
    if (this.#sortBy === undefined) return nearest === undefined ? sortedBy(found, ({ rank }) => rank, -1) : found;
    const probe = this.#probeNamed(this.#sortBy);
    const field = this.#definition.fields.findIndex(({ name }) => name === this.#sortBy);
    return sortedBy(found, (one) => (probe < 0 ? one.valuesOf(field).sortKey : one.distances[probe]), this.#sign);
  }

  #valueOf({ document: { members }, distances }: Candidate, name: ByteString): unknown {
    if (this.#distances.includes(name)) return distances[this.#probeNamed(name)];
    const field = this.#definition.fields.find((one) => one.name === name);
    if (this.#definition.on === 'HASH') return members[field?.path ?? name];
    return jsonText(
      field === undefined ? { $: members, '$.other': members.other }[name] : matchesOf(field as Field, members)[0],
    );
  }

  expected(documents: readonly Document[]): Result {
    const found = this.#ordered(documents);
    const [offset, count] = this.#limit;
    const isJson = this.#definition.on === 'JSON';
    const fieldsOf = (one: Candidate): Record<string, unknown> => {
      const own = isJson ? [this.#sortBy ?? '$', '$'] : [this.#sortBy ?? [], Object.keys(one.document.members)].flat();
      const columns = this.#returned ?? [...this.#distances, ...own].map((name) => [name, name] as const);
      const entries = columns.map(([source, label]) => [label, this.#valueOf(one, source)]);
      return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
    };
    const page = found.slice(offset, offset + count);
    const hasContent = this.#returned?.length !== 0;
    return {
      total: found.length,
      documents: page.map((one) => ({
        key: one.document.key,
        score: this.#hasScores ? one.rank * this.#definition.score : undefined,
        fields: hasContent ? fieldsOf(one) : undefined,
      })),
    };
  }

  /** `reply` has byte strings, and maps as lists. */
  resultOf(reply: unknown): unknown {
    if (!Array.isArray(reply)) return reply;
    const isDistance = (label: ByteString): boolean => this.#distances.includes(label.replace(/^as /, ''));
    const fieldsOf = (list: unknown): Record<string, unknown> =>
      Object.fromEntries(
        pairsOf(list).map(([label, value]) => [label, isDistance(label) ? Math.fround(Number(value)) : value]),
      );
    const documentOf = (key: unknown, score: unknown, list: unknown) => ({
      key,
      score: score === undefined ? undefined : Number(score),
      fields: list === undefined ? undefined : fieldsOf(list),
    });
    if (reply[0] !== 'attributes') {
      const [total, ...rest] = reply;
      const next = (isThere: boolean): unknown => (isThere ? rest.shift() : undefined);
      const documents = [];
      while (rest.length !== 0)
        documents.push(documentOf(next(true), next(this.#hasScores), next(this.#returned?.length !== 0)));
      return { total, documents };
    }
    const { results, total_results: total } = Object.fromEntries(pairsOf(reply));
    const documents = (results as unknown[]).map((result) => {
      const { id, score, extra_attributes: list } = Object.fromEntries(pairsOf(result));
      return documentOf(id, score, list);
    });
    return { total, documents };
  }
}

export function pairsOf(list: unknown): [ByteString, unknown][] {
  const items = list as unknown[];
  return items.flatMap((item, i): [ByteString, unknown][] => (i % 2 === 0 ? [[item as ByteString, items[i + 1]]] : []));
}
