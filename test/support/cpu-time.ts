/** A setup file that measures each test file's CPU time on Linux, for scripts/ci/cpu-reporter.mjs. */
import { existsSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';
import { beforeAll } from 'vitest';
import { endedChildrenCpuSeconds, ownCpuSeconds } from '../../bench/support/process-stats.js';

declare module 'vitest' {
  interface TaskMeta {
    /** Of a test file: loading and running it. */
    cpuSeconds?: number;
  }
}

/** A worker runs one file at a time. If it is a thread, the process's time would include other workers' files. */
function secondsSoFar(): number {
  return isMainThread ? ownCpuSeconds('self') + (endedChildrenCpuSeconds() ?? 0) : ownCpuSeconds('thread-self');
}

if (existsSync('/proc/thread-self/stat')) {
  const start = secondsSoFar();
  // The first hook's cleanup runs last, when the file has stopped its servers.
  // biome-ignore lint/correctness/noEmptyPattern: vitest demands a pattern, from which it reads the fixtures
  beforeAll(({}, file) => () => {
    file.meta.cpuSeconds = secondsSoFar() - start;
  });
}
