/** `npm run bench -- cluster`: replicated and synced writes, leader reads and failover. See `--help`. */

import { REDIS_COLUMNS } from '../support/comparison.js';
import { countText } from '../support/format.js';
import { lengthText } from '../support/load.js';
import { Metrics } from '../support/metrics.js';
import { findPeers, REDIS_AND_VALKEY } from '../support/peers.js';
import { publish } from '../support/report.js';
import { printProgress, runBenchmark } from '../support/run.js';
import { measureFailOvers } from './fail-over.js';
import { measureLeaderless } from './leaderless/index.js';
import { COMMAND_LINE } from './options.js';
import { measurePartitioned } from './partitioned/index.js';
import { measureReplicated } from './replicated/index.js';
import { buildsOf } from './run.js';
import { measureClusters, measureSingle } from './sections.js';
import { measureStorage } from './storage/index.js';

const ETCD_NOTE =
  'etcd is driven over gRPC by a Node.js client, which uses more CPU than a Go client would. etcd has no pipelining, so each request is one put.';

const failOverNote = (gaps: readonly number[]): string =>
  `The leader was killed ${countText(gaps.length, 'time')}; the longest time without writes was ${Math.max(...gaps).toFixed(0)} ms.`;

await runBenchmark(COMMAND_LINE, async (options) => {
  if (options.partitioned) return measurePartitioned(options);
  if (options.replicated) return measureReplicated(options);
  if (options.leaderless) return measureLeaderless(options);
  if (options.storage) return measureStorage(options);
  const { rounds } = options;
  const peers = findPeers([...(options.etcd ? ['etcd' as const] : []), ...(options.redis ? REDIS_AND_VALKEY : [])]);
  const hasEtcd = peers.versions.etcd !== undefined;
  const metrics = new Metrics();
  const attempt = async (name: string, measure: () => Promise<void>) => {
    if (!options.sections.includes(name)) return;
    printProgress(`${name} `);
    await metrics.attempt(name, measure);
    printProgress('\n');
  };
  await attempt('clusters', () => measureClusters(options, hasEtcd, metrics));
  await attempt('single', () => measureSingle(options, peers.redisPeers, metrics));
  await attempt('fail-over', async () => {
    const text = { id: 'fail-over', group: 'Failover after the leader is killed', unit: 'ms' } as const;
    for (const { name, main } of buildsOf(options)) {
      for (const [round, ms] of (await measureFailOvers(options.failOvers, main)).entries()) {
        metrics.add({ ...text, label: 'until the next write is acknowledged' }, name, round, ms);
      }
    }
  });
  const failOver = metrics.get('fail-over')?.samples.nodes ?? [];
  publish(
    COMMAND_LINE,
    {
      setup: `${countText(rounds, 'round')} of ${lengthText(options)}; values of 64 B, 10,000 keys, 50 connections; loopback; all nodes, disks and load on this machine`,
      peers,
      metrics,
      columns: [
        { name: 'etcd', title: 'etcd, three nodes', role: 'peer' },
        ...REDIS_COLUMNS,
        { name: 'alone', title: 'not replicated', role: 'peer' },
        { name: 'baseline', title: 'baseline, three nodes', role: 'peer' },
        { name: 'nodes', title: 'three nodes', role: 'ours' },
        { name: 'follower', title: 'at a follower', role: 'aside' },
        { name: 'single', title: 'one node', role: 'ours' },
      ],
      notes: [
        ...(hasEtcd ? [ETCD_NOTE] : []),
        ...(failOver.length === 0 ? [] : [failOverNote(failOver.map((ms) => ms ?? 0))]),
      ],
    },
    options,
  );
});
