/**
 * Starts a Worker from a source string. Every thread of the bundle starts this way. This file must import nothing from
 * other folders: esbuild would initialize that lazily, and scripts/bundle/common-js.mjs would export its constants
 * before they are set.
 */
import { getEnvironmentData, isMainThread, setEnvironmentData, Worker, type WorkerOptions } from 'node:worker_threads';
import { startParkingThread } from './parking-thread.js';

const { bun, deno } = process.versions;
/** Node ignores `--import` in `eval` workers. It honours it in data: URL workers, which start slightly slower. */
const isPreloaded = [...process.execArgv, process.env.NODE_OPTIONS].some((words) => words?.includes('--import'));

/** The flags that a thread still needs: permissions, TLS and its certificates, name resolution, warnings and profiles. */
const KEPT_FLAG =
  /^--((experimental-)?permission|allow-|tls-(min|max|keylog)|(no-)?use-system-ca|dns-result-order|(no-)?network-family-|no-(warnings|deprecation)|disable-warning|(cpu|heap)-prof)/;

/** A flag's value may be the next word. */
function keptFlags(words: readonly string[]): string[] {
  let isKept = false;
  return words.filter((word) => {
    const bare = word.replace(/^"/, '');
    if (bare.startsWith('-')) isKept = KEPT_FLAG.test(bare);
    return isKept;
  });
}

/** Under `node --watch`, this variable makes a thread report its modules on `parentPort`, amid our own messages. */
function unwatched(): NodeJS.ProcessEnv {
  const { WATCH_REPORT_DEPENDENCIES: _, ...env } = process.env;
  return env;
}

/**
 * A Worker runs the process's preloads unless it has flags of its own. Those cannot be all the others, because it
 * refuses any that concern the whole process.
 */
function withoutPreloads(): WorkerOptions {
  const words = process.env.NODE_OPTIONS?.match(/(?:"(?:\\.|[^"\\])*"|[^\s"])+/g) ?? [];
  return { execArgv: keptFlags(process.execArgv), env: { ...unwatched(), NODE_OPTIONS: keptFlags(words).join(' ') } };
}

/** For system/clocks.ts. It is taken anew for each thread, because the wall clock may have jumped. */
function passClockOffset(): void {
  // Date.now() rounds down, by half a millisecond on average.
  setEnvironmentData('ringshard:clock-offset', Date.now() + 0.5 - Number(process.hrtime.bigint()) / 1e6);
}

export function startThread(text: string, options: WorkerOptions): Worker {
  if (bun !== undefined || deno !== undefined) passClockOffset();
  if (bun !== undefined) return startParkingThread(text, options);
  // The preloads of `ringshard serve` are meant for the server (cli/serve.ts). Any others are the host program's.
  const isStandalone = isMainThread && getEnvironmentData('ringshard:standalone') === true;
  if (deno !== undefined) return new Worker(text, { ...options, eval: true });
  if (!isStandalone) return new Worker(text, { ...options, ...withoutPreloads(), eval: true });
  if (!isPreloaded) return new Worker(text, { ...options, env: unwatched(), eval: true });
  return new Worker(new URL(`data:text/javascript,${encodeURIComponent(text)}`), { ...options, env: unwatched() });
}
