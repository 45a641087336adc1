/** The cache's channels of node:diagnostics_channel. docs/reference/cache-library.md describes their messages. */
import { type Channel, channel, tracingChannel } from 'node:diagnostics_channel';

/** The message of the tracing channel `ringshard:cache`. Node.js adds `result` or `error`. */
export interface CacheEvent {
  readonly operation: 'cached' | 'get' | 'set' | 'delete' | 'invalidate' | 'load' | 'refresh';
  readonly key: string | undefined;
  readonly tags: readonly string[];
  /** Of `cached` and `get`, from `asyncStart` on. */
  outcome?: 'local' | 'hit' | 'stale' | 'miss';
}

const operations = tracingChannel('ringshard:cache');
export const errorChannel: Channel = channel('ringshard:cache:error');
export const outageChannel: Channel = channel('ringshard:cache:outage');

/** Some runtimes do not tell. */
export const isTraced = (): boolean => (operations as { hasSubscribers?: boolean }).hasSubscribers !== false;

export function traced<T>(event: CacheEvent, run: () => Promise<T>): Promise<T> {
  return isTraced() ? (operations.tracePromise(run, event) as unknown as Promise<T>) : run();
}
