/** The aux field of a group's snapshot that says which bins it has: their epochs, as in a part's coverage. */
export const COVERAGE_FIELD = 'ringshard-bins';
/** The AUX field after the last key. It has their number as JSON: an array by bin if the file has COVERAGE_FIELD. */
export const KEYS_FIELD = 'ringshard-keys';

/** The result of writing or reading a snapshot. */
export interface SnapshotFile {
  /** Empty if only the digest was computed. */
  readonly path: string;
  readonly bytes: number;
  readonly keys: number;
  /** 16 hexadecimal digits, the same for the same data, whatever the number of shards. */
  readonly digest: string;
  readonly ms: number;
}

/** The result of taking a snapshot. */
export interface TakenSnapshot extends SnapshotFile {
  /** Number of keys that a lookup by name misses. Nonzero means that a shard's memory is corrupt. */
  readonly unfound: number;
}

/** A snapshot could not be written. The previous file at its path is intact. */
export class SnapshotError extends Error {
  /**
   * `memory`: keys changed faster than their old values could be written. `lost`: a shard failed. `disk`: writing the
   * file failed. `stopped`: the snapshot was aborted. The first two can be retried immediately.
   */
  readonly code: 'memory' | 'lost' | 'disk' | 'stopped';

  constructor(code: SnapshotError['code'], message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'SnapshotError';
    this.code = code;
  }
}
