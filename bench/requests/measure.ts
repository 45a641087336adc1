/** Measures the rows on Redis, Valkey and ringshard, and on another build of it if one is given. */

import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RedisPeer } from '../../test/support/installed.js';
import { serverOf, startCluster } from '../cluster/run.js';
import {
  CLUSTER_ROWS,
  FULL_DATA,
  FULL_MEBIBYTES,
  FULL_ROWS,
  MEMORY_STEPS,
  type Mode,
  memoryIdOf,
  ONE_NODE_MODES,
  PLAIN_RUNS,
  REQUEST_ROWS,
  type Row,
  workloadsOf,
} from '../figures/rows.js';
import { BASELINE, buildCommands, infoNumber, OURS } from '../support/contestants.js';
import { batchesOf, drive } from '../support/drive.js';
import { floorCommand } from '../support/floor.js';
import { countText } from '../support/format.js';
import { matchesFilter } from '../support/options.js';
import { anonymousBytes, residentBytes } from '../support/process-stats.js';
import { keyOf } from '../support/requests.js';
import { withClient } from '../support/resp-client.js';
import { rotated } from '../support/rounds.js';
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
import { type Data, runPrepared, runWorkloads } from '../support/throughput.js';
import { VALUE, type Workload } from '../support/workloads.js';
import { LUA_WORKLOADS } from './lua.js';
import type { Run } from './options.js';
import { measurePages } from './pages.js';

/** The servers are filled with this many keys at a time, which bounds the memory of the encoded requests. */
const FILL_KEYS = 250_000;
/** A cache is filled with this many times its limit. */
const OVERFILL = 1.3;
/** Time for allocators and garbage collectors to settle. */
const SETTLE_MS = 1500;

export async function measureAll(run: Run, peers: readonly RedisPeer[]): Promise<void> {
  const baseline = run.options.baseline && resolve(run.options.baseline, 'dist/main.js');
  const commands = [...peers.map((peer) => redisCommand(peer)), ...buildCommands({ baseline }, run.options.shards)];

  const plain = PLAIN_RUNS.map(({ rows, data }) => ({ workloads: chosen(run, 'plain', rows), data })).filter(
    ({ workloads }) => workloads.length > 0,
  );
  if (plain.length > 0) {
    await withServers(commands, async (servers) => {
      for (const { workloads, data } of plain) {
        await withServer(floorOf(workloads, data), (floor) => runWorkloads(run, [...servers, floor], workloads, data));
      }
    });
  }
  await measureFull(run, commands, chosen(run, 'plain', FULL_ROWS));
  const logged = chosen(run, 'log', REQUEST_ROWS);
  if (logged.length > 0) await withServers(commands.map(withLog), (servers) => runWorkloads(run, servers, logged));
  await measureFull(run, commands.map(withLog), chosen(run, 'log', FULL_ROWS));
  const builds = { [OURS]: MAIN, ...(baseline && { [BASELINE]: baseline }) };
  // Starting the nodes would double the cost of a smoke run, and that of bench:cluster drives them in the same way.
  if (!run.options.smoke) await measureCluster(run, peers, builds);
  await measurePages(run, commands, run.options.smoke ? {} : builds);
  if (matchesFilter(run.options.rows, 'memory')) await measureMemory(run, commands);
  await measureScripts(run, commands);
  if (matchesFilter(run.options.rows, 'start')) await measureStart(run, commands);
  printProgress('\n');
}

async function measureScripts(run: Run, commands: readonly ServerCommand[]): Promise<void> {
  const workloads = LUA_WORKLOADS.filter(({ name }) => matchesFilter(run.options.rows, name));
  if (workloads.length > 0) await withServers(commands, (servers) => runWorkloads(run, servers, workloads));
  const queues = { 'scripts/BullMQ': commands, 'scripts/everysec-BullMQ': commands.map(withLog) };
  for (const [name, some] of Object.entries(queues)) {
    if (!matchesFilter(run.options.rows, name)) continue;
    // BullMQ is slow to load, and only these rows need it.
    const { runBullmq } = await import('./bullmq.js');
    await withServers(some, (servers) => runBullmq(run, servers, name));
  }
}

