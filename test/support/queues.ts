import type { Stack } from './stack.js';

/** Checks the byte counts of the eviction queues and the databases. Valid only while memory is not full. */
export function checkQueues({ shards }: Stack): void {
  for (const { exports } of shards) {
    const errors = [exports.queueError(0), exports.queueError(1)];
    if (errors.some((bytes) => bytes !== 0)) {
      throw new Error(`the eviction queues are wrong by ${errors.join(' and ')} bytes`);
    }
    const error = exports.databaseBytesError();
    if (error !== 0) throw new Error(`the sizes of the databases are wrong by ${error} bytes`);
  }
}
