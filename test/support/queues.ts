import type { Stack } from './stack.js';

/** Checks that the eviction queues' byte counts match their items. Valid only while memory is not full. */
export function checkQueues({ shards }: Stack): void {
  for (const { exports } of shards) {
    const errors = [exports.queueError(0), exports.queueError(1)];
    if (errors.some((bytes) => bytes !== 0)) {
      throw new Error(`the eviction queues are wrong by ${errors.join(' and ')} bytes`);
    }
  }
}
