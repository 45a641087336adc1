/** bench:cluster --leaderless: the leaderless database against the Raft database of the same cluster. */

import { Cluster } from '../../../test/support/cluster/cluster.js';
import { LEADERLESS, servesLeaderless } from '../../../test/support/cluster/leaderless.js';
import { countText } from '../../support/format.js';
import { lengthText } from '../../support/load.js';
import { Metrics } from '../../support/metrics.js';
import { UsageError } from '../../support/options.js';
import { publish } from '../../support/report.js';
import { printProgress } from '../../support/run.js';
import { COMMAND_LINE, type Options } from '../options.js';
import { measureMemory } from './memory.js';
import { measureOutages } from './outage.js';
import { measureContention, measureLocks } from './throughput.js';

/** The memory needs empty databases, and the outages leave a node dead. */
const PARTS = { memory: measureMemory, locks: measureLocks, contention: measureContention, outage: measureOutages };
const SETTINGS = { shards: 1, 'log-segment-size': '64mb', 'leaderless-database': LEADERLESS };

export async function measureLeaderless(options: Options): Promise<void> {
  const metrics = new Metrics();
  const parts = Object.entries(PARTS).filter(([name]) => options.only.some((part) => part === name));
  if (parts.length === 0) throw new UsageError(`--only: choose from ${Object.keys(PARTS).join(', ')}`);
  // Each part gets a new cluster, free of the others' keys and tombstones. A smoke run saves that time.
  for (const together of options.smoke ? [parts] : parts.map((part) => [part])) {
    const cluster = await Cluster.start(3, SETTINGS, false);
    try {
      await servesLeaderless(cluster.nodes);
      for (const [name, measure] of together) {
        printProgress(`${name} `);
        await metrics.attempt(name, () => measure(cluster, options, metrics));
        printProgress('\n');
      }
    } finally {
      await cluster.end();
    }
  }
  publish(
    {
      name: `${COMMAND_LINE.name} --leaderless`,
      about: 'The leaderless database against the Raft database of the same three nodes.',
    },
    {
      setup: `${countText(options.rounds, 'round')} of ${lengthText(options)}, ${countText(options.kills, 'kill')}; closed loop, clients spread over three nodes; every write synced by a majority; loopback; all nodes, disks and load on this machine`,
      metrics,
      columns: [
        { name: 'raft', title: 'Raft database', role: 'peer' },
        { name: 'paxos', title: 'leaderless database', role: 'ours' },
      ],
      notes: outageNotes(metrics),
    },
    options,
  );
}

function outageNotes(metrics: Metrics): string[] {
  const outages = metrics.all().filter(({ id }) => id.startsWith('outage/'));
  const longest = (name: string) =>
    Math.max(...outages.flatMap(({ samples }) => samples[name] ?? []).map((ms) => ms ?? 0)).toFixed(0);
  if (outages.length === 0) return [];
  return [
    `The longest outage of all: ${longest('paxos')} ms in the leaderless database, ${longest('raft')} ms with Raft.`,
  ];
}
