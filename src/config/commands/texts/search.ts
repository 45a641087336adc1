/** The engine's replies for search indexes (engine/search). */

export const SEARCH_TEXTS = {
  /** The index has been dropped, or the shard has been reset or had no memory for it. */
  INDEX_NOT_HERE: '-ERR a shard does not have the index\r\n',
  INDEX_INCOMPLETE: "-OOM the index is incomplete, because it does not fit into 'maxmemory'\r\n",
  DOCUMENT_TOO_LARGE:
    '-ERR a document is too large to index, so results would be incomplete; FT.INFO names its key\r\n',
  SEARCH_TIMED_OUT: '-Timeout limit was reached\r\n',
} as const satisfies Readonly<Record<string, string>>;
