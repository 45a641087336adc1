/**
 * Preloaded into every thread of the server. Records the CPU time of the longest step: an event-loop iteration of the
 * acceptor or of the consensus thread, or a round of a shard's duty cycle. SIGUSR2 prints the maxima and the number of
 * the acceptor's full garbage collections, and resets them.
 */
import { constants, PerformanceObserver } from 'node:perf_hooks';
import { getEnvironmentData, isMainThread, setEnvironmentData, threadId, workerData } from 'node:worker_threads';
import { ORDER } from '../../dist/engine/layout/control.js';
import { CONTROL } from '../../dist/engine/layout/memory.js';

const THREADS_MAX = 256;
// Otherwise the shards' rounds would count as steps of the acceptor.
if (isMainThread) process.argv.push('--debug-shard-threads', 'yes');
if (isMainThread) setEnvironmentData('steps', new SharedArrayBuffer(4 * THREADS_MAX));
/** Microseconds: the acceptor's, the consensus thread's, then the shards'. */
const longest = new Uint32Array(getEnvironmentData('steps'));
const isConsensus = workerData?.settings?.fsync !== undefined;
const place = isMainThread ? 0 : isConsensus ? 1 : 1 + threadId;

function cpuMicros() {
  const { user, system } = process.threadCpuUsage();
  return user + system;
}

let since = cpuMicros();

function endStep() {
  const now = cpuMicros();
  longest[place] = Math.max(longest[place], now - since);
  since = now;
}

function endIteration() {
  endStep();
  // An unreferenced immediate runs once per iteration, but lets the loop sleep.
  setImmediate(endIteration).unref();
}

if (isMainThread) {
  endIteration();
  let reports = 0;
  let collections = 0;
  new PerformanceObserver((list) => {
    collections += list.getEntries().filter(({ detail }) => detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR).length;
  }).observe({ type: 'gc' });
  process.on('SIGUSR2', () => {
    endStep();
    const results = [longest[0], Math.max(...longest.subarray(2)), longest[1], collections];
    process.stdout.write(`steps ${++reports}: ${results.join(' ')}\n`);
    collections = 0;
    longest.fill(0);
    since = cpuMicros();
  });
} else if (isConsensus) {
  endIteration();
} else {
  // The shard's code is bundled and cannot be wrapped, but each round starts by reading its order.
  const { load } = Atomics;
  Atomics.load = (words, index) => {
    if (index === (CONTROL + ORDER) >> 2) endStep();
    return load(words, index);
  };
}
