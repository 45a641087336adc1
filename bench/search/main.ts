/** `npm run bench -- search`: FT.SEARCH, compared with the vector sets of Redis. See `--help`. */
import { countText } from '../support/format.js';
import { Metrics } from '../support/metrics.js';
import { matchesFilter } from '../support/options.js';
import { findPeers } from '../support/peers.js';
import { publish } from '../support/report.js';
import { runBenchmark } from '../support/run.js';
import { redisCommand } from '../support/servers.js';
import { judge, type Limits, shareOf, type Target, targetTable, timesFaster } from '../support/targets.js';
import { GRAPH_EFFORTS, measureGraph, measureScans } from './nearest.js';
import { COMMAND_LINE } from './options.js';
import { measureSelections, SELECTIONS } from './selective.js';

const percent = (atLeast: number, aim: number): Limits => ({ of: 'value', better: 'higher', atLeast, aim });
const target = (text: string, figure: string, limits: Limits): Target => ({
  text,
  figure,
  server: 'ringshard',
  ...limits,
});

const TARGETS: readonly Target[] = [
  target('KNN, FLAT: time', 'knn/flat/clustered/time', shareOf(0.5, 0.25)),
  target('KNN, FLAT: recall in %', 'knn/flat/clustered/recall', percent(99.9, 100)),
  target('KNN, HNSW, clustered: time', 'knn/hnsw/clustered/time', shareOf(0.12, 0.05)),
  target('KNN, HNSW, clustered: recall in %', 'knn/hnsw/clustered/recall', percent(98, 99)),
  target('KNN, HNSW, unequal variances: recall in %', 'knn/hnsw/unequal/recall', percent(98, 99.5)),
  target('KNN, HNSW, sparse: recall in %', 'knn/hnsw/sparse/recall', percent(93, 97)),
  target('loading, FLAT', 'load/flat/rate', timesFaster(10, 30)),
  target('loading, HNSW', 'load/hnsw/rate', timesFaster(10, 30)),
  ...Object.entries(SELECTIONS).map(([id, { label }]) => ({
    ...target(`${label}: time against a tenth of the documents`, `${id}/time`, shareOf(1.5, 1.1)),
    peer: 'tenth',
  })),
];

await runBenchmark(COMMAND_LINE, async (options) => {
  const { only, documents, dimensions, rounds, queries, vadds } = options;
  const peers = findPeers(['redis-server']);
  const hasVectorSets = Number.parseInt(peers.versions['redis-server'] ?? '', 10) >= 8;
  const metrics = new Metrics();
  const context = { options, metrics, redis: hasVectorSets ? peers.redisPeers.map((peer) => redisCommand(peer)) : [] };
  await metrics.attempt('knn, load, wait', () => measureScans(context));
  if (matchesFilter(only, 'tag')) await metrics.attempt('tag', () => measureSelections(context));
  if (matchesFilter(only, 'graph')) await metrics.attempt('graph', () => measureGraph(context));
  const verdicts = judge(metrics, TARGETS).filter(({ measured }) => measured !== undefined);
  publish(
    COMMAND_LINE,
    {
      setup: `${countText(documents, 'synthetic vector')} of ${dimensions} dimensions, cosine; ${countText(rounds, 'round')} of ${queries} searches, one at a time`,
      peers,
      metrics,
      columns: [
        { name: 'redis', title: 'Redis', role: 'peer' },
        ...GRAPH_EFFORTS.map((ef) => ({ name: `ef-${ef}`, title: `Redis, EF ${ef}`, role: 'peer' as const })),
        { name: 'tenth', title: 'a tenth of the documents', role: 'peer' },
        { name: 'ringshard', title: 'ringshard', role: 'ours' },
      ],
      tables: verdicts.length === 0 ? [] : [targetTable(verdicts)],
      notes: hasVectorSets
        ? [
            `VADD's rate is that of its defaults on the first ${countText(Math.min(vadds, documents), 'vector')}, which favours Redis.`,
            'For TRUTH, Redis is loaded once: with the first shape, float32 numbers and the cheapest graph.',
          ]
        : ['Vector sets need Redis 8, so nothing is compared with them.'],
    },
    options,
  );
});
