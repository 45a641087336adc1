/**
 * The arguments and replies of the shards' search commands (engine/search). A definition or a plan is a
 * block of records in the order of the engine's classes. A *reference* is a u32 offset in the block and a u32 count.
 */
import * as L from '../../engine/layout/search.js';
import { type ByteString, type Definition, enginePath, type Field, type Index } from './definition.js';
import type { Found, Plan, Query } from './plan.js';

type Reference = readonly [offset: number, count: number];

/** The place of an address that the shard sets. */
const UNSET = 0;

/** A record: doubles, then references, then integers. */
function record(doubles: readonly number[], references: readonly Reference[], integers: readonly number[]): Buffer {
  const size = 8 * (doubles.length + references.length + Math.ceil(integers.length / 2));
  const bytes = Buffer.allocUnsafe(size);
  let at = 0;
  for (const double of doubles) at = bytes.writeDoubleLE(double, at);
  for (const [offset, count] of references) at = bytes.writeUInt32LE(count, bytes.writeUInt32LE(offset, at));
  for (const integer of integers) at = bytes.writeUInt32LE(integer, at);
  if (at < size) bytes.writeUInt32LE(0, at);
  return bytes;
}

/** The block ends with its main record, which refers to the rest. */
class Block {
  readonly #pieces: Buffer[] = [];
  #length = 0;

  list(pieces: readonly Buffer[], count = pieces.length): Reference {
    const offset = this.#length;
    for (const piece of pieces) {
      this.#pieces.push(piece);
      this.#length += piece.length;
    }
    return [offset, count];
  }

  text(text: ByteString): Reference {
    return this.list([Buffer.from(text, 'latin1')], text.length);
  }

  texts(texts: readonly ByteString[]): Reference {
    return this.list(texts.map((text) => record([], [this.text(text)], [])));
  }

  /** Each is followed by the space that its lower case may need. */
  words(words: readonly ByteString[]): Reference {
    const padded = (word: ByteString): Reference => [this.text(word.padEnd(1.5 * word.length))[0], word.length];
    return this.list(words.map((word) => record([], [padded(word)], [])));
  }

