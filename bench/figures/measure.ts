/** Measures the rows of rows.ts on Redis, Valkey and ringshard, and on another build of it if one is given. */
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RedisPeer } from '../../test/support/installed.js';
import { serverOf } from '../cluster/roles.js';
import { startCluster } from '../cluster/run.js';
import { runWorkloads } from '../scripts/throughput.js';
import { VALUE } from '../scripts/workloads.js';
import type { Metrics } from '../support/metrics.js';
import { residentBytes } from '../support/process-stats.js';
import { keyOf } from '../support/requests.js';
import { rotated } from '../support/rounds.js';
import { printProgress } from '../support/run.js';
import {
  MAIN,
  type RunningServer,
  redisCommand,
  type ServerCommand,
  withLog,
  withServers,
} from '../support/servers.js';
import { BASELINE, buildCommands, OURS } from '../types/context.js';
import { batchesOf, drive } from '../types/drive.js';
import type { Options } from './options.js';
import { CLUSTER_ROWS, caseOf, LARGE_DATA, LARGE_ROWS, MEMORY_IDS, type Mode, REQUEST_ROWS, type Row } from './rows.js';

/** Memory hardly differs between rounds, and each needs fresh servers. */
const MEMORY_ROUNDS_MOST = 3;
/** Time for allocators and garbage collectors to settle. */
const SETTLE_MS = 1500;

interface Run {
  readonly options: Options;
  readonly metrics: Metrics;
}

const workloadsOf = (mode: Mode, rows: readonly Row[]) =>
  rows.map((row) => ({ ...row.workload, name: caseOf(mode, row) }));

export async function measureAll(run: Run, peers: readonly RedisPeer[]): Promise<void> {
  const baseline = run.options.baseline && resolve(run.options.baseline, 'dist/main.js');
  const commands = [...peers.map((peer) => redisCommand(peer)), ...buildCommands({ baseline }, 1)];

  printProgress('no log ');
  await withServers(commands, async (servers) => {
    await runWorkloads(run, servers, workloadsOf('plain', REQUEST_ROWS));
    await runWorkloads(run, servers, workloadsOf('plain', LARGE_ROWS), LARGE_DATA);
  });
  printProgress('\nwith a log ');
  await withServers(commands.map(withLog), (servers) => runWorkloads(run, servers, workloadsOf('log', REQUEST_ROWS)));
  // Starting the nodes would double the cost of a smoke run, and that of bench:cluster drives them in the same way.
  if (!run.options.smoke) {
    printProgress('\nthree nodes ');
    await measureCluster(run, peers, { [OURS]: MAIN, ...(baseline && { [BASELINE]: baseline }) });
  }
  printProgress('\nmemory ');
  await measureMemory(run, commands);
  printProgress('\n');
}

/** `builds` has the entry point for each column. */
async function measureCluster(run: Run, peers: readonly RedisPeer[], builds: Record<string, string>): Promise<void> {
  const syncing = peers.map((peer) => redisCommand(peer, ['--appendonly', 'yes', '--appendfsync', 'always']));
  const leaders: RunningServer[] = [];
  try {
    for (const [name, main] of Object.entries(builds)) {
      leaders.push(await serverOf(name, await startCluster(main), 'leader'));
    }
    await withServers(syncing, (servers) =>
      runWorkloads(run, [...servers, ...leaders], workloadsOf('cluster', CLUSTER_ROWS)),
    );
  } finally {
    await Promise.all(leaders.map((leader) => leader.stop()));
  }
}

async function measureMemory({ options, metrics }: Run, commands: readonly ServerCommand[]): Promise<void> {
  const keys = { prefix: 'key:', count: options.keys };
  for (let round = 0; round < Math.min(options.rounds, MEMORY_ROUNDS_MOST); round++) {
    await withServers(rotated(commands, round), async (servers) => {
      const record = async (state: keyof typeof MEMORY_IDS) => {
        await sleep(options.smoke ? 0 : SETTLE_MS);
        const metric = { id: MEMORY_IDS[state], group: 'Resident memory', label: state, unit: 'bytes' } as const;
        for (const { name, pid } of servers) metrics.add(metric, name, round, residentBytes(pid));
      };
      await record('empty');
      const sets = [...batchesOf(keys.count, 100, (i) => ['SET', keyOf(keys, i), VALUE])];
      for (const server of servers) await drive(server, sets, '+OK\r\n', 1);
      await record('filled');
    });
    printProgress('.');
  }
}