async function measureStart({ options, metrics }: Run, commands: readonly ServerCommand[]): Promise<void> {
  for (let round = 0; round < options.rounds; round++) {
    for (const command of rotated(commands, round)) {
      const add = (id: string, label: string, ms: number): void =>
        metrics.add({ id: `start/${id}`, group: 'A new process', label, unit: 'ms' }, command.name, round, ms);
      await withServer(command, ({ port, readyMs }) =>
        withClient(port, async (client) => {
          add('ready', 'until it is ready', readyMs);
          // A server is ready before its threads have started, and they would compete for the cores.
          await sleep(options.smoke ? 0 : SETTLE_MS);
          await client.integer('INCR', 'n');
          const began = performance.now();
          await client.integer('EVAL', "return redis.call('INCR', KEYS[1])", 1, 'n');
          add('eval', 'the first EVAL', performance.now() - began);
        }),
      );
    }
  }
}

function chosen({ options }: Run, mode: Mode, rows: readonly Row[]): Workload[] {
  return workloadsOf(mode, rows).filter(({ name }) => matchesFilter(options.rows, name));
}

async function measureFull(
  run: Run,
  commands: readonly ServerCommand[],
  workloads: readonly Workload[],
): Promise<void> {
  if (workloads.length === 0) return;
  const bytes = (run.options.smoke ? 8 : FULL_MEBIBYTES) * 1024 ** 2;
  const limit = ['--maxmemory', `${bytes}`, '--maxmemory-policy', 'allkeys-lru'];
  const limited = commands.map((command) => ({ ...command, args: [...command.args, ...limit] }));
  await withServers(limited, async (servers) => {
    await fill(servers, 0, Math.ceil((OVERFILL * bytes) / FULL_DATA.value.length), FULL_DATA.value);
    for (const server of servers) {
      if ((await infoNumber(server, 'stats', 'evicted_keys')) === 0) throw new Error(`${server.name} is not full`);
    }
    await runPrepared(run, servers, workloads, FULL_DATA);
  });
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
  const workloads = chosen(run, 'cluster', CLUSTER_ROWS);
  if (workloads.length === 0) return;
  const syncing = peers.map((peer) => redisCommand(peer, ['--appendonly', 'yes', '--appendfsync', 'always']));
  const leaders: RunningServer[] = [];
  try {
    for (const [name, main] of Object.entries(builds)) {
      leaders.push(await serverOf(name, await startCluster(main), 'leader'));
    }
    await withServers(syncing, (servers) => runWorkloads(run, [...servers, ...leaders], workloads));
  } finally {
    await Promise.all(leaders.map((leader) => leader.stop()));
  }
}

/** One round, because memory hardly differs between rounds. */
async function measureMemory({ options, metrics }: Run, commands: readonly ServerCommand[]): Promise<void> {
  for (const mode of ONE_NODE_MODES) {
    await withServers(mode === 'log' ? commands.map(withLog) : commands, async (servers) => {
      let stored = 0;
      for (const step of MEMORY_STEPS) {
        const keys = step * options.keys;
        await fill(servers, stored, keys);
        stored = keys;
        await sleep(options.smoke ? 0 : SETTLE_MS);
        const label = `${mode}, ${countText(keys, 'key')}`;
        const metric = { id: memoryIdOf(mode, step), group: 'Resident memory', label, unit: 'bytes' } as const;
        const anonymous = { ...metric, id: `${metric.id}/anonymous`, group: 'Anonymous memory' };
        for (const { name, pid } of servers) {
          metrics.add(metric, name, 0, residentBytes(pid));
          metrics.add(anonymous, name, 0, anonymousBytes(pid));
        }
        printProgress('.');
      }
    });
  }
}

/** Stores the keys with the numbers from `first` to before `end`. */
async function fill(servers: readonly RunningServer[], first: number, end: number, value = VALUE): Promise<void> {
  const keys = { prefix: 'key:', count: end };
  for (let from = first; from < end; from += FILL_KEYS) {
    const sets = [...batchesOf(Math.min(FILL_KEYS, end - from), 100, (i) => ['SET', keyOf(keys, from + i), value])];
    await Promise.all(servers.map((server) => drive(server, sets, '+OK\r\n', 1)));
  }
}
