/** `npm run bench -- cluster --replicated`: three nodes against a Redis primary with two replicas. */
import type { RedisPeer } from '../../../test/support/installed.js';
import { sleep } from '../../../test/support/wait.js';
import { IDLE_ROWS, REPLICATED_RUNS, workloadsOf } from '../../figures/rows.js';
import { COLUMNS, OURS } from '../../support/contestants.js';
import { countText } from '../../support/format.js';
import { Metrics } from '../../support/metrics.js';
import { matchesFilter } from '../../support/options.js';
import { findPeers } from '../../support/peers.js';
import { publish } from '../../support/report.js';
import { printProgress } from '../../support/run.js';
import { prepare, runFor, runPrepared } from '../../support/throughput.js';
import type { Workload } from '../../support/workloads.js';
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
const IDLE = { group: 'CPU of an idle node', unit: 'percent', better: 'less' } as const;
/** V8 collects the garbage of a start for some seconds, so nodes count as idle after this many times `--seconds`. */
const SETTLE_TIMES = 4;

export async function measureReplicated(options: Options): Promise<void> {
  const peers = findPeers(options.redis ? ['redis-server'] : []);
  const metrics = new Metrics();
  for (const run of REPLICATED_RUNS)
    await metrics.attempt(`at the ${run.role}`, () => measureRun(run, peers.redisPeers, options, metrics));
  if (matchesFilter(options.cases, 'far-reads'))
    await metrics.attempt('far-reads', () => measureFarReads(options, metrics));
  const idleRows = IDLE_ROWS.filter(({ id }) => matchesFilter(options.cases, id));
  if (idleRows.length !== 0) await metrics.attempt('idle', () => measureIdle(idleRows, [], options, metrics));
  const setup = `${countText(options.rounds, 'round')} of up to ${countText(options.requests, 'request')} or ${options.seconds} s after a warm-up; all nodes, disks and load on one machine`;
  const places = [
    { name: 'leader', title: 'leader', role: 'peer' },
    { name: 'follower', title: 'follower', role: 'ours' },
  ] as const;
  publish(PURPOSE, { setup, peers, metrics, columns: [...COLUMNS, ...places] }, options);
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

/** Starts a cluster for each row that has none yet, and then measures all at once. */
async function measureIdle(
  rows: readonly (typeof IDLE_ROWS)[number][],
  fleets: readonly Fleet[],
  options: Options,
  metrics: Metrics,
): Promise<void> {
  const next = rows[fleets.length];
  if (next !== undefined) {
    return Fleet.with(next.nodes, ['--replicas', '3', '--appendfsync', 'everysec'], async (fleet) => {
      await fleet.spread();
      await measureIdle(rows, [...fleets, fleet], options, metrics);
    });
  }
  await sleep(options.smoke ? 0 : 1000 * SETTLE_TIMES * options.seconds);
  for (let round = 0; round < options.rounds; round++) {
    const percents = await Promise.all(fleets.map(({ pids }) => idlePercent(pids, options.seconds)));
    for (const [i, { id, title }] of rows.entries())
      metrics.add({ ...IDLE, id, label: title }, OURS, round, percents[i]);
  }
}
