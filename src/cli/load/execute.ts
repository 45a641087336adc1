/** Executes a parsed run, sweep or compare command, writes its reports and returns the exit code. */
import { readFileSync } from 'node:fs';
import { systemErrorText } from '../../config/error.js';
import { plainBytes } from '../../config/text/text-file.js';
import { onStopSignal } from '../shared/signals.js';
import { UsageError } from '../shared/usage-error.js';
import type { LoadRequest, Output } from './options/request.js';
import type { TraceOption } from './options/trace-of.js';
import {
  checkWritable,
  comparePage,
  histogramLog,
  ReportError,
  runPage,
  sweepPage,
  writeReport,
} from './report/index.js';
import { DocumentError, parseDocument } from './result/document.js';
import type { LoadResult, Subject } from './result/result.js';
import { identify, usageOf } from './run/identify.js';
import { runPlan } from './run/run.js';
import { compareText, finalText, hasColors, headline, LiveView, traceWarnings } from './show/index.js';
import { runSweep } from './sweep/sweep.js';
import { stepLine, sweepText } from './sweep/text.js';
import { TraceFile } from './trace/file.js';
import { TraceError } from './trace/request.js';

const EXIT_FAILED = 1;
export const EXIT_USAGE = 2;
const EXIT_OBJECTIVE = 99;
const EXIT_INTERRUPTED = 130;

type Request<K extends LoadRequest['kind']> = Extract<LoadRequest, { readonly kind: K }>;

export async function execute(request: Request<'run' | 'sweep' | 'compare'>): Promise<number> {
  try {
    const { json, hlog, html } = request.output;
    for (const path of [json, hlog, html]) if (path !== undefined) checkWritable(path);
    if (request.kind === 'run') return await (request.trace ? replay(request, request.trace) : run(request));
    return request.kind === 'sweep' ? await sweep(request) : compare(request);
  } catch (error) {
    if (![ReportError, DocumentError, TraceError, UsageError].some((type) => error instanceof type)) throw error;
    process.stderr.write(`ringshard load: ${(error as Error).message}\n`);
    return error instanceof UsageError ? EXIT_USAGE : EXIT_FAILED;
  }
}

/** The first Ctrl-C stops the work, which still reports its results. The second exits at once. */
async function interruptible<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  const unlisten = onStopSignal(() => {
    if (controller.signal.aborted) process.exit(EXIT_INTERRUPTED);
    controller.abort();
  });
  try {
    return await work(controller.signal);
  } finally {
    unlisten();
  }
}

async function subjectOf({ plan, command }: Request<'run' | 'sweep'>, signal: AbortSignal): Promise<Subject> {
  const server = await identify(plan.target, signal);
  return server === undefined ? { command } : { server, command };
}

async function replay(request: Request<'run'>, trace: TraceOption): Promise<number> {
  const file = new TraceFile(trace.file);
  try {
    const format = await file.readFormat(trace.choices);
    const plan = trace.planFor(format);
    await file.sortIfShort(format, trace.order);
    return await run({ ...request, plan }, file);
  } finally {
    file.close();
  }
}

async function run(request: Request<'run'>, file?: TraceFile): Promise<number> {
  const { plan, output } = request;
  // Read first: a bad file should not cost a run, and --json may replace this one.
  const baseline = request.baseline === undefined ? undefined : readResult(request.baseline);
  const view = output.quiet ? undefined : new LiveView(process.stderr);
  const { result, intervals } = await interruptible(async (signal) => {
    try {
      const subject = await subjectOf(request, signal);
      const before = file && (await usageOf(plan.target, signal));
      const outcome = await runPlan(plan, { signal, ...(view === undefined ? {} : { onProgress: view.show }) }, file);
      const after = before && (await usageOf(plan.target, signal));
      const usage = after && { usage: { ...after, cpuSeconds: after.cpuSeconds - before.cpuSeconds } };
      return { ...outcome, result: { ...outcome.result, ...subject, ...usage } };
    } finally {
      view?.stop();
    }
  });
  const colors = hasColors(process.stdout);
  process.stdout.write(output.quiet ? `${headline(result)}\n` : finalText(result, { colors }));
  if (output.quiet) for (const line of traceWarnings(result)) process.stderr.write(`${line}\n`);
  if (baseline !== undefined && !output.quiet) process.stdout.write(`\n${compareText(baseline, result, { colors })}`);
  writeJson(output, result);
  if (output.hlog !== undefined) writeReport(output.hlog, histogramLog(intervals, result.startedAt));
  if (output.html !== undefined) writeReport(output.html, runPage(result, baseline));
  return exitCodeOf(result);
}

function exitCodeOf({ end, verification, objectives, generator }: LoadResult): number {
  if (end === 'interrupted') return EXIT_INTERRUPTED;
  if (end === 'failed' || verification?.passed === false) return EXIT_FAILED;
  if (objectives.every(({ met }) => met)) return 0;
  // If the generator fell behind, a missed objective says nothing about the server. A met one (above) still counts.
  return generator.valid ? EXIT_OBJECTIVE : EXIT_FAILED;
}

function writeJson({ json }: Output, result: object): void {
  if (json !== undefined) writeReport(json, `${JSON.stringify(result, undefined, 1)}\n`);
}

async function sweep(request: Request<'sweep'>): Promise<number> {
  const { plan, sweep: settings, output } = request;
  const say = (line: string) => {
    if (!output.quiet) process.stderr.write(`${line}\n`);
  };
  const result = await interruptible(async (signal) => {
    const subject = await subjectOf(request, signal);
    const outcome = await runSweep(plan, settings, runPlan, { signal, onStep: (step) => say(stepLine(step)) });
    return { ...outcome.result, ...subject };
  });
  process.stdout.write(sweepText(result, { colors: hasColors(process.stdout) }));
  writeJson(output, result);
  if (output.html !== undefined) writeReport(output.html, sweepPage(result));
  if (result.end === 'interrupted') return EXIT_INTERRUPTED;
  if (result.end === 'failed') return EXIT_FAILED;
  return result.objectives.length > 0 && result.knee === undefined ? EXIT_OBJECTIVE : 0;
}

function compare({ before, after, output }: Request<'compare'>): number {
  const [first, second] = [before, after].map(readResult) as [LoadResult, LoadResult];
  process.stdout.write(compareText(first, second, { colors: hasColors(process.stdout) }));
  if (output.html !== undefined) writeReport(output.html, comparePage(first, second));
  return 0;
}

function readResult(file: string): LoadResult {
  let text: string;
  try {
    text = plainBytes(readFileSync(file)).toString();
  } catch (error) {
    throw new DocumentError(`can't read ${file}: ${systemErrorText(error)}`);
  }
  return parseDocument(text, file);
}
