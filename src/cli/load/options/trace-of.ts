/** Derives the plan of a replay from the options and, once the file is open, from its format. */
import { UsageError } from '../../shared/usage-error.js';
import { MAX_TRACE_CONNECTIONS } from '../plan/limits.js';
import type { Load, Plan } from '../plan/plan.js';
import {
  type ColumnChoices,
  hasTimes,
  TRACE_OPERATIONS,
  type TraceFormat,
  type TraceOrder,
  traceName,
} from '../plan/trace.js';
import type { GivenOption } from './command-line.js';
import { pipelineOf } from './load-of.js';
import { TRACE } from './table/trace.js';
import { KEYS, OPERATIONS } from './table/workload.js';
import type { RunValues } from './table.js';
import { refuseTogether } from './values.js';
import { isFixedPath } from './workload-of.js';

/**
 * Few and deep, so that one write carries many requests. The product is kept small, since requests under way may
 * overtake each other, which changes what a small cache evicts.
 */
const CONNECTIONS = 4;
const PIPELINE = 64;

/** The options that a trace replaces, by their keys. */
const REPLACED: readonly (readonly [readonly string[], string])[] = [
  [['verify', 'allowMisses'], 'a replay does not check values'],
  [['preload'], 'give --warmup-requests'],
  [[...Object.keys(OPERATIONS), ...Object.keys(KEYS)], 'the trace has the requests and their keys'],
  [['rate', 'ramp', 'steps', 'arrivals'], 'give --speed'],
];

/** A trace that the command line names. */
export interface TraceOption {
  readonly file: string;
  readonly choices: ColumnChoices;
  /** Undefined if the times decide. */
  readonly order: TraceOrder | undefined;
  /** Throws a `UsageError` if an option does not suit the format. */
  planFor(format: TraceFormat): Plan;
}

/** Rejects the options that need a trace if there is none, and those that it replaces if there is one. */
export function checkTraceOptions({ trace }: RunValues, given: readonly GivenOption[]): void {
  for (const { key, name } of given) {
    if (trace === undefined && key in TRACE) throw new UsageError(`--${name} is for --trace: give both`);
    const advice = trace === undefined ? undefined : REPLACED.find(([keys]) => keys.includes(key))?.[1];
    if (advice !== undefined) throw new UsageError(`--${name} and --trace exclude each other: ${advice}`);
  }
}

/** `base` is the plan that the options would give without a trace. */
export function traceOf(file: string, base: Plan, values: RunValues): TraceOption {
  const { target, threads } = base;
  refuseTogether(values, ['warmup', '--warmup'], ['warmupRequests', '--warmup-requests']);
  if (threads > 1) throw new UsageError('one thread keeps the order of a trace: leave out --threads');
  if (target.protocol === 'memcached-udp') throw new UsageError('UDP does not keep the order of a trace: use TCP');
  if (isFixedPath(target)) throw new UsageError("--trace needs a {key} in the URL's path");
  if (base.connections > MAX_TRACE_CONNECTIONS) {
    throw new UsageError(`--trace takes at most ${MAX_TRACE_CONNECTIONS} --connections`);
  }
  const choices = { named: values.columns ?? {}, hasOwnSizes: values.values !== undefined };
  return { file, choices, order: values.order, planFor: (format) => planOf(file, format, base, values) };
}

function planOf(file: string, format: TraceFormat, base: Plan, values: RunValues): Plan {
  const { duration: _, ...rest } = base;
  const { protocol, cluster } = base.target;
  checkFormat(traceName(file), format, base, values);
  const speed = speedOf(traceName(file), format, values);
  const load: Load = speed === undefined ? { kind: 'closed' } : { kind: 'open', arrivals: 'constant', phases: [] };
  const connections = values.connections ?? (protocol === 'http' || cluster ? base.connections : CONNECTIONS);
  const isDeep = speed === undefined && protocol !== 'http';
  const { warmupRequests = 0, warmup = 0, duration } = values;
  const fillsUnknown = format.kind === 'monitor' && (values.values ?? values.valueFolder) !== undefined;
  return {
    ...rest,
    ...(duration === undefined ? {} : { duration }),
    trace: { file, format, speed, warmupRequests, fillsUnknown },
    workload: { ...base.workload, operations: TRACE_OPERATIONS, isSizeByKey: true },
    load,
    connections,
    pipeline: isDeep ? (values.pipeline ?? PIPELINE) : pipelineOf(values, load.kind, protocol, connections),
    warmup,
    preload: warmupRequests > 0,
  };
}

function checkFormat(name: string, format: TraceFormat, { target }: Plan, values: RunValues): void {
  if (format.kind === 'monitor' && target.protocol !== 'redis') {
    throw new UsageError(`${name} has Redis commands: it needs a redis:// or rediss:// URL`);
  }
  if (format.kind === 'csv' && format.columns.size >= 0 && values.values !== undefined) {
    throw new UsageError(`${name} has the sizes of its values: leave out --value-size`);
  }
}

function speedOf(name: string, format: TraceFormat, { speed, pacing }: RunValues): number | undefined {
  if (hasTimes(format) && speed !== 'max') return speed ?? 1;
  if (typeof speed === 'number') throw new UsageError(`${name} has no time column: leave out --speed`);
  if (pacing !== undefined) throw new UsageError('--pacing is for a replay at the recorded pace, or a multiple of it');
  return undefined;
}
