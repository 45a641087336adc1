/** `npm run bench -- peers`: compares ringshard with Redis, Valkey, memcached and etcd in one run. See `--help`. */
import { writeFileSync } from 'node:fs';
import { countText } from '../support/format.js';
import { lengthText } from '../support/load.js';
import { Metrics } from '../support/metrics.js';
import { UsageError } from '../support/options.js';
import { publish } from '../support/report.js';
import { runBenchmark } from '../support/run.js';
import { peerCharts } from './charts.js';
import { columnOf, ETCD, findContestants, MEMCACHED } from './contestants.js';
import { type Context, Curves } from './context.js';
import { ETCD_NOTE, measureEtcd } from './etcd.js';
import { measureMemory } from './memory.js';
import { CONNECTIONS, measureMixes } from './mix.js';
import { measureOpenLoop } from './open-loop.js';
import { COMMAND_LINE } from './options.js';
import { peersPage } from './page.js';
import { measureSlowCommand } from './slow-command.js';

const SECTIONS = [measureMixes, measureOpenLoop, measureSlowCommand, measureMemory, measureEtcd];

function notesOf({ contestants }: Context): string[] {
  const has = (name: string) => contestants.some((one) => one.name === name);
  return [
    'Servers use their default settings: Redis and Valkey have one thread (snapshots are off), and memcached has four.',
    ...(has(MEMCACHED)
      ? [
          'memcached has no KEYS, so it is not in the slow-command test. It makes one system call per pipelined get reply.',
        ]
      : []),
    ...(has(ETCD) ? [ETCD_NOTE] : []),
  ];
}

await runBenchmark(COMMAND_LINE, async (options) => {
  const { rounds, keys, threads, html } = options;
  const { contestants, peers } = findContestants(options.servers);
  if (contestants.length === 0) throw new Error('there is no server to measure');
  const metrics = new Metrics();
  const context: Context = { options, metrics, contestants, curves: new Curves() };
  for (const section of SECTIONS) await metrics.attempt(section.name, () => section(context));
  if (metrics.isEmpty) throw new UsageError(`--only: there is no ${options.only.join(', ')}`);
  const published = publish(
    COMMAND_LINE,
    {
      setup: `${countText(rounds, 'round')} of ${lengthText(options)}; ${countText(keys, 'key')} of 16 B, uniform; ${CONNECTIONS} connections, ${countText(threads, 'thread')} of ringshard load; loopback`,
      peers,
      metrics,
      columns: contestants.map(columnOf),
      notes: notesOf(context),
    },
    options,
  );
  if (html !== undefined) writeFileSync(html, peersPage(published, peerCharts(context)));
});
