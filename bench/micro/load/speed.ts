/**
 * Runs the `ringshard load` and redis-benchmark programs alternately against one server: closed loop, one thread.
 *
 * Throughput is what each program reports. Ours excludes the JIT warm-up, which redis-benchmark does not need.
 *
 * CPU time per request covers redis-benchmark's whole process, whose start takes only milliseconds. Ours covers all
 * threads during the measured interval; the total with start-up and warm-up is reported separately.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { outputOf } from '../../../test/support/child.js';
import type { Unit } from '../../support/format.js';
import { type LoadResult, lengthArgs, runLoad } from '../../support/load.js';
import type { Metrics } from '../../support/metrics.js';
import { matchesFilter } from '../../support/options.js';
import { cpuSeconds, endedChildrenCpuSeconds } from '../../support/process-stats.js';
import { runRedisBenchmark } from '../../support/redis-benchmark.js';
import { withClient } from '../../support/resp-client.js';
import { rotated } from '../../support/rounds.js';
import { printProgress } from '../../support/run.js';
import { MAIN, type RunningServer } from '../../support/servers.js';
import type { Options } from '../options.js';

export const OURS = 'ringshard load';
export const THEIRS = 'redis-benchmark';
export const KEYS = 100_000;
export const CONNECTIONS = 50;
export const VALUE_BYTES = 64;
const PIPELINES = [1, 16, 64];
const SMOKE_PIPELINES = [16];
/** Requests in redis-benchmark's first run, per unit of pipeline depth. Later runs are sized by the previous rate. */
const FIRST_REQUESTS = 20_000;
const SMOKE_REQUESTS = 200;

interface Case {
  readonly name: string;
  readonly command: 'GET' | 'SET';
  readonly pipeline: number;
}

interface Measurement {
  readonly perSecond: number;
  /** The generator's CPU microseconds per request. `wholeCpuMs` is the total of its process. */
  readonly cpu: number | undefined;
  readonly wholeCpuMs: number | undefined;
  /** Microseconds per request. */
  readonly serverCpu: number | undefined;
}

export function casesOf({ smoke, only }: Options): Case[] {
  const all = (smoke ? SMOKE_PIPELINES : PIPELINES).flatMap((pipeline) =>
    (['GET', 'SET'] as const).map((command) => ({
      name: `speed/${command.toLowerCase()}-p${pipeline}`,
      command,
      pipeline,
    })),
  );
  return all.filter(({ name }) => matchesFilter(only, `load/${name}`));
}

export async function measureSpeed(
  options: Options,
  server: RunningServer,
  hasRedisBenchmark: boolean,
  metrics: Metrics,
): Promise<void> {
  const { keys = KEYS, rounds } = options;
  const url = `redis://127.0.0.1:${server.port}`;
  await runLoad([url, '-r', `${keys}`, '-d', `${VALUE_BYTES}`, '--preload', '-n', '1', '-t', 'get'], server.pid);
  const speeds = new Map<string, number>();
  printProgress('speed\n  rounds ');
  for (let round = 0; round < rounds; round++) {
    for (const one of casesOf(options)) {
      const ours = () => measureOurs(options, server, one);
      const theirs = () => measureTheirs(options, server, one, speeds);
      const runs = [{ by: OURS, take: ours }, ...(hasRedisBenchmark ? [{ by: THEIRS, take: theirs }] : [])];
      for (const { by, take } of rotated(runs, round)) {
        await metrics.attempt(`${one.name}, ${by}`, async () => record(metrics, one, by, round, await take()));
      }
    }
    printProgress('.');
  }
  printProgress('\n');
}

