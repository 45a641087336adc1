/** FT.INFO. node-redis 4 reads the reply by position, so it has all entries of RediSearch 2.4, in their order. */
import { Double, type Value } from '../../rings/messages/value.js';
import { bytesOf, type Definition, type Field, type VectorField } from './definition.js';
import { FIRST, type Inquiry, REPEATED, type Round, type Steps, SURVEY, type Writer } from './inquiry.js';
import { type Found, NO_DOCUMENTS, type Part, type Plan } from './plan.js';
import { failureOf } from './wire.js';

type Entries = Readonly<Record<string, Value>>;

const MEGABYTE = 2 ** 20;

const mapOf = (entries: Entries): Map<Value, Value> => new Map(Object.entries(entries));
const zeros = (names: string, zero: Value): Entries => Object.fromEntries(names.split(' ').map((name) => [name, zero]));

function settingsOf(field: Field): Entries {
  if (field.type === 'TEXT') return { WEIGHT: new Double(field.weight) };
  if (field.type === 'TAG') return { SEPARATOR: bytesOf(field.separator) };
  if (field.type !== 'VECTOR') return {};
  const { algorithm, dimensions, metric, graph } = field;
  const settings = { algorithm, data_type: 'FLOAT32', dim: dimensions, distance_metric: metric };
  return algorithm === 'HNSW' ? { ...settings, ...graph } : settings;
}

function attributeOf(field: Field, isResp3: boolean): Value {
  const flags = Object.entries({
    CASESENSITIVE: field.type === 'TAG' && field.isCaseSensitive,
    SORTABLE: field.isSortable,
    UNF: field.isUnnormalized,
    NOSTEM: field.type === 'TEXT' && !field.isStemmed,
    NOINDEX: !field.isIndexed,
    INDEXEMPTY: field.indexesEmpty,
    INDEXMISSING: field.indexesMissing,
  }).flatMap(([flag, isSet]) => (isSet ? flag : []));
  const { path, name, type } = field;
  const entries: Entries = { identifier: bytesOf(path), attribute: bytesOf(name), type, ...settingsOf(field) };
  return isResp3 ? mapOf({ ...entries, flags }) : [...Object.entries(entries).flat(), ...flags];
}

const isHnsw = (field: Field): field is VectorField => field.type === 'VECTOR' && field.algorithm === 'HNSW';

export class Info implements Inquiry {
  readonly firstRound: Round;
  readonly #definition: Definition;
  /** The parts of the first round, which counts. A second one looks for a document that could not be indexed. */
  #counted: readonly Part[] = [];

  constructor(definition: Definition) {
    this.#definition = definition;
    this.firstRound = [definition.fields.some(isHnsw) ? SURVEY : FIRST];
  }

  plan([kind]: Round): Plan {
    const plan = { ...NO_DOCUMENTS, query: { kind: 'all' }, timeoutMs: 0 } as const;
    if (kind === REPEATED) return { ...plan, keep: 1, task: 'findFailed' };
    if (kind !== SURVEY) return plan;
    const statistics = this.#definition.fields.flatMap((field) => [isHnsw(field) ? field.graph.ef_runtime : 0, 0]);
    return { ...plan, statistics, task: 'estimateRecall' };
  }

  #sum(name: 'total' | 'failures' | 'bytes' | 'postings'): number {
    return this.#counted.reduce((sum, part) => sum + part[name], 0);
  }

  /** By HNSW field. The shards' recalls are weighted by their numbers of vectors. */
  #recalls(): Map<Value, Value> {
    const sum = (slot: number): number => this.#counted.reduce((all, part) => all + (part.statistics?.[slot] ?? 0), 0);
    const recallOf = (i: number): number =>
      sum(2 * i + 1) === 0 ? 1 : Number((sum(2 * i) / sum(2 * i + 1)).toFixed(3));
    return new Map(
      this.#definition.fields.flatMap((field, i) =>
        isHnsw(field) ? [[bytesOf(field.name), new Double(recallOf(i))]] : [],
      ),
    );
  }

  *reply([kind]: Round, parts: readonly Part[], writer: Writer): Steps<Round | undefined> {
    if (kind !== REPEATED) this.#counted = parts;
    if (kind !== REPEATED && this.#sum('failures') !== 0) return [REPEATED];
    const [failed] = parts.flatMap(({ found }) => found).sort((a, b) => b.rank - a.rank || a.key.compare(b.key));
    const { name, on, prefixes, fields, stopWords, hasOwnStopWords, score } = this.#definition;
    const attributes: Value[] = [];
    for (const field of fields) {
      attributes.push(attributeOf(field, writer.isResp3));
      yield;
    }
    const documents = this.#sum('total');
    const zero = new Double(0);
    const entries = {
      index_name: bytesOf(name),
      index_options: [],
      index_definition: mapOf({ key_type: on, prefixes: prefixes.map(bytesOf), default_score: new Double(score) }),
      attributes,
      num_docs: documents,
      max_doc_id: documents,
      num_terms: 0,
      num_records: this.#sum('postings'),
      ...zeros('inverted_sz_mb vector_index_sz_mb', zero),
      total_inverted_index_blocks: 0,
      ...zeros('offset_vectors_sz_mb doc_table_size_mb sortable_values_size_mb key_table_size_mb', zero),
      records_per_doc_avg: new Double(this.#sum('postings') / Math.max(documents, 1)),
      ...zeros('bytes_per_record_avg offsets_per_term_avg offset_bits_per_record_avg', zero),
      hash_indexing_failures: this.#sum('failures'),
      indexing: 0,
      percent_indexed: new Double(1),
      gc_stats: mapOf(zeros('bytes_collected total_ms_run total_cycles', zero)),
      cursor_stats: mapOf(zeros('global_idle global_total index_capacity index_total', 0)),
      // RedisVL takes any list for one that its schema lacks, and then refuses the index.
      ...(hasOwnStopWords ? { stopwords_list: stopWords.map(bytesOf) } : {}),
      total_index_memory_sz_mb: new Double(this.#sum('bytes') / MEGABYTE),
      'Index Errors': mapOf({
        'indexing failures': this.#sum('failures'),
        'last indexing error': failed === undefined ? 'N/A' : this.#reason(failed),
        'last indexing error key': failed?.key ?? 'N/A',
      }),
      ...(fields.some(isHnsw) ? { estimated_recall: this.#recalls() } : {}),
    };
    writer.write(mapOf(entries));
    return undefined;
  }

  #reason(failed: Found): Buffer {
    const { field, reason } = failureOf(failed);
    return bytesOf(`field '${this.#definition.fields[field]?.name}' ${reason}`);
  }
}
