/** Passes the limits of the compact encodings to the shards. */
import type { InternalRequests } from '../acceptor/internal/internal-requests.js';
import { commandId } from '../commands/table.js';
import type { Config, LiveConfig } from '../config/index.js';
import { propertyOf } from '../config/options/table.js';

const ENCODINGS = commandId('_encodings');
const U32_MAX = 2 ** 32 - 1;
/** In the order of the arguments of the engine's `setEncodings`. */
const OPTIONS = [
  'hash-max-listpack-entries',
  'hash-max-listpack-value',
  'set-max-intset-entries',
  'set-max-listpack-entries',
  'set-max-listpack-value',
  'zset-max-listpack-entries',
  'zset-max-listpack-value',
  'list-max-listpack-size',
  'hll-sparse-max-bytes',
  'stream-node-max-entries',
] as const;

export function encodingLimits(config: Config): number[] {
  return OPTIONS.map((name) => Math.min(config[propertyOf(name)], U32_MAX));
}

/** Sends the limits whenever CONFIG SET changes one. They reach a shard in order with its other requests. */
export function watchEncodings(config: LiveConfig, internal: InternalRequests): void {
  const send = (): void => {
    const args = encodingLimits(config.current).map((limit) => Buffer.from(String(limit)));
    for (let shard = 0; shard < config.current.shards; shard++) void internal.call(shard, ENCODINGS, args);
  };
  // Deferred until CONFIG SET has applied all its options or rolled them back.
  for (const name of OPTIONS) config.on(name, () => queueMicrotask(send));
}