async function measureOurs(options: Options, server: RunningServer, { command, pipeline }: Case): Promise<Measurement> {
  const { keys = KEYS } = options;
  const around = await withServerCpu(server, () =>
    runCommandLine([
      `redis://127.0.0.1:${server.port}`,
      ...['-t', command.toLowerCase(), '-r', `${keys}`, '-d', `${VALUE_BYTES}`],
      ...['-c', `${CONNECTIONS}`, '-P', `${pipeline}`, '-T', '1'],
      ...lengthArgs(options),
    ]),
  );
  const { result, wholeCpuMs } = around.outcome;
  const { totals, generator } = result;
  if (totals.failed + totals.misses > 0) throw new Error(`${totals.failed} failed, ${totals.misses} were not found`);
  return { perSecond: totals.throughput, cpu: generator.cpuPerRequest, wholeCpuMs, serverCpu: around.cpuUs };
}

async function measureTheirs(
  { keys = KEYS, seconds, smoke }: Options,
  server: RunningServer,
  { name, command, pipeline }: Case,
  speeds: Map<string, number>,
): Promise<Measurement> {
  const known = speeds.get(name);
  const first = (smoke ? SMOKE_REQUESTS : FIRST_REQUESTS) * pipeline;
  const wanted = known === undefined ? first : known * seconds;
  const requests = Math.ceil(wanted / pipeline) * pipeline;
  const shape = { command, keys, valueBytes: VALUE_BYTES, connections: CONNECTIONS, pipeline, requests };
  const { outcome, cpuUs } = await withServerCpu(server, () =>
    runRedisBenchmark({ port: server.port, pid: server.pid, ...shape }),
  );
  speeds.set(name, outcome.requestsPerSecond);
  const own = outcome.ownCpuSeconds;
  return {
    perSecond: outcome.requestsPerSecond,
    cpu: own === undefined ? undefined : (own * 1e6) / requests,
    wholeCpuMs: undefined,
    serverCpu: cpuUs,
  };
}

/** Runs `action` and measures the server's CPU microseconds per request served meanwhile. */
async function withServerCpu<T>(
  { port, pid }: RunningServer,
  action: () => Promise<T>,
): Promise<{ outcome: T; cpuUs: number | undefined }> {
  const served = async () => {
    const stats = await withClient(port, (client) => client.info('stats'));
    return Number(stats.get('total_commands_processed'));
  };
  const [cpuBefore, before] = [cpuSeconds(pid), await served()];
  const outcome = await action();
  const [cpuAfter, after] = [cpuSeconds(pid), await served()];
  const known = cpuBefore !== undefined && cpuAfter !== undefined && after > before;
  return { outcome, cpuUs: known ? ((cpuAfter - cpuBefore) * 1e6) / (after - before) : undefined };
}

async function runCommandLine(
  args: readonly string[],
): Promise<{ result: LoadResult; wholeCpuMs: number | undefined }> {
  const directory = mkdtempSync(join(tmpdir(), 'ringshard-bench-'));
  try {
    const file = join(directory, 'result.json');
    const before = endedChildrenCpuSeconds();
    await outputOf(process.execPath, [MAIN, 'load', ...args, '--quiet', '--json', file]);
    const after = endedChildrenCpuSeconds();
    const result = JSON.parse(readFileSync(file, 'utf8')) as LoadResult;
    return { result, wholeCpuMs: before === undefined || after === undefined ? undefined : (after - before) * 1e3 };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function record(
  metrics: Metrics,
  { name, command, pipeline }: Case,
  by: string,
  round: number,
  taken: Measurement,
): void {
  const add = (quantity: string, group: string, unit: Unit, value: number | undefined) => {
    if (value === undefined) return;
    const label = `${command}, pipeline ${pipeline}`;
    metrics.add({ id: `${name}/${quantity}`, group, label, unit }, by, round, value);
  };
  add('per-second', 'Throughput', 'per second', taken.perSecond);
  add('cpu', 'Generator CPU time per request', 'us', taken.cpu);
  add('server-cpu', 'Server CPU time per request', 'us', taken.serverCpu);
  add('whole', 'Total CPU time of ringshard load, including start-up and warm-up', 'ms', taken.wholeCpuMs);
}
