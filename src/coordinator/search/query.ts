/**
 * Parses a query (docs/reference/search.md). The two dialects differ in precedence, as they do in Redis:
 *
 *   1   query = and      and = or+            or = unit ('|' unit)*     unit = ('-' | '~') and | '@f:' or | word+ | atom
 *   2   query = or [KNN]  or = and ('|' and)*  and = unit+              unit = ('-' | '~' | '@f:') unit | atom
 */
import { PROBES_MAX } from '../../engine/layout/search.js';
import { type ByteString, type Definition, type Field, foldCase, shown, type VectorField } from './definition.js';
import type { Probe, Query } from './plan.js';
import { NAME, numberOf, punctuationUnescaped, QUERY_BYTES_MAX, Scanner, unescaped, WORD, WORDS } from './scanner.js';
import { circle, comparison, quoted, range, starred, tag, vector, WILDCARD, type Word } from './values.js';

/** The shards evaluate a query recursively. */
const DEPTH_MAX = 64;
/** Words, tags, ranges and operators. */
const TERMS_MAX = 2048;
/** Prefixes, suffixes, infixes and fuzzy words, which are compared with every word of a document. */
const PATTERNS_MAX = 64;
const NEIGHBOURS_MAX = 10_000;
const EDITS_MAX = 3;
const EF_RUNTIME_MAX = 2 ** 20;

export interface QueryOptions {
  readonly dialect: number;
  readonly parameters: ReadonlyMap<ByteString, ByteString>;
  /** Words are not stemmed. */
  readonly isVerbatim: boolean;
  /** A stop word then matches nothing, since no document has one. */
  readonly keepsStopWords: boolean;
  /** INFIELDS: the only TEXT fields that words are searched in. */
  readonly textFields: ReadonlySet<ByteString> | undefined;
}

export interface NamedProbe extends Probe {
  /** The name of the distance in replies. */
  name: ByteString | undefined;
}

export interface ParsedQuery {
  readonly query: Query;
  readonly probes: readonly NamedProbe[];
  readonly nearest?: { readonly count: number; readonly probe: number; readonly efRuntime: number };
}

/** Undefined for stop words, which drop out of the query. */
type Node = Query | undefined;

/** The fields of the enclosing `@name:`. An unknown one is -1. */
interface Scope {
  readonly named: readonly number[];
  /** Where its words are searched. */
  readonly text: readonly number[];
}

const ALL: Query = { kind: 'all' };
const NONE: Query = { kind: 'none' };
const DOTTED_NAME = new RegExp(String.raw`${NAME.source}(?:\.${NAME.source})*`, 'y');
const PLAIN_WORD = new RegExp(String.raw`(?=(${WORD.source}))\1(?!\*)`, 'y');
const SUFFIX = new RegExp(String.raw`\*\$?${NAME.source}`, 'y');

/** Merges children of the same kind, so that a chain of conditions in parentheses has no depth. */
export function joined(kind: 'and' | 'or', nodes: readonly Node[]): Node {
  if (nodes.length === 1) return nodes[0];
  const children: Query[] = [];
  for (const node of nodes) {
    if (node?.kind === kind && node.weight === undefined) children.push(...node.children);
    else if (node !== undefined) children.push(node);
  }
  return children.length > 1 ? { kind, children } : children[0];
}

function depthOf(query: Query): number {
  const children = 'children' in query ? query.children : 'child' in query ? [query.child] : [];
  return 1 + children.reduce((most, child) => Math.max(most, depthOf(child)), 0);
}

class Parser {
  readonly #in: Scanner;
  readonly #fields: readonly Field[];
  readonly #stopWords: readonly ByteString[];
  readonly #options: QueryOptions;
  readonly #probes: NamedProbe[] = [];
  #depth = 0;
  #terms = 0;
  #patterns = 0;

