/** Parses the arguments of `ringshard load` into a LoadRequest. Reads text files through the environment. */

import { UsageError } from '../../shared/usage-error.js';
import type { Plan } from '../plan/plan.js';
import { leastConnections } from '../plan/typed-workloads.js';
import { checkPlan } from './check.js';
import { type GivenOption, readCommandLine } from './command-line.js';
import type { LoadEnvironment } from './environment.js';
import { COMPARE_TEXT, RUN_TEXT, SWEEP_TEXT } from './help.js';
import { DEFAULT_WARMUP, extentOf, pacingOf, pipelineOf } from './load-of.js';
import type { LoadRequest, Output } from './request.js';
import {
  COMPARE_GROUPS,
  type CommonValues,
  type OutputValues,
  RUN_GROUPS,
  type RunValues,
  SWEEP_GROUPS,
  type SweepValues,
} from './table.js';
import { targetOf } from './target-of.js';
import { checkTraceOptions, traceOf } from './trace-of.js';
import { valuesOf } from './values.js';
import { workloadOf } from './workload-of.js';

const DEFAULT_CONNECTIONS = 50;
const DEFAULT_SCALING = [1, 2, 4, 8, 16, 32, 64];
const DEFAULT_STEP_SECONDS = 5;
const DEFAULT_TIMEOUT = 5;
/** Shorter, because a lost datagram is never retransmitted. */
const DEFAULT_UDP_TIMEOUT = 1;

export function parseLoad(args: readonly string[], environment: LoadEnvironment): LoadRequest {
  const [first, ...rest] = args;
  try {
    if (first === 'sweep') return parseSweep(rest, environment);
    if (first === 'compare') return parseCompare(rest);
    // Accept `help` as a subcommand, as other programs do.
    if (first === 'help') return parseLoad([...rest, '--help'], environment);
    return parseRun(args, environment);
  } catch (error) {
    if (error instanceof UsageError) return { kind: 'error', message: `ringshard load: ${error.message}` };
    throw error;
  }
}

function parseRun(args: readonly string[], environment: LoadEnvironment): LoadRequest {
  const line = readCommandLine(RUN_TEXT, RUN_GROUPS, args);
  if (line.kind === 'help') return line;
  const values = valuesOf<RunValues>(line.options);
  checkTraceOptions(values, line.options);
  const common = commonOf(line.operands[0], values, line.options, environment);
  const extent = extentOf(values);
  const connections = values.connections ?? DEFAULT_CONNECTIONS;
  const plan: Plan = {
    ...common,
    ...extent,
    connections,
    pipeline: pipelineOf(values, extent.load.kind, common.target.protocol, connections),
  };
  const { baseline } = values;
  const trace = values.trace === undefined ? {} : { trace: traceOf(values.trace, plan, values) };
  checkPlan(plan, values);
  const command = typedCommand(args, line.options);
  return {
    kind: 'run',
    plan,
    output: outputOf(values),
    command,
    ...trace,
    ...(baseline === undefined ? {} : { baseline }),
  };
}

/**
 * The plan's pipeline depth applies to closed-loop steps; open-loop steps use `openLoopPipeline`. The schedule is empty
 * because each step has its own.
 */
function parseSweep(args: readonly string[], environment: LoadEnvironment): LoadRequest {
  const line = readCommandLine(SWEEP_TEXT, SWEEP_GROUPS, args);
  if (line.kind === 'help') return line;
  const values = valuesOf<SweepValues>(line.options);
  const common = commonOf(line.operands[0], values, line.options, environment);
  const least = leastConnections(common.workload);
  const connections = values.connections ?? DEFAULT_SCALING.filter((count) => count >= least);
  if (Math.min(...connections) < least)
    throw new UsageError(`this workload needs ${least} --connections in every step`);
  const most = Math.max(...connections);
  const stepSeconds = values.step ?? DEFAULT_STEP_SECONDS;
  const plan: Plan = {
    ...common,
    load: { kind: 'open', arrivals: values.arrivals ?? 'poisson', phases: [] },
    duration: stepSeconds,
    warmup: values.warmup ?? DEFAULT_WARMUP,
    connections: most,
    pipeline: pipelineOf(values, 'closed', common.target.protocol, most),
  };
  checkPlan(plan, values);
  const { rates } = values;
  const sweep = { connections, ...(rates === undefined ? {} : { rates }), stepSeconds };
  return {
    kind: 'sweep',
    plan,
    sweep,
    output: outputOf(values),
    command: typedCommand(['sweep', ...args], line.options),
  };
}

function parseCompare(args: readonly string[]): LoadRequest {
  const line = readCommandLine(COMPARE_TEXT, COMPARE_GROUPS, args);
  if (line.kind === 'help') return line;
  const [before, after] = line.operands as readonly [string, string];
  return { kind: 'compare', before, after, output: outputOf(valuesOf<OutputValues>(line.options)) };
}

type CommonPlan = Pick<
  Plan,
  'target' | 'workload' | 'preload' | 'threads' | 'timeout' | 'seed' | 'pacing' | 'objectives'
>;

function commonOf(
  url: string | undefined,
  values: CommonValues,
  given: readonly GivenOption[],
  environment: LoadEnvironment,
): CommonPlan {
  const target = targetOf(url, values, environment);
  return {
    target,
    ...workloadOf(target, values, given, environment),
    threads: values.threads ?? 1,
    timeout: values.timeout ?? (target.protocol === 'memcached-udp' ? DEFAULT_UDP_TIMEOUT : DEFAULT_TIMEOUT),
    seed: values.seed ?? environment.randomSeed(),
    pacing: pacingOf(values, environment),
    objectives: values.objectives ?? [],
  };
}

function outputOf({ json, hlog, html, quiet }: OutputValues): Output {
  const files = [json, hlog, html].filter((file) => file !== undefined);
  if (new Set(files).size < files.length) throw new UsageError(`two results can't be written to one file`);
  return {
    ...(json === undefined ? {} : { json }),
    ...(hlog === undefined ? {} : { hlog }),
    ...(html === undefined ? {} : { html }),
    quiet: quiet === true,
  };
}

const HIDDEN = '***';

/**
 * The command line as a report shows it: ready for a shell, with passwords hidden. `args` are the arguments after
 * `load`, and `options` what they were parsed into.
 */
function typedCommand(args: readonly string[], options: readonly GivenOption[]): string {
  const secrets = options.filter(({ option }) => option.secret === true);
  const words = args.map((word, at) => {
    for (const { option, name, text } of secrets) {
      // A short option may end a group of flags, and its value may follow without a space.
      const isFlag = (flag: string) => new RegExp(`^(--${name}=?|-[a-zA-Z]*${option.short})$`).test(flag);
      if (word === text && isFlag(args[at - 1] ?? '')) return HIDDEN;
      const flag = word.slice(0, word.length - text.length);
      if (text !== '' && word.endsWith(text) && isFlag(flag)) return flag + HIDDEN;
    }
    return word.replace(/^([\w+.-]+:\/\/[^:/?#]*:)[^/?#]*@/, `$1${HIDDEN}@`);
  });
  return ['ringshard', 'load', ...words].map(forShell).join(' ');
}

function forShell(word: string): string {
  return /^[\w%+,./:=@-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}
