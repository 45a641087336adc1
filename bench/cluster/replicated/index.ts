/** `npm run bench:cluster -- --replicated`: three nodes against a Redis primary with two replicas. */
import type { RedisPeer } from '../../../test/support/installed.js';
import { sleep } from '../../../test/support/wait.js';
import { store, writeDocuments } from '../../figures/files.js';
import { toStore } from '../../figures/measured.js';
import { IDLE_ROWS, REPLICATED_RUNS, workloadsOf } from '../../figures/rows.js';
import { prepare, runFor, runPrepared } from '../../scripts/throughput.js';
import type { Workload } from '../../scripts/workloads.js';
import { countText } from '../../support/format.js';
import { commitText } from '../../support/machine.js';
import { Metrics } from '../../support/metrics.js';
import { matchesFilter } from '../../support/options.js';
import { findPeers } from '../../support/peers.js';
import { publish } from '../../support/report.js';
import { printProgress } from '../../support/run.js';
import { COLUMNS, OURS } from '../../types/context.js';
import { COMMAND_LINE, type Options } from '../options.js';
import { Fleet } from '../partitioned/fleet.js';
import { idlePercent } from '../partitioned/requests.js';
import { buildsOf } from '../run.js';
import { replicated, startFloor, startOurs, startRedis, type Trio } from './contestants.js';
import { measureFarReads } from './far-reads.js';

const PURPOSE = {
  name: `${COMMAND_LINE.name} --replicated`,
  about: 'Three nodes against a Redis primary with two replicas, all with everysec. CPU time is that of all three.',
};
/** V8 collects the garbage of a start for some seconds, so nodes count as idle after this many times `--seconds`. */
const SETTLE_TIMES = 4;

export async function measureReplicated(options: Options): Promise<void> {
  const peers = findPeers(options.redis ? ['redis-server'] : []);
  const redis = peers.versions['redis-server'];
  if (options.store && (redis === undefined || options.cases.length !== 0 || options.smoke))
    throw new Error('--store needs a full run with Redis');
  const commit = commitText() ?? 'unknown';
  const metrics = new Metrics();
  for (const run of REPLICATED_RUNS)
    await metrics.attempt(`at the ${run.role}`, () => measureRun(run, peers.redisPeers, options, metrics));
  if (matchesFilter(options.cases, 'far-reads'))
    await metrics.attempt('far-reads', () => measureFarReads(options, metrics));
  for (const row of IDLE_ROWS.filter(({ id }) => matchesFilter(options.cases, id)))
    await metrics.attempt(row.id, () => measureIdle(row, options, metrics));
  const setup = `${countText(options.rounds, 'round')} of up to ${countText(options.requests, 'request')} or ${options.seconds} s after a warm-up; all nodes, disks and load on one machine`;
  const places = [
    { name: 'leader', title: 'leader', role: 'peer' },
    { name: 'follower', title: 'follower', role: 'ours' },
  ] as const;
  publish(PURPOSE, { setup, peers, metrics, columns: [...COLUMNS, ...places] }, options);
  if (!options.store || redis === undefined) return;
  if (metrics.failures.length > 0) throw new Error('nothing is stored, because not everything could be measured');
  store('replicated', { commit, setup, redis, metrics: metrics.all().map(toStore) });
  writeDocuments();
}

/** Each run gets new servers, so that no snapshot or read lease of an earlier one burdens it. */
async function measureRun(
  { role, rows, data }: (typeof REPLICATED_RUNS)[number],
  peers: readonly RedisPeer[],
  options: Options,
  metrics: Metrics,
): Promise<void> {
  const workloads = workloadsOf('replicated', rows).filter(({ name }) => matchesFilter(options.cases, name));
  if (workloads.length === 0) return;
  const trios: Trio[] = [];
  try {
    for (const peer of peers) trios.push(await startRedis(peer));
    for (const { name, main } of buildsOf(options, OURS)) trios.push(await startOurs(name, main));
    for (const trio of trios) {
      await prepare(trio.leader, workloads, data);
      await replicated(trio);
    }
    // A follower gets a read lease only once it serves reads.
    if (role === 'follower')
      await Promise.all(trios.map(({ follower }) => runFor(follower, workloads[0] as Workload, options.warmup)));
    if (workloads.some(({ hasFloor }) => hasFloor)) trios.push(await startFloor());
    const servers = trios.map((trio) => trio[role]);
    await runPrepared({ options, metrics }, servers, workloads, data);
    printProgress('\n');
  } finally {
    await Promise.all(trios.map(({ leader }) => leader.stop()));
  }
}

function measureIdle({ id, title, nodes }: (typeof IDLE_ROWS)[number], options: Options, metrics: Metrics) {
  const metric = { id, group: 'CPU of an idle node', label: title, unit: 'percent', better: 'less' } as const;
  return Fleet.with(nodes, ['--replicas', '3', '--appendfsync', 'everysec'], async (fleet) => {
    await fleet.spread();
    await sleep(options.smoke ? 0 : 1000 * SETTLE_TIMES * options.seconds);
    for (let round = 0; round < options.rounds; round++)
      metrics.add(metric, OURS, round, await idlePercent(fleet.pids, options.seconds));
  });
}
