/** Describes a plan in text, for reports. */
import type { Settings } from '../result/result.js';
import type { Phase, Plan } from './plan.js';
import { formatDuration } from './quantity.js';
import { meanRate } from './schedule.js';
import type { Target } from './target.js';
import { hasKey, hasValue } from './template.js';
import { type Trace, type TraceFormat, traceName } from './trace.js';
import {
  type KeyDistribution,
  type Operation,
  type ValueFiles,
  type ValueSizes,
  type Workload,
  WRITING,
} from './workload.js';

export function settingsOf(plan: Plan): Settings {
  const { target, workload, load } = plan;
  return {
    target: target.url,
    protocol: describeProtocol(target),
    ...(load.kind === 'closed' ? { load: 'closed loop' } : openLoop(load.arrivals, load.phases)),
    connections: plan.connections,
    pipeline: plan.pipeline,
    threads: plan.threads,
    operations: describeOperations(workload.operations),
    keys: workload.keys,
    distribution: usesKeys(plan) ? describeKeys(workload) : 'no keys',
    values: usesValues(plan) ? describeValues(workload) : 'no values',
    ...(workload.ttl === undefined ? {} : { ttl: workload.ttl }),
    ...(workload.maxTtl === undefined ? {} : { maxTtl: workload.maxTtl }),
    warmup: plan.warmup,
    timeout: plan.timeout,
    seed: plan.seed,
    verify: workload.verify,
    ...(plan.trace && traceSettings(plan.trace, workload)),
  };
}

function traceSettings(
  { file, format, speed, warmupRequests, fillsUnknown }: Trace,
  workload: Workload,
): Partial<Settings> {
  const warmup = warmupRequests === 0 ? '' : `, after ${numberText(warmupRequests)} requests of warm-up`;
  const pace = speed === 1 ? 'the recorded pace' : `${speed} times the recorded pace`;
  const hasSizes = format.kind === 'monitor' || format.columns.size >= 0;
  const recorded = fillsUnknown
    ? `as recorded, or else ${describeValues(workload)}`
    : `as recorded${describeFiles(workload.files, false)}`;
  return {
    trace: `${traceName(file)} (${describeFormat(format)})${warmup}`,
    ...(speed === undefined ? {} : { arrivals: pace }),
    operations: 'as recorded',
    keys: 0,
    distribution: 'as recorded',
    values: hasSizes ? recorded : describeValues(workload),
  };
}

/** `CSV with time, key; not used: client` */
function describeFormat(format: TraceFormat): string {
  if (format.kind === 'monitor') return 'MONITOR';
  const used = Object.values(format.columns);
  const names = (isUsed: boolean): string =>
    Buffer.from(
      format.names.filter((name, at) => name !== '' && used.includes(at) === isUsed).join(', '),
      'latin1',
    ).toString();
  return `CSV with ${names(true)}${names(false) === '' ? '' : `; not used: ${names(false)}`}`;
}

/** A sweep's plan has no phases (each step has its own), and so no schedule. */
function openLoop(
  arrivals: string,
  phases: readonly Phase[],
): Pick<Settings, 'load' | 'arrivals' | 'schedule' | 'offered'> {
  const schedule = phases.length === 0 ? {} : { schedule: describePhases(phases), offered: meanRate(phases) };
  return { load: 'open loop', arrivals, ...schedule };
}

function describeProtocol({ protocol, cluster, resp, tls }: Target): string {
  if (protocol === 'memcached-udp') return 'memcached over UDP';
  return `${protocol}${cluster ? ' cluster' : ''}${resp === 3 ? ', RESP3' : ''}${tls === undefined ? '' : ', TLS'}`;
}

/** `20 k/s`; `ramp 1 k/s to 50 k/s in 30s`; `steps 1 k/s, 2 k/s, 4 k/s of 10s each` */
function describePhases(phases: readonly Phase[]): string {
  const [first, ...more] = phases as readonly [Phase, ...Phase[]];
  const steady = phases.every(({ from, to }) => from === to);
  const even = phases.every(({ seconds }) => seconds === first.seconds);
  if (more.length === 0 && steady) return rateText(first.from);
  if (steady && even) {
    return `steps ${phases.map(({ from }) => rateText(from)).join(', ')} of ${formatDuration(first.seconds)} each`;
  }
  return phases
    .map(({ from, to, seconds }) => `ramp ${rateText(from)} to ${rateText(to)} in ${formatDuration(seconds)}`)
    .join(', ');
}