  constructor(definition: Definition, text: ByteString, options: QueryOptions) {
    this.#in = new Scanner(text, options.dialect >= 2, options.parameters);
    this.#fields = definition.fields;
    this.#stopWords = definition.stopWords;
    this.#options = options;
  }

  parse(): ParsedQuery {
    const scanner = this.#in;
    if (scanner.text.length > QUERY_BYTES_MAX)
      scanner.fail(`Query is longer than ${QUERY_BYTES_MAX} bytes`, QUERY_BYTES_MAX);
    const { textFields } = this.#options;
    const text = this.#fields.flatMap(({ type, isIndexed, name }, field) =>
      type === 'TEXT' && isIndexed && textFields?.has(name) !== false ? field : [],
    );
    const query = scanner.peek() === '' ? NONE : this.#expression({ named: [], text });
    const nearest = scanner.take('=>') ? this.#nearest() : undefined;
    if (scanner.peek() !== '') scanner.fail();
    // FILTER may add a level.
    if (query !== undefined && depthOf(query) >= DEPTH_MAX) this.#failDepth(0);
    const probes = this.#probes;
    return nearest === undefined ? { query: query ?? NONE, probes } : { query: query ?? ALL, probes, nearest };
  }

  #failDepth(at: number): never {
    return this.#in.fail(`Query has more than ${DEPTH_MAX} levels`, at);
  }

  #count(): void {
    if (++this.#terms > TERMS_MAX) this.#in.fail(`Query has more than ${TERMS_MAX} terms`);
  }

  #expression(scope: Scope): Node {
    return this.#in.isModern ? this.#or(scope) : this.#and(scope);
  }

  /** It also ends before any of `stops`. */
  #and(scope: Scope, stops = ''): Node {
    const scanner = this.#in;
    const nodes: Node[] = [];
    do nodes.push(scanner.isModern ? this.#unit(scope) : this.#or(scope));
    while (!`|)=${stops}`.includes(scanner.peek()) || (stops !== '' && scanner.sees(PLAIN_WORD)));
    return joined('and', nodes);
  }

  #or(scope: Scope): Node {
    const scanner = this.#in;
    const nodes: Node[] = [];
    do nodes.push(scanner.isModern ? this.#and(scope) : this.#unit(scope));
    while (scanner.peek() === '|' && scanner.take('|'));
    return joined('or', nodes);
  }

  #unit(scope: Scope): Node {
    const scanner = this.#in;
    scanner.peek();
    if (++this.#depth > DEPTH_MAX) this.#failDepth(scanner.at);
    this.#count();
    let node = this.#bareUnit(scope);
    while (scanner.peek() === '=' && scanner.match(/=>\s*(?=\{)/y) !== undefined) node = this.#withAttributes(node);
    this.#depth--;
    return node;
  }

  #bareUnit(scope: Scope): Node {
    const scanner = this.#in;
    const next = scanner.peek();
    if (next === '~' || (next === '-' && !scanner.sees(WORD))) return this.#unary(scope, next);
    if (next === '@') return this.#fieldClause(scope);
    if (next === '"' || next === "'") return this.#phrase(scope);
    if (next === '%') return this.#fuzzy(scope);
    if (next === '{') return this.#tags(scope);
    if (next === '[') return this.#bracket(scope);
    if (next === '*' && !scanner.sees(SUFFIX)) return this.#all();
    if (scanner.sees(scanner.isModern ? /ismissing\s*\(\s*@/iy : /ismissing\(@\w+\)/iy)) return this.#missing();
    if (!scanner.takeHere('(')) return this.#words(scope);
    const node = this.#expression(scope);
    scanner.expect(')');
    return node;
  }

  #unary(scope: Scope, operator: string): Node {
    this.#in.at++;
    const child = this.#in.isModern ? this.#unit(scope) : this.#and(scope, operator === '-' ? '-~"' : '~');
    return child && { kind: operator === '-' ? 'not' : 'optional', child };
  }

  /** A star stands alone in the query or its parentheses. Elsewhere it is more likely a mistyped prefix. */
  #all(): Query {
    const scanner = this.#in;
    return scanner.match(/(?<=(?:^|\()\s*)\*(?=\s*(?:$|\)|=>))/y) === undefined ? scanner.fail() : ALL;
  }

  #fieldName(): number {
    const scanner = this.#in;
    const start = scanner.at;
    const name = unescaped(scanner.match(DOTTED_NAME) ?? scanner.fail());
    const field = this.#fields.findIndex((one) => one.name === name);
    return field < 0 && scanner.isModern ? scanner.fail('Unknown field', start) : field;
  }

  #fieldClause({ text }: Scope): Node {
    const scanner = this.#in;
    const named = new Set<number>();
    scanner.at++;
    do {
      scanner.match(/\s*@?/y);
      if (named.size !== 0) this.#count();
      named.add(this.#fieldName());
    } while (scanner.take('|'));
    const scope = { named: [...named], text: [...named].filter((field) => text.includes(field)) };
    const operator = scanner.match(/[<>]=?|[!=]=/y);
    if (operator !== undefined) return this.#comparison(scope, operator);
    scanner.expect(':');
    const isAtom = scanner.isModern || scanner.sees(/\s*[{[]/y);
    return isAtom ? this.#unit(scope) : this.#or(scope);
  }

  /** The scope's one field. Undefined if nothing can match: it is NOINDEX, or in dialect 1 unknown or of another type. */
  #fieldOf({ named }: Scope, type: Field['type']): number | undefined {
    const scanner = this.#in;
    const [position = 0] = named;
    if (named.length !== 1) scanner.fail();
    const field = this.#fields[position];
    if (field?.type !== type && scanner.isModern) scanner.fail(`Expected a ${type} field`);
    return field?.type === type && field.isIndexed ? position : undefined;
  }

  #comparison(scope: Scope, operator: string): Query {
    this.#in.needsModern();
    const field = this.#fieldOf(scope, 'NUMERIC');
    const bounds = comparison(operator, this.#in.number());
    const child: Query = field === undefined ? NONE : { kind: 'numeric', field, ...bounds };
    return operator === '!=' ? { kind: 'not', child } : child;
  }

  #missing(): Query {
    const scanner = this.#in;
    scanner.needsModern();
    scanner.match(/[^@]*@/y);
    const start = scanner.at;
    const field = this.#fieldName();
    if (!this.#fields[field]?.indexesMissing) scanner.fail("'ismissing' needs a field with INDEXMISSING", start);
    scanner.expect(')');
    return { kind: 'missing', field };
  }

  #textFields({ named, text }: Scope): readonly number[] {
    if (this.#in.isModern && named.some((field) => this.#fields[field]?.type !== 'TEXT'))
      this.#in.fail('Expected a TEXT field');
    return text;
  }

  #isStopWord(word: ByteString): boolean {
    // Folding is slow, and leaves at least a third of the bytes.
    if (!this.#stopWords.some(({ length }) => 3 * length >= word.length)) return false;
    return this.#stopWords.includes(/[\x80-\xff]/.test(word) ? foldCase(word) : word.toLowerCase());
  }

  #word(): ByteString | undefined {
    const word = this.#in.match(WORD);
    if (word !== undefined) return unescaped(word);
    const parameter = this.#in.wordParameter();
    return parameter === undefined ? undefined : punctuationUnescaped(parameter);
  }

  #countPattern(): void {
    if (++this.#patterns > PATTERNS_MAX)
      this.#in.fail(`Query has more than ${PATTERNS_MAX} prefixes, suffixes, infixes and fuzzy words`);
  }

  #leaf(fields: readonly number[], { kind, text: word }: Word, isStemmed = false): Query {
    if (kind !== 'exact') this.#countPattern();
    if (fields.length === 0) return NONE;
    const isEmpty = word === '';
    if (isEmpty && !fields.some((field) => this.#fields[field]?.indexesEmpty))
      this.#in.fail('An empty value needs a field with INDEXEMPTY');
    return { kind: isStemmed && kind === 'exact' && !isEmpty ? 'stemmed' : kind, fields, word };
  }

  /** In dialect 1, plain words that follow one another bind most tightly. */
  #words(scope: Scope): Node {
    const scanner = this.#in;
    if (scanner.isModern && scanner.sees(WILDCARD)) scanner.fail('Wildcard patterns are not supported');
    if (!scanner.sees(/[\w\x80-\xff\\*$-]/y)) scanner.fail();
    const fields = this.#textFields(scope);
    const nodes: Node[] = [];
    for (;;) {
      const word = starred(scanner, () => this.#word());
      const isStopWord = word.kind === 'exact' && this.#isStopWord(word.text);
      if (!isStopWord) nodes.push(this.#leaf(fields, word, !this.#options.isVerbatim));
      else if (this.#options.keepsStopWords) nodes.push(NONE);
      scanner.peek();
      if (scanner.isModern || word.kind !== 'exact' || !scanner.sees(PLAIN_WORD)) return joined('and', nodes);
      this.#count();
    }
  }

  #phrase(scope: Scope): Node {
    const fields = this.#textFields(scope);
    const text = quoted(this.#in) ?? this.#in.fail();
    if (text === '') return this.#leaf(fields, { kind: 'exact', text });
    const words: ByteString[] = [];
    for (const [escaped] of text.matchAll(WORDS)) {
      this.#count();
      const word = unescaped(escaped);
      if (!this.#isStopWord(word)) words.push(word);
      else if (this.#options.keepsStopWords) return NONE;
    }
    if (words.length > 1) return fields.length === 0 ? NONE : { kind: 'phrase', fields, words };
    return words[0] === undefined ? undefined : this.#leaf(fields, { kind: 'exact', text: words[0] });
  }

  #fuzzy(scope: Scope): Query {
    const scanner = this.#in;
    const fields = this.#textFields(scope);
    let edits = 0;
    while (edits < EDITS_MAX && scanner.take('%')) edits++;
    const word = this.#word();
    if (!word) return scanner.fail();
    scanner.expect('%'.repeat(edits));
    this.#countPattern();
    return fields.length === 0 ? NONE : { kind: 'fuzzy', fields, word, edits };
  }

  #tags(scope: Scope): Node {
    const scanner = this.#in;
    const field = this.#fieldOf(scope, 'TAG');
    const fields = field === undefined ? [] : [field];
    const nodes: Node[] = [];
    scanner.at++;
    do {
      if (nodes.length !== 0) this.#count();
      nodes.push(this.#leaf(fields, tag(scanner)));
    } while (scanner.take('|'));
    scanner.expect('}');
    return joined('or', nodes);
  }

  #bracket(scope: Scope): Query {
    const scanner = this.#in;
    const isVector = scanner.sees(/\[\s*vector_range\b/iy);
    const isGeo = scanner.sees(/\[[\s,]*(?:[^\s,\](]+[\s,]+){3}[^\s,\]]/y);
    if (isVector) scanner.needsModern();
    const field = this.#fieldOf(scope, isVector ? 'VECTOR' : isGeo ? 'GEO' : 'NUMERIC');
    scanner.at++;
    let node: Query;
    if (isVector) {
      scanner.name();
      const radius = scanner.number((value) => value >= 0, 'Invalid radius');
      node = { kind: 'range', radius, probe: this.#probe(scope.named[0] as number) };
    } else if (isGeo) {
      node = { kind: 'geo', field: field ?? 0, ...circle(scanner) };
    } else {
      node = { kind: 'numeric', field: field ?? 0, ...range(scanner) };
    }
    scanner.expect(']');
    return field === undefined ? NONE : node;
  }

  #probe(field: number): number {
    if (this.#probes.length === PROBES_MAX) this.#in.fail(`Query has more than ${PROBES_MAX} vectors`);
    return (
      this.#probes.push({ field, vector: vector(this.#in, this.#fields[field] as VectorField), name: undefined }) - 1
    );
  }

  /** Reads a name and a value. `take` gets the name in upper case, and returns false if the value is invalid. */
  #attribute(separator: string, take: (name: string, value: ByteString) => boolean | undefined): void {
    const scanner = this.#in;
    this.#count();
    const start = scanner.at;
    const name = scanner.name().replace(/[a-z]+/g, (letters) => letters.toUpperCase());
    scanner.expect(separator);
    const value = scanner.wordParameter() ?? unescaped(scanner.match(/(?:[^\0-\x20;\]}\\]|\\.)+/sy) ?? scanner.fail());
    const isValid = take(name, value);
    if (!isValid)
      scanner.fail(`${shown(name)} ${isValid === false ? 'has an invalid value' : 'is not supported'}`, start);
  }

  #attributes(take: (name: string, value: ByteString) => boolean | undefined): void {
    const scanner = this.#in;
    scanner.expect('{');
    while (scanner.take('$')) {
      this.#attribute(':', take);
      if (!scanner.take(';')) break;
    }
    scanner.expect('}');
  }

  #withAttributes(node: Node): Node {
    const probe = node?.kind === 'range' ? this.#probes[node.probe] : undefined;
    let weighted = node;
    this.#attributes((name, value) => {
      const number = numberOf(value);
      const isSize = number >= 0 && number < Number.POSITIVE_INFINITY;
      if (name === 'WEIGHT') weighted = node && { ...node, weight: number };
      if (name === 'WEIGHT' || (name === 'EPSILON' && probe !== undefined)) return isSize;
      return name === 'YIELD_DISTANCE_AS' && probe !== undefined ? this.#nameProbe(probe, value) : undefined;
    });
    return weighted;
  }

  /** False if a field or another distance has the name. */
  #nameProbe(probe: NamedProbe, name: ByteString): boolean {
    const isFree = ![...this.#fields, ...this.#probes].some((other) => other !== probe && other.name === name);
    probe.name = name;
    return isFree;
  }

  #nearest(): ParsedQuery['nearest'] {
    const scanner = this.#in;
    scanner.needsModern();
    if (scanner.match(/\s*\[\s*knn\b/iy) === undefined) scanner.fail();
    const isCount = (value: number): boolean => Number.isInteger(value) && value >= 0 && value <= NEIGHBOURS_MAX;
    const count = scanner.number(isCount, `K is not an integer from 0 to ${NEIGHBOURS_MAX}`);
    scanner.expect('@');
    const position = this.#fieldName();
    const field = this.#fields[position] as Field;
    if (field.type !== 'VECTOR' || !field.isIndexed) return scanner.fail('Expected a VECTOR field');
    const probe = this.#probe(position);
    const named = this.#probes[probe] as NamedProbe;
    named.name = `__${field.name}_score`;
    let efRuntime = field.graph.ef_runtime;
    const take = (name: string, value: ByteString): boolean | undefined => {
      if (name === 'AS' || name === 'YIELD_DISTANCE_AS') return this.#nameProbe(named, value);
      // These only choose among ways to the same result.
      if (name === 'HYBRID_POLICY' || name === 'BATCH_SIZE') return true;
      if (name !== 'EF_RUNTIME') return undefined;
      efRuntime = Math.min(numberOf(value), EF_RUNTIME_MAX);
      return Number.isInteger(efRuntime) && efRuntime > 0;
    };
    while (!scanner.take(']')) this.#attribute('', take);
    if (scanner.take('=>')) this.#attributes(take);
    return { count, probe, efRuntime };
  }
}

/** Throws a Failure that names an offset. */
export function parseQuery(definition: Definition, text: ByteString, options: QueryOptions): ParsedQuery {
  return new Parser(definition, text, options).parse();
}
