/** `npm run bench -- cache --curve`: the misses of the real cache against the resident memory of each server. */
import { CURVE_SHARES, WITH_TEXT } from '../../figures/rows.js';
import { COLUMNS, OURS } from '../../support/contestants.js';
import { countText } from '../../support/format.js';
import { Metrics } from '../../support/metrics.js';
import { findPeers, REDIS_AND_VALKEY } from '../../support/peers.js';
import { residentBytes } from '../../support/process-stats.js';
import type { Report } from '../../support/report.js';
import { printProgress } from '../../support/run.js';
import { type RunningServer, withServers } from '../../support/servers.js';
import type { Options } from '../options.js';
import { commandsOf, keysOf, lookUp, MEMCACHED, setLimit } from './caches.js';
import { PACKAGES, writePackageTexts } from './package-texts.js';

/** Lookups for each key between a change of the limit and the lookups that count. */
const WARMUP = 2;

/** The limit only rises, since allocators keep what they once had. Without TTLs, no server gains from being faster. */
async function measureServer(server: RunningServer, column: string, options: Options, metrics: Metrics): Promise<void> {
  const run = (seed: number, perKey: number) =>
    lookUp(server, options, seed, ['--ttl', 'none', '-c', '2', '-P', '16', '-n', `${perKey * keysOf(options)}`]);
  for (const [step, share] of CURVE_SHARES.entries()) {
    if (options.smoke && share !== 1) continue;
    const limit = Math.ceil(share * options.resident);
    await setLimit(server, limit);
    await run(2 * step, WARMUP);
    const { hits, succeeded } = (await run(2 * step + 1, 1)).totals;
    const label = `a limit of ${limit} MiB`;
    const misses = { id: `misses/${step}`, group: 'Misses', label, unit: 'percent', better: 'less' } as const;
    const resident = { id: `resident/${step}`, group: 'Resident memory', label, unit: 'bytes' } as const;
    metrics.add(misses, column, 0, 100 - (100 * hits) / succeeded);
    metrics.add(resident, column, 0, residentBytes(server.pid));
    printProgress('.');
  }
}

export async function measureCurve({ values = PACKAGES, ...rest }: Options): Promise<Report> {
  const random = { ...rest, values: undefined };
  const text = { ...rest, values: values === PACKAGES ? writePackageTexts() : values };
  const peers = findPeers([...REDIS_AND_VALKEY, MEMCACHED]);
  const metrics = new Metrics();
  for (const command of commandsOf(random, peers)) {
    const measure = (column: string, options: Options): Promise<void> =>
      withServers([command], ([server]) => measureServer(server as RunningServer, column, options, metrics));
    await measure(command.name, random);
    // The peers do not compress, so the bytes of a value make no difference to them.
    if (command.name === OURS) await measure(WITH_TEXT, text);
  }
  return {
    setup: `${countText(keysOf(random), 'key')} without TTLs, with random values and values from ${values}; at each limit, as many lookups after ${WARMUP} times as many to warm up`,
    peers,
    metrics,
    columns: [
      { name: MEMCACHED, title: MEMCACHED, role: 'peer' },
      ...COLUMNS,
      { name: WITH_TEXT, title: 'ringshard with text', role: 'aside' },
    ],
  };
}
