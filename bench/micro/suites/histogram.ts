/** Records latencies in a histogram, as a load generator does for every reply. */
import { createHistogram } from 'node:perf_hooks';
import { build, initWebAssemblySync } from 'hdr-histogram-js';
import { compileLoadEngine, LoadEngine } from '../../support/built.js';
import { Random } from '../../support/requests.js';
import type { Case, Settings, Suite } from '../suite.js';

/** Values per run. */
const COUNT = 1024;
const SEED = 9;
/** Common range and precision: 1 us to one minute, three significant digits. */
const LOWEST_US = 1;
const HIGHEST_US = 60_000_000;
const DIGITS = 3;
const STEPS = 2 ** 32;

interface Recorder {
  readonly name: string;
  record(us: number): void;
  /** Number of recorded values. */
  count(): number;
  destroy?(): void;
}

/** The first is the baseline. */
const RECORDERS: readonly (() => Recorder)[] = [
  ours,
  () => hdr('hdr-histogram-js, WebAssembly', true),
  () => hdr('hdr-histogram-js, JavaScript', false),
  perfHooks,
];

export function histogramSuites(_settings: Settings): (() => Suite)[] {
  return [
    () => ({
      name: `Recording latencies with ${DIGITS} significant digits`,
      item: 'value',
      cases: RECORDERS.map((make) => () => caseOf(make())),
    }),
  ];
}

function caseOf(recorder: Recorder): Case {
  const values = latencies();
  let runs = 0;
  return {
    name: recorder.name,
    items: COUNT,
    run: () => {
      for (let i = 0; i < COUNT; i++) recorder.record(values[i] as number);
      runs++;
    },
    close: async () => {
      const count = recorder.count();
      recorder.destroy?.();
      if (count !== runs * COUNT) throw new Error(`${recorder.name}: ${count} values of ${runs * COUNT}`);
    },
  };
}

/** Roughly log-normal latencies with a median of 150 us. A sum of 12 uniform numbers approximates a normal one. */
function latencies(): number[] {
  const random = new Random(SEED);
  const uniform = () => random.below(STEPS) / STEPS;
  return Array.from({ length: COUNT }, () => {
    const normal = Array.from({ length: 12 }, uniform).reduce((sum, n) => sum + n, -6);
    return Math.min(HIGHEST_US, Math.max(LOWEST_US, Math.round(150 * Math.exp(normal))));
  });
}

/** Pays for a JavaScript-to-Wasm call per value, which a real load test does not. */
function ours(): Recorder {
  const { exports, words } = new LoadEngine(compileLoadEngine(), () => {});
  exports.initRecorder(1);
  const buffer = exports.allocate(exports.cellCount() * 8) >>> 0;
  return {
    name: 'ours (load engine)',
    record: (us) => exports.record(0, 0, us),
    count: () => {
      const pairs = exports.drainHistogram(0, 0, buffer);
      let count = 0;
      for (let i = 0; i < pairs; i++) count += words[(buffer >> 2) + 2 * i + 1] as number;
      return count;
    },
  };
}

function hdr(name: string, useWebAssembly: boolean): Recorder {
  if (useWebAssembly) initWebAssemblySync();
  const histogram = build({
    useWebAssembly,
    bitBucketSize: 32,
    autoResize: false,
    lowestDiscernibleValue: LOWEST_US,
    highestTrackableValue: HIGHEST_US,
    numberOfSignificantValueDigits: DIGITS,
  });
  return {
    name,
    record: (us) => histogram.recordValue(us),
    count: () => histogram.totalCount,
    destroy: () => histogram.destroy(),
  };
}

function perfHooks(): Recorder {
  const histogram = createHistogram({ lowest: LOWEST_US, highest: HIGHEST_US, figures: DIGITS });
  return {
    name: 'createHistogram of node:perf_hooks',
    record: (us) => histogram.record(us),
    count: () => histogram.count,
  };
}
