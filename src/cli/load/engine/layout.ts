/** Constants shared by the load engine and its host: codes, limits, sizes and offsets. */

export const PROTOCOL_RESP: u32 = 0;
export const PROTOCOL_MEMCACHED: u32 = 1;
export const PROTOCOL_HTTP: u32 = 2;
export const PROTOCOL_DATAGRAM: u32 = 3;

export const KIND_READ: u32 = 0;
export const KIND_WRITE: u32 = 1;
export const KIND_INSERT: u32 = 2;
export const KIND_SCAN: u32 = 3;
export const KIND_MODIFY: u32 = 4;
export const KIND_COMMAND: u32 = 5;
export const KIND_LOOKUP: u32 = 6;

export const KEYS_UNIFORM: u32 = 0;
export const KEYS_ZIPF: u32 = 1;
export const KEYS_LATEST: u32 = 2;
export const KEYS_HOTSPOT: u32 = 3;
export const KEYS_SEQUENTIAL: u32 = 4;

/** Program instruction (program.ts): opcode u32, then the operands a u32, x f64 and y f64. */
export const INSTRUCTION_SIZE: u32 = 24;
export const INSTRUCTION_A: u32 = 4;
export const INSTRUCTION_X: u32 = 8;
export const INSTRUCTION_Y: u32 = 16;
/** `x` bytes from address `a`. */
export const WRITE_TEXT: u32 = 1;
/** The key's number, padded to the workload's digits. */
export const WRITE_KEY: u32 = 2;
/** The whole key in base64. */
export const WRITE_KEY_BASE64: u32 = 3;
/** A value of `a` bytes, or of the drawn size if `a` is VALUE_DRAWN. */
export const WRITE_VALUE: u32 = 4;
/** The drawn size in decimal. */
export const WRITE_VALUE_LENGTH: u32 = 5;
export const WRITE_VALUE_BASE64: u32 = 6;
/** A random integer from `x` to `y`, inclusive. */
export const WRITE_INT: u32 = 7;
export const WRITE_SEQUENCE: u32 = 8;
/** The output between WRITE_BEGIN and a WRITE_END_... gets a length prefix in that protocol's format. */
export const WRITE_BEGIN: u32 = 9;
export const WRITE_END_RESP: u32 = 10;
export const WRITE_END_LINE: u32 = 11;
export const WRITE_END_BODY: u32 = 12;
/** The keys of a scan: as a whole MGET, or as the arguments of memcached's get. */
export const WRITE_SCAN_RESP: u32 = 13;
export const WRITE_SCAN_LINE: u32 = 14;
export const VALUE_DRAWN: u32 = 0xffffffff;

/** An entry of the operation table (operation.ts). */
export const OPERATION_SIZE: u32 = 40;
export const OPERATION_KIND: u32 = 0;
/** Cumulative weight: a random u32 selects the first operation whose threshold is above it. */
export const OPERATION_THRESHOLD: u32 = 4;
export const OPERATION_PROGRAM: u32 = 8;
export const OPERATION_LENGTH: u32 = 12;
/** The second request of KIND_MODIFY and KIND_LOOKUP. */
export const OPERATION_PROGRAM_2: u32 = 16;
export const OPERATION_LENGTH_2: u32 = 20;
/** Upper bound of the request's size in bytes. */
export const OPERATION_MAX_BYTES: u32 = 24;
export const OPERATION_SCAN: u32 = 28;
/** HTTP: the reply has no body, whatever its header says (HEAD). */
export const OPERATION_BODILESS: u32 = 32;
export const OPERATIONS_MAX: u32 = 64;

/** Indexes into an operation's array of f64 counters. */
export const COUNT_SENT: u32 = 0;
export const COUNT_SUCCEEDED: u32 = 1;
export const COUNT_FAILED: u32 = 2;
export const COUNT_HITS: u32 = 3;
export const COUNT_MISSES: u32 = 4;
export const COUNT_BYTES_SENT: u32 = 5;
export const COUNT_BYTES_RECEIVED: u32 = 6;
export const COUNT_HIT_BYTES: u32 = 7;
export const COUNT_MISSED_BYTES: u32 = 8;
export const COUNTS: u32 = 9;

/** Histograms of an operation. Lateness covers the whole generator and is recorded under operation 0. */
export const HISTOGRAM_LATENCY: u32 = 0;
export const HISTOGRAM_SERVICE: u32 = 1;
export const HISTOGRAM_LATENESS: u32 = 2;
export const HISTOGRAMS: u32 = 3;

/** Outcomes of a request. An error includes a lost reply. A returned request has had no effect. */
export const OUTCOME_DONE: u32 = 0;
export const OUTCOME_MISS: u32 = 1;
export const OUTCOME_ERROR: u32 = 2;
export const OUTCOME_RETURNED: u32 = 3;
/** The server has refused a replay's question whether a key exists. */
export const OUTCOME_UNKNOWN: u32 = 4;

/** Failure reasons. */
export const FAIL_REPLY: u32 = 0;
export const FAIL_RESET: u32 = 1;
export const FAIL_TIMEOUT: u32 = 2;
export const FAIL_PROTOCOL: u32 = 3;
export const FAIL_MOVED: u32 = 4;
export const FAIL_WRONG: u32 = 5;
export const FAIL_STALE: u32 = 6;
export const FAIL_MISSING: u32 = 7;
/** A handshake or preload request has failed. */
export const FAIL_SETUP: u32 = 8;
export const FAIL_PRELOAD: u32 = 9;

/** Event bits that `received` returns. */
export const EVENT_BROKEN: u32 = 1;
export const EVENT_CLOSING: u32 = 2;

/** Schedule phase, all f64: start and length in µs, then initial and final rate in requests per µs. */
export const PHASE_SIZE: u32 = 40;
export const PHASE_START: u32 = 0;
export const PHASE_LENGTH: u32 = 8;
export const PHASE_FROM: u32 = 16;
export const PHASE_TO: u32 = 24;
/** Total requests due in earlier phases. */
export const PHASE_BEFORE: u32 = 32;

export const VALUE_HEADER_SIZE: u32 = 16;
