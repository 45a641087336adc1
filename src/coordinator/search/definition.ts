/** The definition of a search index, which is all that is stored of it. Each shard derives the rest from its keys. */

/** One character for each byte, as `latin1` decodes them. */
export type ByteString = string;

/** The arguments of FT.CREATE, from the name on. They are the stored form of a definition. */
export type Source = readonly ByteString[];

interface CommonField {
  /** The field of a hash, or a JSON path. */
  readonly path: ByteString;
  /** What queries call it: the word after AS, or else the path. */
  readonly name: ByteString;
  readonly isSortable: boolean;
  /** UNF: a sortable field sorts by its value as it is, and not in lower case. */
  readonly isUnnormalized: boolean;
  /** False for NOINDEX. */
  readonly isIndexed: boolean;
  readonly indexesMissing: boolean;
  readonly indexesEmpty: boolean;
}

export interface TagField extends CommonField {
  readonly type: 'TAG';
  /** One byte, or empty if values are not split. */
  readonly separator: ByteString;
  readonly isCaseSensitive: boolean;
}

export interface TextField extends CommonField {
  readonly type: 'TEXT';
  readonly weight: number;
  readonly isStemmed: boolean;
}

/** The options of HNSW, under their names in FT.INFO. Clients compare them with their schema. */
export interface Graph {
  M: number;
  ef_construction: number;
  /** The default of a query's EF_RUNTIME. The others have no effect. */
  ef_runtime: number;
}

export interface VectorField extends CommonField {
  readonly type: 'VECTOR';
  readonly algorithm: 'FLAT' | 'HNSW';
  readonly dimensions: number;
  readonly metric: 'COSINE' | 'L2' | 'IP';
  readonly graph: Readonly<Graph>;
}

interface PlainField extends CommonField {
  readonly type: 'NUMERIC' | 'GEO';
}

export type Field = TagField | TextField | VectorField | PlainField;

export interface Definition {
  readonly name: ByteString;
  readonly on: 'HASH' | 'JSON';
  /** At least one. The empty prefix covers all keys. */
  readonly prefixes: readonly ByteString[];
  /** In lower case (`foldCase`). */
  readonly stopWords: readonly ByteString[];
  readonly hasOwnStopWords: boolean;
  /** Multiplies all scores. */
  readonly score: number;
  readonly fields: readonly Field[];
  readonly source: Source;
}

/** A definition as one server has it. */
export interface Index {
  /** Names the index to the shards. A server never uses a number twice. */
  readonly id: number;
  readonly definition: Definition;
}

export function bytesOf(text: ByteString): Buffer {
  return Buffer.from(text, 'latin1');
}

/** From an element of the reply of FT._DEFINITIONS. */
export function sourceOf(words: readonly Buffer[]): Source {
  return words.map((word) => word.toString('latin1'));
}

export function isSameSource(first: Source, second: Source): boolean {
  return first.length === second.length && first.every((word, i) => word === second[i]);
}

/** Lower case as the shards compute it (engine/search/text.ts). */
export function foldCase(text: ByteString): ByteString {
  return text.replace(/[A-Z]|[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}/g, (bytes) => {
    const letter = Buffer.from(bytes, 'latin1').toString();
    const lower = Buffer.from(letter.toLowerCase().replace('ς', 'σ')).toString('latin1');
    return letter.includes('\ufffd') ? bytes : lower;
  });
}

/** To Redis's search, `$kind` is `$.kind`. To the JSON commands it is the member `$kind`, which is indexed too. */
export function enginePath(on: Definition['on'], path: ByteString): ByteString {
  return on === 'JSON'
    ? path.replace(/^\$([\w\x80-\xff$-]+)(?=$|[.[])/, (whole, name) => `$["${name}","${whole}"]`)
    : path;
}

const SHOWN_MAX = 256;

/** A client's word, for an error. */
export const shown = (text: ByteString): string => Buffer.from(text.slice(0, SHOWN_MAX), 'latin1').toString();
