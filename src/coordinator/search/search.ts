/** FT.SEARCH: the plan for the shards, the merging of their documents, and the reply. */
import { Double, Failure, Status } from '../../rings/messages/value.js';
import { absent } from './create.js';
import { type ByteString, bytesOf, type Definition, enginePath, type Field, shown } from './definition.js';
import { FIRST, type Inquiry, REPEATED, type Round, type Steps, SURVEY, TIMEOUT_MS, type Writer } from './inquiry.js';
import { SearchOptions } from './options.js';
import { type Found, NO_DOCUMENTS, type Order, type Part, type Plan, type Query } from './plan.js';
import { joined, type ParsedQuery, parseQuery } from './query.js';
import { Ranking, scoresText } from './ranking.js';

type Comparison = (a: Found, b: Found) => number;
type Run = Pick<Part, 'total' | 'found'>;

/** A field of the reply: the distance to a probe, or an element of a document's content. */
type Column = { readonly name: Buffer } & ({ readonly probe: number } | { readonly position: number });

const COMPARISONS_PER_STEP = 256;
const FIELDS_PER_STEP = 64;
const RUN_LENGTH = 64;
const DISTANCE_DIGITS = 12;
const [QUOTE, BACKSLASH] = [0x22, 0x5c];
const JSON_WORDS = new Map([
  [0x74, '1'],
  [0x66, '0'],
  [0x6e, null],
]);

/** Missing values come last, and ties are in the order of the keys. */
function comparing(valueIn: (found: Found) => Found['value'], descends: boolean): Comparison {
  return (first, second) => {
    const [a, b] = [valueIn(first), valueIn(second)];
    let order = Number(a === undefined) - Number(b === undefined);
    if (a !== undefined && b !== undefined) {
      order = typeof a === 'number' ? Number(a > (b as number)) - Number(a < (b as number)) : a.compare(b as Buffer);
      if (descends) order = -order;
    }
    return order || first.key.compare(second.key);
  };
}

const numeric = (value: number | undefined): number | undefined => (Number.isNaN(value) ? undefined : value);

/** The first `count` documents of sorted runs. It ends early at the last one of a run that has left some out. */
function* merge(runs: readonly Run[], compare: Comparison, count: number): Steps<Found[]> {
  const merged: Found[] = [];
  const taken = runs.map(() => 0);
  for (let work = 0; merged.length < count; work += runs.length) {
    let best: Found | undefined;
    let from = 0;
    for (const [i, { found, total }] of runs.entries()) {
      const next = found[taken[i] as number];
      if (next === undefined && total > found.length) return merged;
      if (next !== undefined && (best === undefined || compare(next, best) < 0)) [best, from] = [next, i];
    }
    if (best === undefined) break;
    merged.push(best);
    (taken[from] as number)++;
    if (work < COMPARISONS_PER_STEP) continue;
    work = 0;
    yield;
  }
  return merged;
}

const whole = (found: readonly Found[]): Run => ({ found, total: found.length });

function* sorted(found: readonly Found[], compare: Comparison): Steps<Found[]> {
  yield;
  if (found.length <= RUN_LENGTH) return found.toSorted(compare);
  const half = found.length >> 1;
  const halves = [yield* sorted(found.slice(0, half), compare), yield* sorted(found.slice(half), compare)];
  return yield* merge(halves.map(whole), compare, found.length);
}

/**
 * The ranks at a shard between which it almost certainly has the documents of some overall ranks, if keys are spread
 * evenly. The margin is six standard deviations and a tenth, and vanishes for a shard with all bins.
 */
function ranksOf(start: number, end: number, share: number): Pick<Plan, 'skip' | 'keep'> {
  const margin = (rank: number): number => (1 - share) * (6 * Math.sqrt(rank * share) + (rank * share) / 10 + 16);
  return {
    skip: Math.max(Math.floor(start * share - margin(start)), 0),
    keep: Math.min(Math.ceil(end * share + margin(end)), end),
  };
}

/** As `%.12g`, which Redis uses. */
function distanceText(distance: number): string {
  if (!Number.isFinite(distance)) return distance > 0 ? 'inf' : '-inf';
  if (Number.isInteger(distance) && Math.abs(distance) < 2 ** 63) return String(BigInt(distance));
  const rounded = Number(distance.toPrecision(DISTANCE_DIGITS));
  const isPlain = Math.abs(rounded) >= 1e-4 && Math.abs(rounded) < 10 ** DISTANCE_DIGITS;
  return isPlain ? String(rounded) : rounded.toExponential().replace(/(?<=e[+-])\d$/, '0$&');
}

/** As in Redis, a string has no quotes, and a boolean is 1 or 0. */
function jsonValue(text: Buffer): Buffer | string | null {
  if (text[0] === QUOTE)
    return text.includes(BACKSLASH) ? Buffer.from(JSON.parse(text.toString())) : text.subarray(1, -1);
  const word = JSON_WORDS.get(text[0] as number);
  return word === undefined ? text : word;
}

