/** Test configuration: in-process tests run first, then those that spawn processes, then the long ones. */
import { defineConfig } from 'vitest/config';

// Node.js 20 parses these certificates whenever it starts, which triples its start time. No test needs them.
delete process.env.NODE_EXTRA_CA_CERTS;

const COMMON = {
  // Generous, because the machine may be busy. They only catch hangs.
  testTimeout: 120_000,
  hookTimeout: 120_000,
  expect: { poll: { timeout: 60_000 } },
  // A worker runs many files and loads each module once. Most files run faster than their modules load.
  isolate: false,
  // Node loads compiled code itself. Vite would transform it again, and make every use of an import a getter call.
  server: { deps: { external: [/\/dist\/.*\.js$/] } },
};
const THREADS = { ...COMMON, pool: 'threads', maxWorkers: 2 } as const;
const MUCH_GARBAGE = ['test/unit/load/engine/*.test.ts', 'test/simulation/**/*.test.ts'];
/** These often wait for the servers, browsers and load generators that they spawn. */
const PROCESSES = { ...COMMON, maxWorkers: 4 };
/** Costly tests of the benchmarks, and of behaviour that others cover in part. On a slow machine CI may cut them short. */
const LONG = [
  'test/bench/*.test.ts',
  'test/fuzz/restarts/*.test.ts',
  'test/integration/{log-memory,spare-memory}.test.ts',
  'test/integration/cluster/{shard-counts,torture}.test.ts',
];

export default defineConfig({
  test: {
    projects: [
      {
        test: {
          ...THREADS,
          name: 'inside',
          include: ['test/{unit,golden,fuzz}/**/*.test.ts'],
          exclude: [...MUCH_GARBAGE, ...LONG],
          sequence: { groupOrder: 0 },
        },
      },
      {
        // These cause many full garbage collections, which are slow in a thread that has loaded all other modules.
        test: { ...THREADS, name: 'garbage', include: MUCH_GARBAGE, sequence: { groupOrder: 1 } },
      },
      {
        test: {
          ...PROCESSES,
          name: 'outside',
          include: ['test/{integration,ecosystem,browser,released}/**/*.test.ts'],
          exclude: LONG,
          sequence: { groupOrder: 2 },
        },
      },
      { test: { ...PROCESSES, name: 'long', include: LONG, sequence: { groupOrder: 3 } } },
    ],
  },
});