/** Not rounded to three digits as measured rates are: `50 k/s`, `1.25 M/s`, `1,500/s`. */
function rateText(rate: number): string {
  if (rate >= 1e6) return `${numberText(rate / 1e6)} M/s`;
  return rate >= 10_000 || (rate >= 1000 && rate % 1000 === 0)
    ? `${numberText(rate / 1000)} k/s`
    : `${numberText(rate)}/s`;
}

/** `get 50 %, set 50 %` */
function describeOperations(operations: readonly Operation[]): string {
  const total = operations.reduce((sum, { weight }) => sum + weight, 0);
  return operations.map(({ name, weight }) => `${name} ${percentText(weight / total)}`).join(', ');
}

/** `zipf 0.99 over 1,000,000 keys` */
function describeKeys({ distribution, keys, fields, members }: Workload): string {
  const [size, noun] = members === undefined ? [fields, 'field'] : [members, 'member'];
  const each = size === undefined ? '' : ` of ${numberText(size)} ${noun}${size === 1 ? '' : 's'}`;
  return `${distributionText(distribution)} over ${numberText(keys)} ${keys === 1 ? 'key' : 'keys'}${each}`;
}

function distributionText(distribution: KeyDistribution): string {
  const { kind } = distribution;
  if (kind === 'zipf' || kind === 'latest') return `${kind} ${distribution.exponent}`;
  if (kind !== 'hotspot') return kind;
  return `hot spot (${percentText(distribution.keys)} of the keys, ${percentText(distribution.operations)} of the requests)`;
}

function describeValues(workload: Workload): string {
  return `${describeSizes(workload.values)}${workload.isSizeByKey ? ', fixed per key' : ''}${describeFiles(workload.files, workload.values.kind === 'files')}`;
}

/** `, cut from 12 files of 34,567 bytes in samples` */
function describeFiles(files: ValueFiles | undefined, areWhole: boolean): string {
  if (files === undefined) return '';
  const count = files.starts.length - 1;
  const amount = `${numberText(count)} ${count === 1 ? 'file' : 'files'} of ${numberText(files.contents.length)} bytes`;
  return `, ${areWhole ? 'each one of' : 'cut from'} ${amount} in ${files.folder}`;
}

/** `64 bytes`; `64 to 1,024 bytes`; `64 bytes 90 %, 1,024 bytes 10 %` */
function describeSizes(sizes: ValueSizes): string {
  if (sizes.kind === 'fixed') return `${numberText(sizes.bytes)} ${sizes.bytes === 1 ? 'byte' : 'bytes'}`;
  if (sizes.kind !== 'list') {
    return `${numberText(sizes.least)} to ${numberText(sizes.most)} bytes${sizes.kind === 'log' ? ', log-uniform' : ''}`;
  }
  const total = sizes.entries.reduce((sum, { weight }) => sum + weight, 0);
  return sizes.entries
    .map(({ bytes, weight }) => `${numberText(bytes)} bytes ${percentText(weight / total)}`)
    .join(', ');
}

function usesKeys({ workload, preload }: Plan): boolean {
  return preload || workload.operations.some(({ kind, words = [] }) => kind !== 'command' || words.some(hasKey));
}

/** Whether any request carries a value. A `{value:100}` counts too, although its size is not drawn. */
function usesValues({ workload, preload }: Plan): boolean {
  if (workload.members !== undefined) return false;
  return preload || workload.operations.some(({ kind, words = [] }) => WRITING.has(kind) || words.some(hasValue));
}

function percentText(share: number): string {
  return `${Number((share * 100).toPrecision(3))} %`;
}

function numberText(value: number): string {
  return value.toLocaleString('en-US', { maximumFractionDigits: 3 });
}
