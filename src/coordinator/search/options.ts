/** The options of FT.SEARCH. */
import { Failure } from '../../rings/messages/value.js';
import { absent, badValue, Words } from './create.js';
import { type ByteString, type Definition, type Field, shown } from './definition.js';
import type { Query } from './plan.js';
import type { QueryOptions } from './query.js';
import { Scanner } from './scanner.js';
import { circle, range } from './values.js';

/** LIMIT's offset and count together. */
const RESULTS_MAX = 100_000;
const RETURNED_MAX = 256;
const FILTERS_MAX = 32;
const DIALECT_MAX = 4;
const SCORERS = ['BM25STD', 'DOCSCORE'] as const;

// biome-ignore format: a list
const ABSENT: readonly string[] = [
  'WITHPAYLOADS', 'WITHSORTKEYS', 'WITHCURSOR', 'INKEYS', 'SUMMARIZE', 'HIGHLIGHT', 'SLOP', 'INORDER',
  'EXPANDER', 'EXPLAINSCORE', 'PAYLOAD', 'FORMAT',
];

export class SearchOptions implements QueryOptions {
  dialect = 1;
  readonly parameters: Map<ByteString, ByteString> = new Map();
  isVerbatim = false;
  keepsStopWords = false;
  textFields: ReadonlySet<ByteString> | undefined;
  hasContent = true;
  /** RETURN: what is asked for, by its name in the reply. */
  returned: Map<ByteString, ByteString> | undefined;
  sortBy: ByteString | undefined;
  descends = false;
  offset = 0;
  count = 10;
  timeoutMs: number | undefined;
  hasScores = false;
  scorer: (typeof SCORERS)[number] = 'BM25STD';
  /** FILTER and GEOFILTER. */
  readonly filters: Query[] = [];
  readonly #fields: readonly Field[];

  /** `args` follow the query. Throws a Failure. */
  constructor({ fields, on }: Definition, args: readonly ByteString[]) {
    this.#fields = fields;
    for (const words = new Words(args); !words.isAtEnd;) {
      const word = words.next('FT.SEARCH');
      const option = word.toUpperCase();
      if (ABSENT.includes(option)) throw absent(option);
      if (!this.#readFlag(option) && !this.#read(option, words))
        throw new Failure(`ERR Unknown argument \`${shown(word)}\``);
    }
    this.hasContent &&= this.returned?.size !== 0;
    if (this.dialect > 2 && on === 'JSON' && this.hasContent) throw absent(`DIALECT ${this.dialect} for JSON content`);
  }

  #readFlag(option: string): boolean {
    if (option === 'NOCONTENT') this.hasContent = false;
    else if (option === 'WITHSCORES') this.hasScores = true;
    else if (option === 'VERBATIM') this.isVerbatim = true;
    else if (option === 'NOSTOPWORDS') this.keepsStopWords = true;
    // The count is always exact.
    else return option === 'WITHCOUNT' || option === 'WITHOUTCOUNT';
    return true;
  }

  #read(option: string, words: Words): boolean {
    switch (option) {
      case 'DIALECT':
        this.dialect = words.integer(option, 1, DIALECT_MAX);
        break;
      case 'TIMEOUT':
        this.timeoutMs = words.integer(option, 0);
        break;
      case 'SCORER': {
        const scorer = SCORERS.find((name) => words.skips(name));
        if (scorer === undefined) throw absent(`SCORER ${words.next(option)}, only ${SCORERS.join(' and ')}`);
        this.scorer = scorer;
        break;
      }
      case 'LIMIT':
        this.offset = words.integer(option, 0, RESULTS_MAX);
        this.count = words.integer(option, 0, RESULTS_MAX - this.offset);
        break;
      case 'SORTBY':
        this.sortBy = words.next(option);
        this.descends = !words.skips('ASC') && words.skips('DESC');
        break;
      case 'LANGUAGE':
        words.only(option, 'english');
        break;
      case 'INFIELDS': {
        const names = words.list(option);
        this.textFields = names.length === 0 ? undefined : new Set(names);
        break;
      }
      case 'PARAMS':
        this.#readParameters(new Words(words.list(option)));
        break;
      case 'RETURN':
        this.#readReturned(new Words(words.list(option)));
        break;
      case 'FILTER':
      case 'GEOFILTER':
        this.#readFilter(option, words);
        break;
      default:
        return false;
    }
    return true;
  }

  #readParameters(pairs: Words): void {
    while (!pairs.isAtEnd) {
      const name = pairs.next('PARAMS');
      if (this.parameters.has(name)) throw new Failure(`ERR Duplicate parameter \`${shown(name)}\``);
      this.parameters.set(name, pairs.next('PARAMS'));
    }
  }

  #readReturned(list: Words): void {
    this.returned ??= new Map();
    while (!list.isAtEnd) {
      const source = list.next('RETURN');
      const name = list.skips('AS') ? list.next('RETURN', 'a name after AS') : source;
      if (!this.returned.has(name)) this.returned.set(name, source);
      if (this.returned.size > RETURNED_MAX) throw badValue('RETURN', `at most ${RETURNED_MAX} fields`);
    }
  }

  #readFilter(option: string, words: Words): void {
    const type = option === 'FILTER' ? 'NUMERIC' : 'GEO';
    const name = words.next(option);
    const field = this.#fields.findIndex((one) => one.name === name && one.type === type && one.isIndexed);
    if (field < 0) throw badValue(option, `a ${type} field`);
    if (this.filters.length === FILTERS_MAX) throw badValue(option, `at most ${FILTERS_MAX} filters`);
    const operands = Array.from({ length: type === 'GEO' ? 4 : 2 }, () => words.next(option));
    const scanner = new Scanner(operands.join(' '), false, this.parameters);
    this.filters.push(
      type === 'GEO' ? { kind: 'geo', field, ...circle(scanner) } : { kind: 'numeric', field, ...range(scanner) },
    );
    if (scanner.at !== scanner.text.length) scanner.fail();
  }
}
