/** Test configuration: in-process tests run first, then those that spawn processes. */
import { defineConfig } from 'vitest/config';

// Node.js 20 parses these certificates at every start, which triples its cost. The tests stay on loopback.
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

export default defineConfig({
  test: {
    projects: [
      {
        test: {
          ...THREADS,
          name: 'inside',
          include: ['test/{unit,golden,fuzz}/**/*.test.ts'],
          exclude: MUCH_GARBAGE,
          sequence: { groupOrder: 0 },
        },
      },
      {
        // These cause many full garbage collections, which are slow in a thread that has loaded all other modules.
        test: { ...THREADS, name: 'garbage', include: MUCH_GARBAGE, sequence: { groupOrder: 1 } },
      },
      {
        // These tests often wait for the servers, browsers and load generators that they spawn.
        test: {
          ...COMMON,
          name: 'outside',
          include: ['test/{integration,ecosystem,browser,bench,released}/**/*.test.ts'],
          maxWorkers: 4,
          sequence: { groupOrder: 2 },
        },
      },
    ],
  },
});
