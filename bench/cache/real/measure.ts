/** `npm run bench -- cache --real`: full caches of equal resident memory take turns under an open loop of lookups. */
import { decodeHistogram, merged, microsAt } from '../../../dist/cli/load/result/histogram.js';
import type { Latency } from '../../../dist/cli/load/result/result.js';
import { COLUMNS, OURS } from '../../support/contestants.js';
import { countText, formatNumber } from '../../support/format.js';
import { type LoadResult, lengthArgs, lowerHelperThreads } from '../../support/load.js';
import { type MetricInfo, Metrics } from '../../support/metrics.js';
import { findPeers, REDIS_AND_VALKEY } from '../../support/peers.js';
import { anonymousBytes, familyCpuSeconds, residentBytes } from '../../support/process-stats.js';
import type { Report } from '../../support/report.js';
import { rotated } from '../../support/rounds.js';
import { printProgress } from '../../support/run.js';
import { type RunningServer, withServers } from '../../support/servers.js';
import { spreadOf } from '../../support/statistics.js';
import { judge, shareOf, type Target, targetTable } from '../../support/targets.js';
import type { Options } from '../options.js';
import { commandsOf, evictionsOf, keysOf, lookUp, MEMCACHED, MIB, settleLog } from './caches.js';
import { type Calibrated, calibrate, refill } from './calibrate.js';
import { PACKAGES, writePackageTexts } from './package-texts.js';

/** Seconds at the start of a slice, in which the generator's new thread compiles its code. */
const WARMUP = 1.5;
/** Resident memory that differs by more than this share gets a note. */
const UNEQUAL = 0.05;

const ROWS = {
  misses: { label: 'misses', unit: 'percent', better: 'less' },
  'missed-bytes': { label: 'missed bytes', unit: 'percent', better: 'less' },
  cpu: { label: 'CPU time per lookup', unit: 'us' },
  p50: { label: 'p50', unit: 'us' },
  p99: { label: 'p99', unit: 'us' },
  p999: { label: 'p99.9', unit: 'us' },
  'usual-p99': { label: 'p99 of the median second', unit: 'us' },
  resident: { label: 'resident memory', unit: 'bytes' },
  anonymous: { label: 'of which anonymous', unit: 'bytes' },
  limit: { label: 'memory limit', unit: 'bytes', better: 'more' },
  'p99/generator': { label: "p99 of the generator's lateness", unit: 'us' },
} as const satisfies Record<string, Omit<MetricInfo, 'id' | 'group'>>;

type Figures = Record<keyof typeof ROWS, number | undefined>;

const TARGETS: readonly Target[] = [
  { text: ROWS.cpu.label, figure: 'cpu', server: OURS, ...shareOf(1.1, 0.9) },
  { text: ROWS.p99.label, figure: 'p99', server: OURS, ...shareOf(1.5, 0.8) },
];

interface Slice {
  readonly result: LoadResult;
  /** Of the whole slice, with its warm-up. */
  readonly cpuSeconds: number;
  readonly evictions: number;
  readonly resident: number | undefined;
  readonly anonymous: number | undefined;
}

interface Cache extends Calibrated {
  readonly slices: Slice[];
}

async function measureSlice(server: RunningServer, options: Options, turn: number): Promise<Slice> {
  const cpu = (): number => familyCpuSeconds(server.pid) ?? Number.NaN;
  const [evictionsBefore, cpuBefore] = [await evictionsOf(server), cpu()];
  const load = ['--rate', `${options.rate}`, '--pacing', options.pacing, ...lengthArgs({ ...options, warmup: WARMUP })];
  const result = await lookUp(server, options, turn, load);
  const memory = { resident: residentBytes(server.pid), anonymous: anonymousBytes(server.pid) };
  await settleLog(server, options);
  return { result, ...memory, cpuSeconds: cpu() - cpuBefore, evictions: (await evictionsOf(server)) - evictionsBefore };
}

