/**
 * Preloaded into every thread of the server. Records the CPU time of the longest step: an event-loop iteration of the
 * acceptor, or a round of a shard's duty cycle. SIGUSR2 prints the maxima and resets them.
 */
import { openSync, readSync } from 'node:fs';
import { getEnvironmentData, isMainThread, setEnvironmentData, threadId } from 'node:worker_threads';
import { HEARTBEAT } from '../../dist/engine/layout/control.js';
import { CONTROL } from '../../dist/engine/layout/memory.js';

const THREADS_MAX = 256;
if (isMainThread) setEnvironmentData('steps', new SharedArrayBuffer(4 * THREADS_MAX));
/** Microseconds, by thread id. The acceptor's is 0. */
const longest = new Uint32Array(getEnvironmentData('steps'));
const schedstat = openSync('/proc/thread-self/schedstat');
const text = Buffer.alloc(64);

/** This thread's CPU time. Node.js 20 has no `process.threadCpuUsage`. */
function cpuMicros() {
  // getrusage makes the kernel update the counter, which otherwise advances only at timer ticks.
  process.cpuUsage();
  return Number.parseInt(text.toString('latin1', 0, readSync(schedstat, text, 0, text.length, 0)), 10) / 1000;
}

let since = cpuMicros();

function endStep() {
  const now = cpuMicros();
  longest[threadId] = Math.max(longest[threadId], now - since);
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
  process.on('SIGUSR2', () => {
    endStep();
    process.stdout.write(`steps ${++reports}: ${longest[0]} ${Math.max(...longest.subarray(1))}\n`);
    longest.fill(0);
    since = cpuMicros();
  });
} else {
  // The shard's code is bundled and cannot be wrapped, but each round starts by incrementing its heartbeat.
  const { add } = Atomics;
  Atomics.add = (words, index, value) => {
    if (index === (CONTROL + HEARTBEAT) >> 2) endStep();
    return add(words, index, value);
  };
}
