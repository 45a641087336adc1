/** Test configuration: in-process tests run first, then those that spawn processes. */
import { defineConfig } from 'vitest/config';

/** Generous, because the machine may be busy. They only catch hangs. */
const LIMITS = { testTimeout: 120_000, hookTimeout: 120_000, expect: { poll: { timeout: 60_000 } } };
const SHARED_THREADS = { ...LIMITS, pool: 'threads', isolate: false, maxWorkers: 2 } as const;
const MANY_MEMORIES = 'test/unit/load/engine/*.test.ts';

export default defineConfig({
  test: {
    projects: [
      {
        // Shared threads load each module once. Most of these files run faster than a new process would start.
        test: {
          ...SHARED_THREADS,
          name: 'inside',
          include: ['test/{unit,golden,fuzz,simulation}/**/*.test.ts'],
          exclude: [MANY_MEMORIES],
          sequence: { groupOrder: 0 },
        },
      },
      {
        // Each new WebAssembly memory causes a full garbage collection, which is slow in a thread with many modules.
        test: { ...SHARED_THREADS, name: 'memories', include: [MANY_MEMORIES], sequence: { groupOrder: 1 } },
      },
      {
        // These tests mostly wait for the servers, browsers and load generators that they spawn.
        test: {
          ...LIMITS,
          name: 'outside',
          include: ['test/{integration,ecosystem,browser,bench,released}/**/*.test.ts'],
          maxWorkers: 3,
          sequence: { groupOrder: 2 },
        },
      },
    ],
  },
});
