/**
 * How keys travel between groups (docs/internals/partitioning.md). A chunk is a sequence of snapshot records
 * (snapshot.ts) with inline values and wall-clock times:
 *
 *   type                        value
 *   0                           none: the key is gone
 *   string                      its bytes
 *   string, TRANSFER_PARTIAL    u32 the length of the whole string | its first bytes, at least EXTERNAL_MIN of them
 *   string, SNAPSHOT_PAYLOAD    the RDB type and value of a collection. It may end early, after any element or node.
 *
 * With TRANSFER_ADDS, a record of the last two kinds continues the key's value. One that cannot end in its chunk is
 * cut into pieces, with SNAPSHOT_NOT_LAST and SNAPSHOT_NOT_FIRST. Only the first piece has the key.
 *
 * In the log a record is `_import key head value`. The head is the record up to its key, with the import's token in
 * place of its size. A head of just the token changes nothing.
 *
 * Compiled by `tsc` and by `asc`.
 */
/** Flags of a record. No chunk has SNAPSHOT_BLOB or SNAPSHOT_COMPRESSED, whose bits these take. */
export const TRANSFER_PARTIAL: u32 = 2;
export const TRANSFER_ADDS: u32 = 128;
export const TOTAL_BYTES: u32 = 4;
export const TRANSFER_TOKEN: u32 = 0;
export const TOKEN_BYTES: u32 = 4;

/** What `_export` reports: every key has been returned once; the last record is a piece, and more of it follow. */
export const EXPORT_SCANNED: u32 = 1;
export const EXPORT_IN_RECORD: u32 = 2;
/** The next key is cold, and being read. */
export const EXPORT_AWAITS_DISK: u32 = 4;

/** Results of `routeRecords` other than an address. */
export const RECORDS_MALFORMED: u32 = 1;
export const RECORDS_NO_MEMORY: u32 = 2;

/** `_weigh` replies with these for each bin: f64 keys | f64 bytes in memory | f64 bytes in the disk cache. */
export const WEIGHT_ENTRY: u32 = 24;
