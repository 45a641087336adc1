/** `npm run bench -- cluster --partitioned`. Every node is a process on this machine. */

import { leastSquares } from '../../../dist/cli/load/model/linear.js';
import { REDIS_COLUMNS } from '../../support/comparison.js';
import { countText, formatNumber } from '../../support/format.js';
import { lengthText } from '../../support/load.js';
import { Metrics } from '../../support/metrics.js';
import { UsageError } from '../../support/options.js';
import { findPeers, REDIS_AND_VALKEY } from '../../support/peers.js';
import { publish } from '../../support/report.js';
import { printProgress } from '../../support/run.js';
import { spreadOf } from '../../support/statistics.js';
import { COMMAND_LINE, type Options } from '../options.js';
import { measureCapacity, measureGrowth } from './capacity.js';
import { measureIsolation } from './isolation.js';
import { measureMove, measureReshard } from './move.js';
import { measureDivision, measureForwarding, measureGuests, measureScaling, SIZES } from './requests.js';

export async function measurePartitioned(options: Options): Promise<void> {
  const peers = findPeers(options.redis ? REDIS_AND_VALKEY : []);
  const metrics = new Metrics();
  const parts = [
    ['capacity', measureCapacity],
    ['scaling', measureScaling],
    ['division', measureDivision],
    ['forwarding', measureForwarding],
    ['guests', measureGuests],
    ['move', measureMove],
    ...peers.redisPeers.map((peer) => ['move', () => measureReshard(peer, options, metrics)] as const),
    ['growth', measureGrowth],
    ['isolation', () => measureIsolation(peers.redisPeers, options, metrics)],
  ] as const;
  const chosen = parts.filter(([name]) => options.only.includes(name));
  if (chosen.length === 0) throw new UsageError(`--only: choose from ${parts.map(([name]) => name).join(', ')}`);
  for (const [name, measure] of chosen) {
    printProgress(`${name}\n`);
    await metrics.attempt(name, () => measure(options, metrics));
  }
  const rounds = countText(options.rounds, 'round');
  publish(
    {
      ...COMMAND_LINE,
      name: 'bench:cluster --partitioned',
      about: 'A partitioned cluster with one replica of each key, unless a row says otherwise.',
    },
    {
      setup: `one shard a node, ${String(options.only) === 'isolation' ? `no disks; ${rounds}` : `every write synced; CPU rows: ${rounds} of ${lengthText(options)}`}; loopback; all nodes, disks and load on this machine`,
      peers,
      metrics,
      columns: [
        { name: 'single', title: 'one node with a log', role: 'peer' },
        { name: 'unrelated', title: 'unrelated servers', role: 'peer' },
        { name: 'residents', title: 'one group of three', role: 'peer' },
        ...REDIS_COLUMNS.map((column) => ({ ...column, title: `${column.title} Cluster` })),
        { name: 'one-redis', title: 'one Redis', role: 'peer' },
        { name: 'baseline', title: 'baseline', role: 'peer' },
        { name: 'groups', title: 'partitioned', role: 'ours' },
      ],
      notes: [
        ...lineThrough(metrics, (size) => `get-${size}-p16`, 'CPU per GET at pipeline 16', 'us'),
        ...lineThrough(metrics, (size) => `idle-${size}`, 'CPU of an idle node', '%'),
      ],
    },
    options,
  );
}

/** The least-squares line of a metric over the number of nodes, as a note. None if a size was not measured. */
function lineThrough(metrics: Metrics, idOf: (size: number) => string, what: string, unit: string): string[] {
  const values = SIZES.map((size) => spreadOf(metrics.get(idOf(size))?.samples.groups ?? [])?.median ?? Number.NaN);
  const [base, slope] = leastSquares([SIZES.map(() => 1), SIZES], values) ?? [];
  if (base === undefined || slope === undefined || Number.isNaN(slope)) return [];
  return [`Fitted: ${what} with N nodes is ${formatNumber(base)} + ${formatNumber(slope)} N ${unit}.`];
}
