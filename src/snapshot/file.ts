/** What is told of a snapshot that has been written or read. */
export interface SnapshotFile {
  /** Empty when only the digest was made. */
  readonly path: string;
  readonly bytes: number;
  readonly keys: number;
  /** 16 hexadecimal digits, the same for the same data, whatever the number of shards. */
  readonly digest: string;
  readonly ms: number;
}

/** A snapshot that was taken of the shards. */
export interface TakenSnapshot extends SnapshotFile {
  /** Keys that clients can't find by their names. Any at all mean that the memory of a shard is damaged. */
  readonly unfound: number;
}

/** Why a snapshot could not be written. Whatever was at its path before is still there. */
export class SnapshotError extends Error {
  /**
   * `memory`: keys were changed faster than what they were could be written; `lost`: a shard failed; `disk`: the file could
   * not be written; `stopped`: it is no longer wanted. The first two may be tried again at once.
   */
  readonly code: 'memory' | 'lost' | 'disk' | 'stopped';

  constructor(code: SnapshotError['code'], message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'SnapshotError';
    this.code = code;
  }
}
