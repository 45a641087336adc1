/**
 * Starts a Worker from a source string. Every thread of the bundle starts this way. This file must import nothing from
 * dist: esbuild would initialize that lazily, and common-js.mjs would export its constants before they are set.
 */
import { setEnvironmentData, Worker } from 'node:worker_threads';
import { startParkingThread } from './parking-thread.mjs';

const { bun, deno } = process.versions;
/** Node ignores `--import` in `eval` workers. It honours it in data: URL workers, which start slightly slower. */
const isPreloaded = [...process.execArgv, process.env.NODE_OPTIONS].some((words) => words?.includes('--import'));

/** For ring/clocks.ts. It is taken anew for each thread, because the wall clock may have jumped. */
function passClockOffset() {
  // Date.now() rounds down, by half a millisecond on average.
  setEnvironmentData('ringshard:clock-offset', Date.now() + 0.5 - Number(process.hrtime.bigint()) / 1e6);
}

export function startThread(text, options) {
  if (bun !== undefined || deno !== undefined) passClockOffset();
  if (bun !== undefined) return startParkingThread(text, options);
  if (!isPreloaded || deno !== undefined) return new Worker(text, { ...options, eval: true });
  return new Worker(new URL(`data:text/javascript,${encodeURIComponent(text)}`), options);
}
