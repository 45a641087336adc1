/** The hit ratio of a cache that is too small for all keys. */
import type { Unit } from '../support/format.js';
import { printProgress } from '../support/run.js';
import type { RunningServer } from '../support/servers.js';
import { withServer } from '../support/servers.js';
import { type Context, commandOf, isWanted } from './context.js';
import { KEY_PREFIX } from './fill.js';

const SECTION = 'eviction/hit-rate';
const SKEW = 0.99;
/** All servers get the same limit, since Redis's LRU approximation improves with more memory. */
const LIMIT = '32mb';
const SMOKE_LIMIT = '16mb';

export async function measureHitRate(context: Context): Promise<void> {
  if (!isWanted(context, SECTION)) return;
  const limit = context.options.smoke ? SMOKE_LIMIT : LIMIT;
  for (const server of context.servers) {
    // The dispatch mode does not affect the hit ratio.
    if (server === 'ring-1') continue;
    printProgress(`hit rate: ${server}\n`);
    await context.metrics.attempt(`${SECTION}, ${server}`, () =>
      withServer(commandOf(server, limit, true), (running) => measureOne(context, running)),
    );
  }
}

async function measureOne(context: Context, { port, pid, name }: RunningServer): Promise<void> {
  const { smoke, keys: count } = context.options;
  const gets = smoke ? 16_000 : count;
  const outcome = await context.generator.run({
    kind: 'read-through',
    port,
    pid,
    keys: { prefix: KEY_PREFIX, count: smoke ? 40_000 : count },
    valueBytes: smoke ? 1024 : 64,
    connections: 10,
    pipeline: 16,
    skew: SKEW,
    requests: gets,
    warmupRequests: gets,
  });
  const group = `A cache of ${smoke ? SMOKE_LIMIT : LIMIT} (allkeys-lru): GETs of skewed keys (Zipf ${SKEW}), with a SET after each miss`;
  const add = (quantity: string, label: string, unit: Unit, value: number | undefined) =>
    context.metrics.add({ id: `${SECTION}/${quantity}`, group, label, unit, better: 'more' }, name, 0, value);
  add('hits', 'hit ratio', 'percent', ((outcome.hits ?? 0) * 100) / outcome.requests);
  add('per-second', 'GETs', 'per second', outcome.requests / outcome.seconds);
}
