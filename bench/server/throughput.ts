/** Closed-loop GET and SET: throughput, latency and server CPU time per request. */
import { freemem } from 'node:os';
import type { Unit } from '../support/format.js';
import { runRedisBenchmark } from '../support/redis-benchmark.js';
import { rotated } from '../support/rounds.js';
import { printProgress } from '../support/run.js';
import type { RunningServer } from '../support/servers.js';
import { withServers } from '../support/servers.js';
import { type Context, commandOf, isWanted } from './context.js';
import { checkFilled, empty, fill, KEY_PREFIX } from './fill.js';
import type { Latency } from './generator/messages.js';

const SECTION = 'throughput';
const CONNECTIONS = 50;
const SIZES = [64, 1024];
const PIPELINES = [1, 16, 64];
const SMOKE_PIPELINES = [16];
const WARMUP_SECONDS = 0.1;
const SMOKE_WARMUP_SECONDS = 0.02;
/** Core utilization above which the generator counts as the bottleneck. */
const BUSY = 0.93;
/** Base request count for redis-benchmark's first round. Later rounds are sized by the previous rate. */
const FIRST_REQUESTS = 30_000;
const LEAST_REQUESTS = 5000;
const MOST_REQUESTS = 10_000_000;

interface Case {
  readonly name: string;
  readonly command: 'GET' | 'SET';
  readonly valueBytes: number;
  readonly pipeline: number;
}

/** One generator's result in one round. */
interface Measurement {
  readonly perSecond: number;
  readonly latency: Latency | undefined;
  readonly serverCpuSeconds: number | undefined;
  readonly requests: number;
  /** Cores that the generator used. */
  readonly busy: number | undefined;
  readonly stallMs: number | undefined;
}

/** Caps `wanted` so that all servers together fit in half of the free memory. */
function keysThatFit(wanted: number, valueBytes: number, servers: number): number {
  const each = valueBytes * 1.5 + 200;
  return Math.min(wanted, Math.floor(freemem() / 2 / servers / each));
}

export async function measureThroughput(context: Context): Promise<void> {
  const cases = casesOf(context);
  if (cases.length === 0) return;
  const commands = context.servers.map((server) => commandOf(server, '3gb'));
  await withServers(commands, async (servers) => {
    for (const valueBytes of SIZES) {
      const some = cases.filter((one) => one.valueBytes === valueBytes);
      if (some.length !== 0) await measureSize(context, servers, some, valueBytes);
    }
  });
}

function casesOf(context: Context): Case[] {
  const cases: Case[] = [];
  for (const valueBytes of SIZES) {
    for (const pipeline of context.options.smoke ? SMOKE_PIPELINES : PIPELINES) {
      for (const command of ['GET', 'SET'] as const) {
        const name = `${command.toLowerCase()}-${valueBytes}-p${pipeline}`;
        if (isWanted(context, `${SECTION}/${name}`)) cases.push({ name, command, valueBytes, pipeline });
      }
    }
  }
  return cases;
}

async function measureSize(
  context: Context,
  servers: readonly RunningServer[],
  cases: readonly Case[],
  valueBytes: number,
): Promise<void> {
  const count = keysThatFit(context.options.keys, valueBytes, servers.length);
  const keys = { prefix: KEY_PREFIX, count };
  printProgress(`throughput, ${valueBytes} bytes: filling ${servers.length} servers with ${count} keys\n`);
  if (count < context.options.keys) printProgress('  (fewer than asked for: there is too little memory)\n');
  for (const server of servers) {
    await empty(server);
    await fill(context, server, keys, valueBytes);
    await checkFilled(server, keys, valueBytes);
  }
  const speeds = new Map<string, number>();
  for (let round = 0; round < context.options.rounds; round++) {
    printProgress(`  round ${round + 1}`);
    for (const one of cases) {
      for (const server of rotated(servers, round)) await measureCase(context, server, one, count, round, speeds);
      printProgress('.');
    }
    printProgress('\n');
  }
  for (const server of servers) {
    // Check only lengths, because redis-benchmark writes its own values.
    await context.metrics.attempt(`${SECTION}, ${server.name}`, () => checkFilled(server, keys, valueBytes, 'length'));
  }
}

