/**
 * The map of one linear memory, as a running sum. Every memory (the acceptor's and each shard's) has the
 * same map; what a role does not use is never touched and so never becomes resident.
 *
 * This file is compiled twice, by `tsc` and by `asc`: it holds nothing but integer constants.
 *
 *   0        DATA       constants that the AssemblyScript compiler places (look-up tables)
 *   64 KiB   CONTROL    words that several threads touch (layout/control.ts)
 *            STATE      the engine's own roots: allocator, databases, wheel, queues (never `let`: see engine/state.ts)
 *            STATS      counters, one writer (the owner of the shard), any reader
 *            COMMANDS   the command table, written once by the host before the engine runs
 *            TEXTS      constant replies, likewise
 *            LOCKS      counting filter of the keys that unfinished jobs hold
 *            SCRATCH    working space of one call; nothing in it outlives the call
 *            RDB        tables of Redis's file format, and the state of its codec (rdb/)
 *            SLOT_CRC   tables for the slot of a key, built on first use (index/placement.ts)
 *            WAITS      filter of the keys that blocked clients wait for (layout/wait.ts)
 *            UNIT       the running transaction or script, and its undo journal (layout/unit.ts)
 *            WATCHES    filter of the watched keys (layout/watch.ts)
 *            NOTE_TEXT  a note that is being put together (field-notes.ts, hot/measure.ts)
 *            JSON_WORK  the buffers of a JSON command, while they are small (type/json/work.ts)
 *            SIZES      upper bounds on the large values, by the hashes of their keys (memory/largest.ts)
 *            SAMPLE     the keys for the curve of misses (curve/sample.ts)
 *            READS      the lookups that the other nodes have yet to hear of (eviction/shared-reads.ts)
 *            REQUESTS   ring acceptor -> shard
 *            REPLIES    ring shard -> acceptor
 *            COMMITS    ring consensus -> shard
 *            DIRECT_IN  batches that the acceptor executes itself while it locks the shard
 *            DIRECT_OUT their replies
 *            EXPANDED   one compressed value in plain form, where it has no copy in the heap (compression/copies.ts)
 *            RDB_PLAIN  the same for the snapshot thread, which has no lock (snapshot/rdb/dict-writer.ts)
 *            JOURNAL_SPARE  the records of the call during which the undo journal runs out of memory
 *            PAGES      one 16-byte entry for every 4 KiB page of the memory
 *            TOUCHED    one bit for every page: whether it is resident
 *            HEAP       everything else, to the end of the memory, which grows with it (memory/commit.ts)
 */
export const KIB: u32 = 1024;
export const MIB: u32 = 1048576;

/** The full size of a Wasm32 memory in 64 KiB Wasm pages. A memory reserves these addresses from the start. */
export const MEMORY_PAGES: u32 = 65536;
/** The full size where address space is scarce. */
export const SMALL_MEMORY_PAGES: u32 = 2048;
/** The size of a new memory: the fixed areas, and a short heap with its headroom. It is `initialMemory` in asconfig.json. */
export const FIRST_MEMORY_PAGES: u32 = 1280;

export const CONTROL: u32 = 64 * KIB;
export const CONTROL_SIZE: u32 = 4 * KIB;

export const STATE: u32 = CONTROL + CONTROL_SIZE;
export const STATE_SIZE: u32 = 104 * KIB;

/** u64 `usedBytes` of the state, for threads that have no engine over this memory. */
export const USED_BYTES: u32 = STATE + 24;
export const STATS: u32 = STATE + STATE_SIZE;
export const STATS_SIZE: u32 = 180 * KIB;

export const COMMANDS: u32 = STATS + STATS_SIZE;
export const COMMANDS_SIZE: u32 = 100 * KIB;

/** u16 offset and u16 length of every text, then the texts. */
export const TEXTS: u32 = COMMANDS + COMMANDS_SIZE;
export const TEXTS_SIZE: u32 = 44 * KIB;

export const LOCKS: u32 = TEXTS + TEXTS_SIZE;
export const LOCKS_SIZE: u32 = 64 * KIB;

export const SCRATCH: u32 = LOCKS + LOCKS_SIZE;
export const SCRATCH_SIZE: u32 = 84 * KIB;
/** The index uses the first 4 KiB of SCRATCH. Then come the areas for formatting numbers and for lists of items. */
export const SCRATCH_TEXT: u32 = SCRATCH + 4 * KIB;
export const SCRATCH_DIGITS: u32 = SCRATCH + 12 * KIB;
/** Beginning of the frame of the job that ended last. */
export const ENDED_FRAME: u32 = SCRATCH + 56 * KIB;
export const ENDED_FRAME_SIZE: u32 = 8 * KIB;
export const SCRATCH_LIST: u32 = SCRATCH + 20 * KIB;
export const SCRATCH_LIST_SIZE: u32 = 36 * KIB;
/** Within SCRATCH_LIST, beyond any inline value: a key's encoded tags (tags.ts), and the name of one tag. */
export const SCRATCH_TAGS: u32 = SCRATCH_LIST + 19 * KIB;
export const SCRATCH_TAG: u32 = SCRATCH_LIST + 35 * KIB;
/** For dicts (dict/): the open key's draft, the entry being put, a trie being built, and a missing key's dict. */
export const SCRATCH_DRAFT: u32 = SCRATCH + 64 * KIB;
export const SCRATCH_ENTRY: u32 = SCRATCH + 80 * KIB;
export const SCRATCH_TRIE: u32 = SCRATCH + 81 * KIB;
export const SCRATCH_EMPTY: u32 = SCRATCH + 82 * KIB;
/** For trees (tree/): the open key's draft, the path to a leaf, and the record being put. */
export const SCRATCH_TREES: u32 = SCRATCH_TRIE + 256;
export const SCRATCH_PATH: u32 = SCRATCH_TRIE + 512;
export const SCRATCH_RECORD: u32 = SCRATCH_EMPTY + 512;
/** The head of a record of a sorted set (type/zset). */
export const SCRATCH_SCORE: u32 = SCRATCH_RECORD - 16;
/** The lookups and commands being prefetched (dict/prefetch.ts, index/prefetch.ts, type/set/prefetch.ts). */
export const SCRATCH_LOOKUPS: u32 = SCRATCH + 83 * KIB;
export const SCRATCH_UPCOMING: u32 = SCRATCH_LOOKUPS + 256;
export const SCRATCH_POPS: u32 = SCRATCH_LOOKUPS + 512;
/** The hashes of their names (dict/hashed-names.ts). */
export const SCRATCH_NAMES: u32 = SCRATCH_LOOKUPS + 768;