export class Search implements Inquiry {
  readonly firstRound: Round;
  readonly #definition: Definition;
  readonly #options: SearchOptions;
  readonly #parsed: ParsedQuery;
  /** The order of the reply. */
  readonly #order: Order;
  readonly #sortField: number | undefined;
  readonly #columns: Column[] = [];
  readonly #content: Plan['content'];
  /** With all fields of a hash: the field of SORTBY, if it has an alias. */
  #alias: { readonly name: Buffer; readonly path: Buffer } | undefined;
  /** Set if the reply depends on the scores of words. */
  readonly #ranking: Ranking | undefined;

  /** `args` begin with the query. Throws a Failure. */
  constructor(definition: Definition, [query = '', ...args]: readonly ByteString[]) {
    this.#definition = definition;
    this.#options = new SearchOptions(definition, args);
    this.#parsed = parseQuery(definition, query, this.#options);
    const { sortBy, descends, hasContent, hasScores, scorer, count } = this.#options;
    const probe = sortBy === undefined ? (this.#parsed.nearest?.probe ?? -1) : this.#probeNamed(sortBy);
    if (probe < 0 && sortBy !== undefined) this.#sortField = this.#sortable(sortBy);
    if (probe >= 0) this.#order = { by: 'distance', probe, descends };
    else this.#order = sortBy === undefined ? { by: 'score' } : { by: 'field', descends };
    this.#content = hasContent ? this.#chooseColumns() : [];
    const needsScores = scorer !== 'DOCSCORE' && count !== 0 && (hasScores || this.#order.by === 'score');
    const isRanked = needsScores && scoresText(this.#parsed.query, definition.fields);
    this.#ranking = isRanked ? new Ranking(this.#parsed.query, definition.fields) : undefined;
    this.firstRound = [this.#ranking === undefined ? FIRST : SURVEY];
  }

  get isUnlimited(): boolean {
    return this.#options.timeoutMs === 0;
  }

  #probeNamed(name: ByteString): number {
    return this.#parsed.probes.findIndex((probe) => probe.name === name);
  }

  #sortable(name: ByteString): number {
    const { fields } = this.#definition;
    const field = fields.findIndex((one) => one.name === name);
    const type = fields[field]?.type;
    if (type === undefined) throw new Failure(`Property \`${shown(name)}\` not loaded nor in schema`);
    if (type === 'GEO' || type === 'VECTOR') throw absent(`SORTBY for a ${type} field`);
    return field;
  }

  /** Returns the content that the columns need. */
  #chooseColumns(): Plan['content'] {
    const { on, fields } = this.#definition;
    const { returned } = this.#options;
    const defaults = this.#parsed.probes.flatMap(({ name }) => name ?? []);
    const sorted: Field | undefined = fields[this.#sortField ?? -1];
    if (on === 'JSON' && sorted !== undefined) defaults.push(sorted.name);
    else if (sorted !== undefined && sorted.name !== sorted.path && returned === undefined)
      this.#alias = { name: bytesOf(sorted.name), path: bytesOf(sorted.path) };
    if (on === 'JSON') defaults.push('$');
    const content: ByteString[] = [];
    for (const [label, source] of returned ?? new Map(defaults.map((name) => [name, name]))) {
      const name = bytesOf(label);
      const probe = this.#probeNamed(source);
      const isOwn = on === 'HASH' || source.startsWith('$');
      const path = fields.find((field) => field.name === source)?.path ?? (isOwn ? source : undefined);
      if (probe >= 0) this.#columns.push({ name, probe });
      else if (path !== undefined) this.#columns.push({ name, position: content.push(enginePath(on, path)) - 1 });
    }
    return on === 'HASH' && returned === undefined ? 'all' : content;
  }

  /** Whether the reply has the neighbours in another order than that in which they are chosen. */
  get #sortsAgain(): boolean {
    const order = this.#order;
    const { nearest } = this.#parsed;
    return nearest !== undefined && (order.by !== 'distance' || order.probe !== nearest.probe || order.descends);
  }

  plan([kind, ...statistics]: Round, share: number): Plan {
    const { offset, count, filters, timeoutMs } = this.#options;
    const limit = { timeoutMs: timeoutMs ?? TIMEOUT_MS, waitsForIndex: timeoutMs === undefined, needsAll: true };
    if (kind === SURVEY && this.#ranking !== undefined)
      return { ...NO_DOCUMENTS, ...this.#ranking.counting(), ...limit, task: 'countWords' };
    const { query, probes, nearest } = this.#parsed;
    const end = count === 0 ? 0 : offset + count;
    const ranks = kind === REPEATED ? { skip: 0, keep: end } : ranksOf(Math.min(offset, end), end, share);
    return {
      query: joined('and', [query, ...filters]) as Query,
      probes,
      order: nearest === undefined ? this.#order : { by: 'nearest', ...nearest },
      sortField: this.#sortField,
      isSortedByNumber: this.#definition.fields[this.#sortField ?? -1]?.type === 'NUMERIC',
      keep: nearest?.count ?? ranks.keep,
      skip: this.#sortsAgain ? 0 : Math.min(ranks.skip, nearest?.count ?? ranks.skip),
      content: count === 0 ? [] : this.#content,
      ...limit,
      ...this.#ranking?.scoring(statistics),
    };
  }

  #comparison(): Comparison {
    const order = this.#order;
    if (order.by === 'distance') return comparing(({ distances }) => numeric(distances[order.probe]), order.descends);
    return order.by === 'field' ? comparing(({ value }) => value, order.descends) : comparing(({ rank }) => rank, true);
  }

  *reply([kind, ...statistics]: Round, parts: readonly Part[], writer: Writer): Steps<Round | undefined> {
    if (kind === SURVEY) return [FIRST, ...Ranking.statisticsOf(parts)];
    const isRepeated = kind === REPEATED;
    const { offset, count } = this.#options;
    const { nearest } = this.#parsed;
    const matches = parts.reduce((sum, part) => sum + part.total, 0);
    const total = Math.min(matches, nearest?.count ?? matches);
    const end = count === 0 || offset >= total ? 0 : Math.min(offset + count, total);
    const runs = isRepeated ? parts.map(({ found }) => whole(found)) : parts;
    const byRank = comparing(({ rank }) => numeric(rank), false);
    const first = this.#sortsAgain
      ? yield* sorted(yield* merge(runs, byRank, total), this.#comparison())
      : yield* merge(runs, this.#comparison(), end);
    const page = first.slice(offset, end);
    const lacksContent = this.#content.length !== 0 && page.some(({ content }) => content === undefined);
    if (!isRepeated && (first.length < end || lacksContent)) return [REPEATED, ...statistics];
    yield* this.#write(total, page, writer);
    return undefined;
  }

  *#write(total: number, page: readonly Found[], writer: Writer): Steps<void> {
    const { hasContent, hasScores, scorer } = this.#options;
    const { isResp3 } = writer;
    const elements = 1 + Number(hasScores) + Number(hasContent);
    if (isResp3) writer.add(`%5\r\n+attributes\r\n*0\r\n+format\r\n+STRING\r\n+results\r\n*${page.length}\r\n`);
    else writer.add(`*${1 + page.length * elements}\r\n:${total}\r\n`);
    for (const found of page) {
      if (isResp3) writer.add(`%${elements + 1}\r\n+id\r\n`);
      writer.write(found.key);
      if (hasScores && isResp3) writer.add('+score\r\n');
      if (hasScores) writer.write(new Double(this.#definition.score * (scorer === 'DOCSCORE' ? 1 : found.score)));
      if (hasContent) yield* this.#writeFields(found, writer);
      if (isResp3) writer.add('+values\r\n*0\r\n');
      writer.trim?.();
      yield;
    }
    if (isResp3) writer.add(`+total_results\r\n:${total}\r\n+warning\r\n*0\r\n`);
  }

  /** Names and values in turn. A column without a value is left out. */
  #columnsOf({ distances, content = [] }: Found): (Buffer | string | null)[] {
    const values: (Buffer | string | null)[] = [];
    for (const column of this.#columns) {
      const value = 'probe' in column ? numeric(distances[column.probe]) : content[column.position];
      if (typeof value === 'number') values.push(column.name, distanceText(value));
      else if (value) values.push(column.name, this.#definition.on === 'JSON' ? jsonValue(value) : value);
    }
    return values;
  }

  *#writeFields(found: Found, writer: Writer): Steps<void> {
    const { content = [] } = found;
    const values = this.#columnsOf(found);
    const taken = [...this.#columns, found.value === undefined ? undefined : this.#alias];
    for (let i = 0; this.#content === 'all' && i < content.length; i += 2) {
      const [name, value = null] = [content[i], content[i + 1]];
      if (name && this.#alias?.path.equals(name)) values.unshift(this.#alias.name, value);
      // A distance or an alias hides a field of its name.
      if (name && !taken.some((other) => other?.name.equals(name))) values.push(name, value);
      if (i % FIELDS_PER_STEP === FIELDS_PER_STEP - 2) yield;
    }
    if (writer.isResp3) writer.write(new Status('extra_attributes'));
    writer.add(writer.isResp3 ? `%${values.length / 2}\r\n` : `*${values.length}\r\n`);
    for (const [i, value] of values.entries()) {
      writer.write(value);
      writer.trim?.();
      if (i % FIELDS_PER_STEP === FIELDS_PER_STEP - 1) yield;
    }
  }
}
