/** The test projects, in the order in which they run. `npm test` runs those named quick-*, unless it is given files. */
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { LONGEST, QUICK_SERVERS, SLOW_UNITS } from './test/tiers.mjs';

// Each process would parse these certificates, and no test needs them.
delete process.env.NODE_EXTRA_CA_CERTS;

/**
 * Tests name modules in `src`, for their types, and get the build's copy in `dist`, which Node loads itself. Vite would
 * transform each source in every run, and make every use of an import a getter call. Pages are not compiled one by one.
 */
const COMPILED = {
  find: /^(?:\.\.\/)+src\/(?!.*\bbrowser\/)(.+\.js)$/,
  replacement: `${join(import.meta.dirname, 'dist')}/$1`,
};

const COMMON = {
  alias: [COMPILED],
  // Generous, because the machine may be busy. They only catch hangs.
  testTimeout: 120_000,
  hookTimeout: 120_000,
  expect: { poll: { timeout: 60_000 } },
  // A worker runs many files and loads each module once. Most files run faster than their modules load.
  isolate: false,
  server: { deps: { external: [/\/dist\/.*\.js$/] } },
  setupFiles: ['test/support/cpu-time.ts', 'test/support/setup.ts'],
};
/** Some of these tests need the larger stack of a thread. */
const THREADS = { ...COMMON, pool: 'threads', maxWorkers: 2 } as const;
/** These often wait for the servers, browsers and load generators that they spawn. */
const PROCESSES = { ...COMMON, maxWorkers: 4, globalSetup: ['test/support/code-cache/index.ts'] };
const WITH_PEERS = { ...PROCESSES, globalSetup: [...PROCESSES.globalSetup, 'test/support/print-peers.ts'] };

/** These cause many full garbage collections, which are slow in a thread that has loaded all other modules. */
const MUCH_GARBAGE = ['test/unit/cli/load/engine/*.test.ts', 'test/simulation/**/*.test.ts'];
/** These redirect the connections of their process for good, so no other file may run in it afterwards. */
const REDIRECTING = ['test/integration/embed/faults.test.ts'];
/** Split units give up their locks by the clock, and take turns in many round trips. Busy neighbours would starve them. */
const CONTENDED = ['test/fuzz/split/isolation.test.ts', 'test/integration/groups/isolation.test.ts'];
const allIn = (folders: string) => `test/${folders}/**/*.test.ts`;

/** Each stage begins when the one before it has ended, and its last files leave workers idle: so there are few stages. */
const STAGES = [
  [{ ...THREADS, name: 'quick-units', include: [allIn('{unit,golden}')], exclude: [...SLOW_UNITS, ...MUCH_GARBAGE] }],
  [{ ...PROCESSES, name: 'quick-servers', include: QUICK_SERVERS }],
  [
    {
      ...THREADS,
      name: 'units',
      include: [...SLOW_UNITS, allIn('fuzz')],
      exclude: [allIn('fuzz/{restarts,modes,redis,search,split}')],
    },
    { ...THREADS, name: 'garbage', include: MUCH_GARBAGE },
  ],
  [
    {
      ...WITH_PEERS,
      name: 'servers',
      include: [allIn('{integration,ecosystem,browser,fuzz/restarts,fuzz/modes,fuzz/redis,fuzz/search,fuzz/split}')],
      exclude: [...QUICK_SERVERS, ...REDIRECTING, ...CONTENDED],
    },
    { ...PROCESSES, name: 'redirecting', include: REDIRECTING, isolate: true },
    { ...PROCESSES, name: 'bench', include: [allIn('bench')] },
  ],
  [
    // One at a time: these start several clusters at once, some on fixed ports.
    { ...PROCESSES, name: 'released', include: [allIn('released')], maxWorkers: 1 },
    { ...PROCESSES, name: 'contended', include: CONTENDED, maxWorkers: 1 },
  ],
];

/** In a fresh clone vitest knows no durations, and sorts by size. A long file that began last would end alone. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isLong = ({ moduleId }: TestSpecification) => Number(LONGEST.some((name) => moduleId.endsWith(name)));
    return (await super.sort(files)).sort((a, b) => isLong(b) - isLong(a));
  }
}

const REPORTERS = ['default', './scripts/ci/failure-reporter.mjs', './scripts/ci/cpu-reporter.mjs'];

export default defineConfig({
  test: {
    reporters: process.env.CI_REPORT === undefined ? REPORTERS : [...REPORTERS, './scripts/ci/reporter.mjs'],
    sequence: { sequencer: LongestFirst },
    projects: STAGES.flatMap((stage, i) =>
      stage.map((project) => ({ test: { ...project, sequence: { groupOrder: i + 1 } } })),
    ),
  },
});
