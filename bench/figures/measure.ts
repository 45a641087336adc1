/** Measures the rows of rows.ts on Redis, Valkey and ringshard, and on another build of it if one is given. */
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RedisPeer } from '../../test/support/installed.js';
import { serverOf } from '../cluster/roles.js';
import { startCluster } from '../cluster/run.js';
import { type Data, runWorkloads } from '../scripts/throughput.js';
import { VALUE, type Workload } from '../scripts/workloads.js';
import { countText } from '../support/format.js';
import type { Metrics } from '../support/metrics.js';
import { residentBytes } from '../support/process-stats.js';
import { keyOf } from '../support/requests.js';
import { printProgress } from '../support/run.js';
import {
  MAIN,
  type RunningServer,
  redisCommand,
  type ServerCommand,
  withLog,
  withServer,
  withServers,
} from '../support/servers.js';
import { BASELINE, buildCommands, OURS } from '../types/context.js';
import { batchesOf, drive } from '../types/drive.js';
import { floorCommand } from '../types/floor.js';
import type { Options } from './options.js';
import { CLUSTER_ROWS, MEMORY_MODES, MEMORY_STEPS, memoryIdOf, PLAIN_RUNS, REQUEST_ROWS, workloadsOf } from './rows.js';

/** The servers are filled with this many keys at a time, which bounds the memory of the encoded requests. */
const FILL_KEYS = 250_000;
/** Time for allocators and garbage collectors to settle. */
const SETTLE_MS = 1500;

interface Run {
  readonly options: Options;
  readonly metrics: Metrics;
}

export async function measureAll(run: Run, peers: readonly RedisPeer[]): Promise<void> {
  const baseline = run.options.baseline && resolve(run.options.baseline, 'dist/main.js');
  const commands = [...peers.map((peer) => redisCommand(peer)), ...buildCommands({ baseline }, 1)];

  printProgress('no log ');
  await withServers(commands, async (servers) => {
    for (const { rows, data } of PLAIN_RUNS) {
      const workloads = workloadsOf('plain', rows);
      await withServer(floorOf(workloads, data), (floor) => runWorkloads(run, [...servers, floor], workloads, data));
    }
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

function floorOf(workloads: readonly Workload[], { keys }: Data): ServerCommand {
  const canned = workloads.flatMap(({ hasFloor, commands, reply }) =>
    hasFloor && typeof reply === 'string'
      ? [{ request: () => commands(() => `key:${keys - 1}`).flat(), canned: reply }]
      : [],
  );
  return floorCommand(canned);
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

/** One round, because memory hardly differs between rounds. */
async function measureMemory({ options, metrics }: Run, commands: readonly ServerCommand[]): Promise<void> {
  for (const mode of MEMORY_MODES) {
    await withServers(mode === 'log' ? commands.map(withLog) : commands, async (servers) => {
      let stored = 0;
      for (const step of MEMORY_STEPS) {
        const keys = step * options.keys;
        await fill(servers, stored, keys);
        stored = keys;
        await sleep(options.smoke ? 0 : SETTLE_MS);
        const label = `${mode}, ${countText(keys, 'key')}`;
        const metric = { id: memoryIdOf(mode, step), group: 'Resident memory', label, unit: 'bytes' } as const;
        for (const { name, pid } of servers) metrics.add(metric, name, 0, residentBytes(pid));
        printProgress('.');
      }
    });
  }
}

/** Stores the keys with the numbers from `first` to before `end`. */
async function fill(servers: readonly RunningServer[], first: number, end: number): Promise<void> {
  const keys = { prefix: 'key:', count: end };
  for (let from = first; from < end; from += FILL_KEYS) {
    const sets = [...batchesOf(Math.min(FILL_KEYS, end - from), 100, (i) => ['SET', keyOf(keys, from + i), VALUE])];
    await Promise.all(servers.map((server) => drive(server, sets, '+OK\r\n', 1)));
  }
}
