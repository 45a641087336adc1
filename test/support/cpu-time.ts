/** A setup file that measures each test file's CPU time on Linux, for scripts/ci/cpu-reporter.mjs. */
import { existsSync, readFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';
import { beforeAll } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    /** Of a test file: loading and running it. */
    cpuSeconds?: number;
  }
}

/** A worker runs one file at a time. If it is a thread, the process's time would include other workers' files. */
const STAT = isMainThread ? '/proc/self/stat' : '/proc/thread-self/stat';
const TICKS_PER_SECOND = 100;

/** The worker's time. That of a process includes its threads, and the child processes that have exited. */
function secondsSoFar(): number {
  // The fields after the program's name, which may contain spaces. See utime, stime, cutime and cstime in proc(5).
  const fields = readFileSync(STAT, 'latin1').split(') ').at(-1)?.split(' ') ?? [];
  return fields.slice(11, isMainThread ? 15 : 13).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND;
}

if (existsSync(STAT)) {
  const start = secondsSoFar();
  // The first hook's cleanup runs last, when the file has stopped its servers.
  // biome-ignore lint/correctness/noEmptyPattern: vitest demands a pattern, from which it reads the fixtures
  beforeAll(({}, file) => () => {
    file.meta.cpuSeconds = secondsSoFar() - start;
  });
}