  end(main: Buffer): Buffer {
    return Buffer.concat([...this.#pieces, main]);
  }
}

const FIELD_KINDS = {
  TAG: L.FIELD_TAG,
  TEXT: L.FIELD_TEXT,
  NUMERIC: L.FIELD_NUMERIC,
  GEO: L.FIELD_GEO,
  VECTOR: L.FIELD_VECTOR,
};
const METRICS = { COSINE: L.METRIC_COSINE, L2: L.METRIC_L2, IP: L.METRIC_IP };

const flag = (isSet: boolean | undefined, bit: number): number => (isSet ? bit : 0);

function flagsOf(field: Field): number {
  const keepsCase = field.type === 'TAG' && field.isCaseSensitive;
  return (
    flag(keepsCase, L.FIELD_KEEPS_CASE) |
    flag(field.type === 'TEXT' && field.isStemmed, L.FIELD_STEMS) |
    flag(!field.isIndexed, L.FIELD_NOT_INDEXED) |
    flag(field.indexesEmpty, L.FIELD_INDEXES_EMPTY) |
    flag(field.isSortable && !field.isUnnormalized && !keepsCase, L.FIELD_SORTS_FOLDED) |
    flag(field.type === 'VECTOR' && field.algorithm === 'HNSW', L.FIELD_APPROXIMATE)
  );
}

function fieldRecord(block: Block, field: Field, { on, fields }: Definition): Buffer {
  const group = fields.findIndex((one) => (field.type === 'TEXT' ? one.type === 'TEXT' : one === field));
  const separator = field.type === 'TAG' && field.separator !== '' ? field.separator.charCodeAt(0) : L.ABSENT;
  const vector = field.type === 'VECTOR' ? [field.dimensions, METRICS[field.metric]] : [0, 0];
  const integers = [FIELD_KINDS[field.type], flagsOf(field), separator, ...vector, group, UNSET];
  return record([field.type === 'TEXT' ? field.weight : 0], [block.text(enginePath(on, field.path))], integers);
}

/** An argument of `_indexes`, which takes all that the server has. */
export function encodeIndex({ id, definition }: Index): Buffer {
  const block = new Block();
  const stopWords = definition.stopWords.toSorted((a, b) => a.length - b.length || (a < b ? -1 : 1));
  const references = [
    block.texts(definition.source),
    block.texts(definition.prefixes),
    block.texts(stopWords),
    block.list(definition.fields.map((field) => fieldRecord(block, field, definition))),
  ];
  return block.end(record([], references, [id, Number(definition.on === 'JSON')]));
}

const QUERY_KINDS = {
  all: L.QUERY_ALL,
  none: L.QUERY_NONE,
  and: L.QUERY_AND,
  or: L.QUERY_OR,
  not: L.QUERY_NOT,
  optional: L.QUERY_OPTIONAL,
  numeric: L.QUERY_NUMERIC,
  geo: L.QUERY_GEO,
  missing: L.QUERY_MISSING,
  range: L.QUERY_RANGE,
  phrase: L.QUERY_PHRASE,
  exact: L.QUERY_EXACT,
  stemmed: L.QUERY_STEMMED,
  prefix: L.QUERY_PREFIX,
  suffix: L.QUERY_SUFFIX,
  infix: L.QUERY_INFIX,
  fuzzy: L.QUERY_FUZZY,
};

/** A node's three numbers and its parameter. */
function operandsOf(query: Query, slots: Plan['slots']): [number, number, number, number] {
  switch (query.kind) {
    case 'numeric':
      return [
        query.min,
        query.max,
        0,
        flag(query.excludesMin, L.EXCLUDES_MIN) | flag(query.excludesMax, L.EXCLUDES_MAX),
      ];
    case 'geo':
      return [query.longitude, query.latitude, query.metres, 0];
    case 'range':
      return [query.radius, 0, 0, query.probe];
    default:
      return [slots?.get(query) ?? 0, 0, 0, query.kind === 'fuzzy' ? query.edits : 0];
  }
}

/** A node's children or words. The shard replaces the second copy of a word by its stem. */
function itemsOf(block: Block, query: Query, slots: Plan['slots']): Reference {
  if ('children' in query) return block.list(query.children.map((child) => nodeRecord(block, child, slots)));
  if ('child' in query) return block.list([nodeRecord(block, query.child, slots)]);
  if ('word' in query) return block.words(query.kind === 'stemmed' ? [query.word, query.word] : [query.word]);
  return block.words('words' in query ? query.words : []);
}

function nodeRecord(block: Block, query: Query, slots?: Plan['slots']): Buffer {
  const [first, second, third, parameter] = operandsOf(query, slots);
  const fields = 'fields' in query ? query.fields : 'field' in query ? [query.field] : [];
  const references = [itemsOf(block, query, slots), block.list([Buffer.from(fields)], fields.length)];
  return record([query.weight ?? 1, first, second, third], references, [QUERY_KINDS[query.kind], parameter, UNSET]);
}

/** A bit for each bin of database 0. */
function binMask(bins: Iterable<number> | undefined): number[] {
  const mask = new Uint32Array(4).fill(bins === undefined ? 0xffffffff : 0);
  for (const bin of bins ?? []) mask[bin >> 5] = (mask[bin >> 5] as number) | (1 << (bin & 31));
  return [...mask];
}

const ORDERS = { score: L.ORDER_SCORE, distance: L.ORDER_DISTANCE, nearest: L.ORDER_DISTANCE, field: L.ORDER_FIELD };

const TASKS = {
  findFailed: L.PLAN_FINDS_FAILED,
  countWords: L.PLAN_COUNTS_WORDS,
  estimateRecall: L.PLAN_ESTIMATES_RECALL,
};

/** If the plan wants the first of all documents by a number: a clause for that field, which the shard narrows. */
function leadingOf({ query, order, sortField, isSortedByNumber }: Plan): Query[] {
  if (query.kind !== 'all' || order.by !== 'field' || !isSortedByNumber) return [];
  const all = { min: -Infinity, max: Infinity, excludesMin: false, excludesMax: false };
  return [{ kind: 'numeric', field: sortField as number, ...all }];
}

/** The argument of `_search`. */
export function encodePlan(indexId: number, plan: Plan): Buffer {
  const block = new Block();
  const { order, content, task, statistics = [] } = plan;
  const flags =
    flag(order.by === 'score' || ('descends' in order && order.descends), L.PLAN_DESCENDS) |
    flag(order.by === 'nearest', L.PLAN_IS_NEAREST) |
    flag(content === 'all', L.PLAN_RETURNS_ALL) |
    flag(plan.waitsForIndex, L.PLAN_WAITS) |
    flag(plan.needsAll, L.PLAN_NEEDS_ALL) |
    (task === undefined ? 0 : TASKS[task]);
  const references = [
    block.list([nodeRecord(block, plan.query, plan.slots)]),
    block.list(plan.probes.map(({ field, vector }) => record([], [block.text(vector)], [field, UNSET]))),
    block.texts(content === 'all' ? [] : content),
    block.list([record(statistics, [], [])], statistics.length),
    block.list(leadingOf(plan).map((clause) => nodeRecord(block, clause))),
  ];
  const ordering = [ORDERS[order.by], 'probe' in order ? order.probe : L.ABSENT, plan.sortField ?? L.ABSENT];
  const efRuntime = order.by === 'nearest' ? order.efRuntime : 0;
  const integers = [...binMask(plan.bins), indexId, flags, ...ordering, efRuntime, plan.keep, plan.skip];
  return block.end(record([plan.timeoutMs], references, integers));
}

/** A document in the reply of `_search`, with its bulk strings as buffers. */
export type FoundReply = readonly [
  numbers: Buffer,
  key: Buffer,
  text: Buffer | null,
  content: (Buffer | null)[] | null,
];

export const decodeStatistics = (bytes: Buffer): number[] =>
  Array.from({ length: bytes.length / 8 }, (_, slot) => bytes.readDoubleLE(8 * slot));

export function decodeFound([numbers, key, text, content]: FoundReply): Found {
  const number = numbers.readDoubleLE(8);
  return {
    key,
    rank: numbers.readDoubleLE(0),
    score: numbers.readDoubleLE(L.FOUND_NUMBERS_SIZE - 8),
    value: text ?? (Number.isNaN(number) ? undefined : number),
    distances: Array.from({ length: L.PROBES_MAX }, (_, probe) => numbers.readFloatLE(16 + 4 * probe)),
    content: content ?? undefined,
  };
}

const FAILURES = new Map([
  [L.FAILED_TYPE, 'has a value of the wrong type'],
  [L.FAILED_NUMBER, 'is not a number'],
  [L.FAILED_POSITION, 'is not a longitude and a latitude'],
  [L.FAILED_VECTOR, 'is not a vector of finite float32 numbers with the declared dimensions'],
  [L.FAILED_SIZE, 'makes the document too large to index'],
]);

/** For a document that `findFailed` has found: its first bad field, and what is wrong with that. */
export function failureOf({ value }: Found): { readonly field: number; readonly reason: string } {
  return { field: (value as number) & 0xff, reason: FAILURES.get((value as number) >> 8) as string };
}
