/**
 * The definitions and plans that the acceptor sends to a shard (search/wire.ts writes them; engine/search/schema.ts and
 * plan.ts read them), and the limits that both sides know. None of it is stored.
 *
 * Compiled by `tsc` and by `asc`.
 */

/** A field's number fits a byte. */
export const SEARCH_FIELDS_MAX: u32 = 256;
export const DIMENSIONS_MAX: u32 = 16384;
/** The KNN clause and the vector ranges of a query together. */
export const PROBES_MAX: u32 = 4;
/** A document whose indexed values have more bytes is not indexed. Its terms must fit a buffer of JSON_REPLY_MAX. */
export const DOCUMENT_BYTES_MAX: u32 = 32 * 1024 * 1024;
/** SORTBY compares this many bytes of a text. */
export const SORT_TEXT_MAX: u32 = 1024;
/** A longer word matches fuzzily only if it is equal. */
export const FUZZY_BYTES_MAX: u32 = 128;
/** Where nothing can be evicted, a shard's indexes may exceed the limit by this, for the last writes that it took. */
export const INDEX_EXCESS_BYTES: u32 = 512 * 1024;

/** Kinds of fields. */
export const FIELD_TAG: u32 = 0;
export const FIELD_TEXT: u32 = 1;
export const FIELD_NUMERIC: u32 = 2;
export const FIELD_GEO: u32 = 3;
export const FIELD_VECTOR: u32 = 4;

/** Flags of fields. */
export const FIELD_KEEPS_CASE: u32 = 1;
export const FIELD_STEMS: u32 = 2;
export const FIELD_NOT_INDEXED: u32 = 4;
export const FIELD_INDEXES_EMPTY: u32 = 8;
export const FIELD_SORTS_FOLDED: u32 = 16;
export const FIELD_APPROXIMATE: u32 = 32;

export const METRIC_COSINE: u32 = 0;
export const METRIC_L2: u32 = 1;
export const METRIC_IP: u32 = 2;

/** In place of a separator, a field or a probe. */
export const ABSENT: u32 = 0xffff;

/** Kinds of query nodes. */
export const QUERY_ALL: u32 = 0;
export const QUERY_NONE: u32 = 1;
export const QUERY_AND: u32 = 2;
export const QUERY_OR: u32 = 3;
export const QUERY_NOT: u32 = 4;
export const QUERY_OPTIONAL: u32 = 5;
export const QUERY_NUMERIC: u32 = 6;
export const QUERY_GEO: u32 = 7;
export const QUERY_MISSING: u32 = 8;
export const QUERY_RANGE: u32 = 9;
/** From here on, a node has words. */
export const QUERY_PHRASE: u32 = 10;
export const QUERY_EXACT: u32 = 11;
export const QUERY_STEMMED: u32 = 12;
export const QUERY_PREFIX: u32 = 13;
export const QUERY_SUFFIX: u32 = 14;
export const QUERY_INFIX: u32 = 15;
export const QUERY_FUZZY: u32 = 16;

/** The parameter of QUERY_NUMERIC. */
export const EXCLUDES_MIN: u32 = 1;
export const EXCLUDES_MAX: u32 = 2;

export const ORDER_SCORE: u32 = 0;
export const ORDER_DISTANCE: u32 = 1;
export const ORDER_FIELD: u32 = 2;

/** Flags of a plan. */
export const PLAN_DESCENDS: u32 = 1;
/** Only the nearest documents are wanted, and no count of the others. */
export const PLAN_IS_NEAREST: u32 = 2;
export const PLAN_RETURNS_ALL: u32 = 4;
export const PLAN_FINDS_FAILED: u32 = 8;
/** These two reply with the plan's statistics (search/ranking.ts, search/recall.ts). */
export const PLAN_COUNTS_WORDS: u32 = 16;
export const PLAN_ESTIMATES_RECALL: u32 = 32;
/** The time limit begins once the index has caught up. */
export const PLAN_WAITS: u32 = 64;
/** A document that is too large to index fails the search, since it might match. */
export const PLAN_NEEDS_ALL: u32 = 128;

/** The statistics of a word with a stem. */
export const STEMMED_FORMS: u32 = 3;

/** Why a document is not indexed. */
export const FAILED_TYPE: u32 = 1;
export const FAILED_NUMBER: u32 = 2;
export const FAILED_POSITION: u32 = 3;
export const FAILED_VECTOR: u32 = 4;
export const FAILED_SIZE: u32 = 5;

/** The first element of a found document: f64 rank | f64 number | f32 distance for each probe | f64 score. */
export const FOUND_NUMBERS_SIZE: u32 = 24 + 4 * PROBES_MAX;
