/** The engine's exports for the RDB codec. See `EngineExports` for the conventions. */

export interface CodecExports {
  // RDB codec, in a memory of its own (snapshot/rdb/).
  /**
   * The address of an area (CODEC_...) with at least `bytes`. If the area has to move for that, only its first `kept`
   * bytes come along. Throws if out of memory, as any function of the codec may.
   */
  codecArea(area: number, bytes: number, kept: number): number;
  /** Resets the codec for a new file. */
  initCodec(): void;
  /** Input address at which the last call stopped. */
  codecConsumed(): number;
  /** CRC-64 of the file so far. */
  codecCrc(): bigint;
  /** Digest of the data so far. */
  codecDigest(): bigint;
  /** Number of keys so far. */
  codecKeys(): number;
  /** Adds a range of bytes to the CRC. */
  addToCrc(at: number, length: number): void;

  // RDB encoding. The functions that write to `to` return the end of their output.
  /** Sets the milliseconds to subtract from expiry times. */
  setCodecAhead(ms: number): void;
  /** Makes the encoder count the keys of each bin, until the next file. */
  countCodecBins(): void;
  codecKeysInBin(bin: number): number;
  /** Sets the size hint to write for a database. */
  setDatabaseSize(database: number, keys: number, volatile: number): void;
  /** The RDB version that the keys so far need. */
  codecVersion(): number;
  /** Corrects the CRC after bytes of the file were changed. `at` has old XOR new; `later` bytes follow them. */
  amendCrc(at: number, length: number, later: number): void;
  /** Encodes an aux field. */
  encodeAux(name: number, nameBytes: number, value: number, valueBytes: number, to: number): number;
  /** Encodes records up to `end` or to one that has a blob or needs more fragments. */
  encodeRecords(from: number, end: number, to: number): number;
  /** Encodes one record whose value the host has copied to `value`. */
  encodeWith(record: number, value: number, to: number): number;
  /** The same for a compressed string. Without `writes`, it computes only the digest. */
  encodeCompressed(record: number, value: number, to: number, writes: boolean): number;
  /** Encodes a record up to its value, which the host then writes uncompressed. */
  encodeLong(record: number, to: number): number;
  /** In a shard's memory: sets the records for `encodeNodes`. */
  beginNodes(from: number, end: number, aheadMs: number, compresses: boolean): void;
  /** In a shard's memory: encodes more of the values that have nodes, as fragments at RDB_OUTPUT. */
  encodeNodes(): number;
  /** Call after copying those fragments to the same address here. */
  setFragments(end: number): void;
  /** Call with every part of a key, then `encodePart` with each. */
  countPart(record: number): void;
  encodePart(record: number, to: number): number;
  /** Like `encodeRecords`, but only updates the digest. */
  digestRecords(from: number, end: number, to: number): void;
  /** Starts the digest of a record whose value follows in chunks. */
  digestLong(record: number): void;
  /** Adds a chunk of that value. All but the last must be a multiple of 8 bytes. */
  digestPiece(at: number, length: number, isLast: number): void;
  /**
   * Converts records to requests. `value`: a lone record's separate value, or 0.
   * `isPlain`: strings get only their value and expiry. `hasTransactions`: the requests may use MULTI, except in
   * the database `leaderless`, which is -1 if there is none.
   */
  writeRequests(
    from: number,
    end: number,
    value: number,
    isPlain: boolean,
    hasTransactions: boolean,
    leaderless: number,
  ): number;
  /** Number of requests that `writeRequests` wrote, including SELECTs. */
  requestCount(): number;
  /** Number of keys that those requests set. */
  keysSet(): number;

  // RDB decoding.
  /** Starts decoding, after `initCodec`. Keys expired at `now` are skipped; 0 keeps all keys. */
  beginDecode(shards: number, databases: number, now: number, isValkey: boolean, forRequests: boolean): void;
  /** Decodes a range of input. Returns why it stopped (DECODE_...). */
  decode(from: number, end: number): number;
  /** Sets the output buffer for a shard's records. */
  setRoom(shard: number, from: number, end: number): void;
  /** End of the records in a shard's buffer. */
  roomEnd(shard: number): number;
  /** Continues a value's hash with a decoded record, which it changes. */
  fingerprintRecord(hash: bigint, record: number, value: number): bigint;
  /** Number of skipped values of an RDB type. */
  passedValues(type: number): number;
  /** Number of keys skipped as expired. */
  expiredKeys(): number;
  /** After DECODE_MORE: the minimum number of further input bytes needed. */
  missingBytes(): number;
  /** By DECODE_... result: the name's address (AUX), record (LONG), database (SIZE, DATABASE) or type (UNKNOWN). */
  foundFirst(): number;
  /** Size of the name (AUX) or the record (LONG, FULL). */
  foundFirstBytes(): number;
  /** The value's address (AUX, LONG, LIBRARY) or the number of keys (SIZE). */
  foundSecond(): number;
  /** Size of the value (AUX, LONG, LIBRARY). */
  foundSecondBytes(): number;
  /** The record's shard (LONG, FULL). */
  foundShard(): number;
}
