/** State and helpers shared by the sections of bench:server. */
import { REDIS_PEERS } from '../../test/support/installed.js';
import { type Column, REDIS_COLUMNS } from '../support/comparison.js';
import type { Metrics } from '../support/metrics.js';
import { matchesFilter } from '../support/options.js';
import { redisCommand, ringshardCommand, type ServerCommand } from '../support/servers.js';
import type { Generator } from './generator/client.js';
import { type Options, VARIANTS } from './options.js';

/** Redis, Valkey and ringshard's variants. */
export const COLUMNS: readonly Column[] = [
  ...REDIS_COLUMNS,
  ...Object.entries(VARIANTS).map(([name, { title }]) => ({ name, title, role: 'ours' }) as const),
];

export interface Context {
  readonly options: Options;
  readonly metrics: Metrics;
  /** Redis and Valkey come first, if they are measured. */
  readonly servers: readonly string[];
  readonly hasRedisBenchmark: boolean;
  readonly generator: Generator;
  /** A second generator, for sections with two kinds of clients. */
  readonly background: Generator;
}

/** Whether `--only` selects a section or case. */
export function isWanted({ options }: Pick<Context, 'options'>, name: string): boolean {
  return matchesFilter(options.only, name);
}

/** `limit` is `maxmemory`. It applies to Redis and Valkey only with `evict`. */
export function commandOf(server: string, limit: string, evict = false): ServerCommand {
  const policy = ['--maxmemory-policy', 'allkeys-lru'];
  const peer = REDIS_PEERS.find(({ name }) => name === server);
  if (peer !== undefined) return redisCommand(peer, evict ? ['--maxmemory', limit, ...policy] : []);
  const { options } = VARIANTS[server as keyof typeof VARIANTS];
  // The values repeat one byte, so a cache that compressed them would hardly evict.
  const evicting = evict ? [...policy, '--maxmemory-compression', 'no'] : [];
  return ringshardCommand(server, [...options, '--maxmemory', limit, ...evicting]);
}
