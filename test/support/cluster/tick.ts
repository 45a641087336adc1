/** The `cluster-tick` of the tests' clusters. Elections, leases and the limits on silence are all counted in ticks. */
import { IS_TEST } from '../platform.js';

/** An idle leader steps down after a stall of 6 ticks, so this outlasts one of a second. */
export const TICK_MS = 200;
/** Without elections, the shortest limit is 16 ticks. A diskless cluster forms in rounds of ticks, so less is faster. */
const ONE_COPY_TICK_MS = 100;

/** The product's tick, for tests that wait for many failures to be noticed. Their leader may change at any time. */
export const QUICK_FAILOVER = { 'cluster-tick': 50 } as const;

/** Adds the tick under `name` if the options are those of a test's cluster, and have none. */
export function withTick<O extends object>(name: 'cluster-tick' | 'clusterTick', options: O): O {
  const { peers, replicas, join, 'cluster-storage': storage } = options as Record<string, unknown>;
  if (!IS_TEST || !(peers || replicas || join)) return options;
  return { [name]: storage === 'memory' && replicas === 1 ? ONE_COPY_TICK_MS : TICK_MS, ...options };
}