/** CRC tables (built on first use), the compressor's hash table, and the codec's state. */
export const RDB_CRC: u32 = SCRATCH + SCRATCH_SIZE;
export const RDB_CRC_SIZE: u32 = 16 * KIB;
export const RDB_SEEN: u32 = RDB_CRC + RDB_CRC_SIZE;
export const RDB_SEEN_SIZE: u32 = 32 * KIB;
export const RDB_STATE: u32 = RDB_SEEN + RDB_SEEN_SIZE;
export const RDB_STATE_SIZE: u32 = 16 * KIB;
/** The state and output of the value being encoded. In a shard's memory they belong to the snapshot thread. */
export const RDB_WRITER: u32 = RDB_STATE + RDB_STATE_SIZE;
export const RDB_WRITER_SIZE: u32 = 320;
export const RDB_OUTPUT: u32 = RDB_WRITER + RDB_WRITER_SIZE;
export const RDB_OUTPUT_SIZE: u32 = 64 * KIB - RDB_WRITER_SIZE;

export const SLOT_CRC: u32 = RDB_OUTPUT + RDB_OUTPUT_SIZE;
export const SLOT_CRC_SIZE: u32 = 4 * KIB;

export const WAITS: u32 = SLOT_CRC + SLOT_CRC_SIZE;
export const WAITS_SIZE: u32 = 68 * KIB;

export const UNIT: u32 = WAITS + WAITS_SIZE;
export const UNIT_SIZE: u32 = 32 * KIB;

export const WATCHES: u32 = UNIT + UNIT_SIZE;
export const WATCHES_SIZE: u32 = 68 * KIB;

export const NOTE_TEXT: u32 = WATCHES + WATCHES_SIZE;
export const NOTE_TEXT_SIZE: u32 = 63 * KIB;
/** What a short write has done to each of its fields (type/hash/fields.ts). */
export const FIELD_OUTCOMES: u32 = NOTE_TEXT + NOTE_TEXT_SIZE;

export const JSON_WORK: u32 = FIELD_OUTCOMES + KIB;
export const JSON_WORK_SIZE: u32 = 100 * KIB;

export const SIZES: u32 = JSON_WORK + JSON_WORK_SIZE;
export const SIZES_SIZE: u32 = 16 * KIB;

export const SAMPLE: u32 = SIZES + SIZES_SIZE;
export const SAMPLE_SIZE: u32 = 1492 * KIB;

export const READS: u32 = SAMPLE + SAMPLE_SIZE;
export const READS_SIZE: u32 = 96 * KIB;

export const REQUESTS: u32 = READS + READS_SIZE;
export const REQUESTS_SIZE: u32 = 2 * MIB;

export const REPLIES: u32 = REQUESTS + REQUESTS_SIZE;
export const REPLIES_SIZE: u32 = 2 * MIB;

export const COMMITS: u32 = REPLIES + REPLIES_SIZE;
export const COMMITS_SIZE: u32 = 4 * MIB;

/** DIRECT_SIZE is also the most that one turn stages for one shard. */
export const DIRECT_IN: u32 = COMMITS + COMMITS_SIZE;
export const DIRECT_SIZE: u32 = MIB;

export const DIRECT_OUT: u32 = DIRECT_IN + DIRECT_SIZE;
export const DIRECT_OUT_SIZE: u32 = MIB;

/** Each holds COMPRESS_SHORT_MAX bytes. */
export const EXPANDED: u32 = DIRECT_OUT + DIRECT_OUT_SIZE;
export const EXPANDED_SIZE: u32 = MIB;
export const RDB_PLAIN: u32 = EXPANDED + EXPANDED_SIZE;

/** A page of the heap, in bytes. */
export const PAGE: u32 = 4096;
export const PAGE_SHIFT: u32 = 12;
export const PAGE_ENTRY: u32 = 16;

export const JOURNAL_SPARE: u32 = RDB_PLAIN + EXPANDED_SIZE;
export const JOURNAL_SPARE_SIZE: u32 = 9 * MIB;

/** The page table. */
export const PAGES: u32 = JOURNAL_SPARE + JOURNAL_SPARE_SIZE;
export const PAGES_SIZE: u32 = 16 * MIB;

/** The bitmap of resident pages, and their count in a page of its own. */
export const TOUCHED: u32 = PAGES + PAGES_SIZE;
export const TOUCHED_COUNT: u32 = TOUCHED + 128 * KIB;

/** Start of the heap. The fixed areas before it do not count towards the memory limit. */
export const HEAP: u32 = TOUCHED_COUNT + PAGE;