async function measureCase(
  context: Context,
  server: RunningServer,
  one: Case,
  keys: number,
  round: number,
  speeds: Map<string, number>,
): Promise<void> {
  const { generator } = context.options;
  const where = `${SECTION}/${one.name}, ${server.name}`;
  if (generator !== 'redis-benchmark' || !context.hasRedisBenchmark) {
    await context.metrics.attempt(`${where}, own`, async () =>
      record(context, server, one, round, 'own', await byOwn(context, server, one, keys)),
    );
  }
  if (generator !== 'own' && context.hasRedisBenchmark) {
    await context.metrics.attempt(`${where}, redis-benchmark`, async () => {
      const known = `${one.name} ${server.name}`;
      const taken = await byRedisBenchmark(context, server, one, keys, speeds.get(known));
      speeds.set(known, taken.perSecond);
      record(context, server, one, round, 'redis-benchmark', taken);
    });
  }
}

async function byOwn(context: Context, server: RunningServer, one: Case, keys: number): Promise<Measurement> {
  const { requests, seconds, latency, serverCpuSeconds, own } = await context.generator.run({
    kind: 'closed-loop',
    port: server.port,
    pid: server.pid,
    command: one.command,
    keys: { prefix: KEY_PREFIX, count: keys },
    valueBytes: one.valueBytes,
    connections: CONNECTIONS,
    pipeline: one.pipeline,
    seconds: context.options.seconds,
    requests: context.options.requests,
    warmupSeconds: context.options.smoke ? SMOKE_WARMUP_SECONDS : WARMUP_SECONDS,
  });
  return {
    perSecond: requests / seconds,
    latency,
    serverCpuSeconds,
    requests,
    busy: own.cpuSeconds / seconds,
    stallMs: own.stallP99Ms,
  };
}

async function byRedisBenchmark(
  context: Context,
  server: RunningServer,
  one: Case,
  keys: number,
  speed: number | undefined,
): Promise<Measurement> {
  const { smoke, seconds } = context.options;
  const first = smoke ? LEAST_REQUESTS : FIRST_REQUESTS * Math.min(one.pipeline, 16);
  const fitting = speed === undefined ? first : speed * seconds;
  const wanted = context.options.requests ?? Math.min(MOST_REQUESTS, Math.max(fitting, LEAST_REQUESTS));
  const requests = Math.ceil(wanted / one.pipeline) * one.pipeline;
  const outcome = await runRedisBenchmark({
    port: server.port,
    pid: server.pid,
    command: one.command,
    keys,
    valueBytes: one.valueBytes,
    connections: CONNECTIONS,
    pipeline: one.pipeline,
    requests,
  });
  const { requestsPerSecond, latency, serverCpuSeconds, ownCpuSeconds } = outcome;
  const busy = ownCpuSeconds === undefined ? undefined : ownCpuSeconds / (requests / requestsPerSecond);
  return { perSecond: requestsPerSecond, latency, serverCpuSeconds, requests, busy, stallMs: undefined };
}

function record(
  context: Context,
  server: RunningServer,
  one: Case,
  round: number,
  by: string,
  taken: Measurement,
): void {
  const { metrics } = context;
  const kind = `${one.command} ${one.valueBytes === 1024 ? '1 KiB' : `${one.valueBytes} B`}, pipeline ${one.pipeline}`;
  const add = (quantity: string, group: string, unit: Unit, value: number | undefined) => {
    const id = `${SECTION}/${one.name}/${quantity}/${by}`;
    metrics.add({ id, group, label: `${kind} (${by})`, unit }, server.name, round, value);
    if ((taken.busy ?? 0) > BUSY) metrics.markBounded(id, server.name);
  };
  const { latency, serverCpuSeconds, requests } = taken;
  add('per-second', 'Throughput', 'per second', taken.perSecond);
  const cpu = serverCpuSeconds === undefined ? undefined : (serverCpuSeconds * 1e6) / requests;
  add('cpu', 'Server CPU time per request', 'us', cpu);
  add('p50', 'Latency p50', 'us', latency?.p50);
  add('p99', 'Latency p99', 'us', latency?.p99);
  add('p999', 'Latency p99.9', 'us', latency?.p999);
  add('generator-cores', 'Load generator utilization (cores)', 'count', taken.busy);
  if (taken.stallMs !== undefined) add('generator-stall', 'Stalls of the built-in generator, p99', 'ms', taken.stallMs);
}