/** The slices are pooled: their median would hide a rewrite of the log, which hits only some. */
function figuresOf({ limit, slices }: Cache, { rate }: Options): Figures {
  const sum = (of: (slice: Slice) => number): number => slices.reduce((total, slice) => total + of(slice), 0);
  const pooled = (of: (result: LoadResult) => Latency | undefined) =>
    merged(slices.flatMap(({ result }) => of(result) ?? []).map(({ histogram }) => decodeHistogram(histogram)));
  const latency = pooled(({ totals }) => totals.latency);
  const lateness = pooled(({ generator }) => generator.lateness);
  const lookups = sum(({ result }) => result.totals.succeeded);
  const missedBytes = sum(({ result }) => result.totals.missedBytes ?? 0);
  const warming = rate * sum(({ result }) => result.settings.warmup);
  return {
    misses: 100 - (100 * sum(({ result }) => result.totals.hits)) / lookups,
    'missed-bytes': (100 * missedBytes) / (missedBytes + sum(({ result }) => result.totals.hitBytes ?? 0)),
    cpu: (1e6 * sum(({ cpuSeconds }) => cpuSeconds)) / (lookups + warming),
    p50: microsAt(latency, 50),
    p99: microsAt(latency, 99),
    p999: microsAt(latency, 99.9),
    'usual-p99': spreadOf(slices.flatMap(({ result }) => result.series.map(({ p99 }) => p99)))?.median,
    resident: spreadOf(slices.map(({ resident }) => resident))?.median,
    anonymous: spreadOf(slices.map(({ anonymous }) => anonymous))?.median,
    limit: limit * MIB,
    'p99/generator': microsAt(lateness, 99),
  };
}

function caveatsOf({ server: { name }, slices }: Cache): string[] {
  const late = slices.filter(({ result }) => !result.generator.valid).length;
  const roomy = slices.filter(({ evictions }) => evictions === 0).length;
  const all = countText(slices.length, 'slice');
  return [
    ...(late > 0 ? [`With ${name}, the generator was late in ${late} of ${all}, which adds to the latency.`] : []),
    ...(roomy > 0 ? [`In ${roomy} of ${all}, ${name} evicted nothing.`] : []),
  ];
}

async function takeTurns(servers: readonly RunningServer[], options: Options): Promise<Cache[]> {
  const caches = (await calibrate(servers, options)).map((cache): Cache => ({ ...cache, slices: [] }));
  for (let turn = 0; turn < options.slices; turn++) {
    for (const { server, slices } of rotated(caches, turn)) {
      await refill(server, options, turn);
      const slice = await measureSlice(server, options, turn);
      slices.push(slice);
      const tails = slice.result.series.map(({ p99 }) => formatNumber(p99 / 1000));
      printProgress(`${server.name}: p99 of each second ${tails.join(' ')} ms\n`);
    }
  }
  return caches;
}

export async function measureReal(given: Options): Promise<Report> {
  const options = given.values === PACKAGES ? { ...given, values: writePackageTexts() } : given;
  const { log, rate, slices, seconds, resident, pacing } = options;
  const peers = findPeers(log ? REDIS_AND_VALKEY : [...REDIS_AND_VALKEY, MEMCACHED]);
  lowerHelperThreads();
  const caches = await withServers(commandsOf(options, peers), (servers) => takeTurns(servers, options));
  const metrics = new Metrics();
  const group = log ? 'A real cache with a log' : 'A real cache';
  const residents: number[] = [];
  const caveats: string[] = [];
  for (const cache of caches) {
    const figures = figuresOf(cache, options);
    for (const [id, row] of Object.entries(ROWS)) {
      metrics.add({ id, group, ...row }, cache.server.name, 0, figures[id as keyof Figures]);
    }
    caveats.push(...caveatsOf(cache));
    residents.push(figures.resident ?? Number.NaN);
  }
  const gap = Math.max(...residents) / Math.min(...residents) - 1;
  if (gap > UNEQUAL) caveats.push(`The servers' resident memory differs by ${Math.round(100 * gap)} %.`);
  return {
    setup: `${countText(rate, 'lookup')} a second on 50 connections, with --pacing ${pacing}; ${countText(keysOf(options), 'key')} with ${given.values === undefined ? 'random values' : `values from ${given.values}`}; about ${resident} MiB resident; ${countText(slices, 'slice')} of ${seconds} s for each server, pooled`,
    peers,
    metrics,
    columns: [{ name: MEMCACHED, title: MEMCACHED, role: 'peer' }, ...COLUMNS],
    caveats,
    tables: [targetTable(judge(metrics, TARGETS))],
  };
}
