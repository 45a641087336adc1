/** Test configuration: in-process tests run first, then those that spawn processes. */
import { defineConfig } from 'vitest/config';

/** Generous, because the machine may be busy. They only catch hangs. */
const LIMITS = { testTimeout: 120_000, hookTimeout: 120_000, expect: { poll: { timeout: 60_000 } } };
const SHARED_THREADS = { ...LIMITS, pool: 'threads', isolate: false, maxWorkers: 2 } as const;
const MUCH_GARBAGE = ['test/unit/load/engine/*.test.ts', 'test/simulation/**/*.test.ts'];

export default defineConfig({
  test: {
    projects: [
      {
        // Shared threads load each module once. Most of these files run faster than a new process would start.
        test: {
          ...SHARED_THREADS,
          name: 'inside',
          include: ['test/{unit,golden,fuzz}/**/*.test.ts'],
          exclude: MUCH_GARBAGE,
          sequence: { groupOrder: 0 },
        },
      },
      {
        // These cause many full garbage collections, which are slow in a thread that has loaded all other modules.
        test: { ...SHARED_THREADS, name: 'garbage', include: MUCH_GARBAGE, sequence: { groupOrder: 1 } },
      },
      {
        // These tests mostly wait for the servers, browsers and load generators that they spawn.
        test: {
          ...LIMITS,
          name: 'outside',
          include: ['test/{integration,ecosystem,browser,bench,released}/**/*.test.ts'],
          maxWorkers: 4,
          sequence: { groupOrder: 2 },
        },
      },
    ],
  },
});
