/** The latency of each SET while the index grows from empty, which exposes rehashing pauses. */
import { createHistogram } from 'node:perf_hooks';
import { EnginePair } from '../support/engine-pair.js';
import { countText, type Unit } from '../support/format.js';
import type { Metrics } from '../support/metrics.js';
import type { Report } from '../support/report.js';
import { keyOf, Pipeline, valueText } from '../support/requests.js';
import { printProgress } from '../support/run.js';
import type { Options } from './options.js';

const LONG_US = 1000;

/** Times `insert` for each number below `count`. */
function grow(metrics: Metrics, name: string, count: number, insert: (index: number) => void): void {
  printProgress(`${name}\n`);
  const histogram = createHistogram();
  const begun = performance.now();
  let long = 0;
  let since = performance.now();
  for (let i = 0; i < count; i++) {
    insert(i);
    const now = performance.now();
    const us = (now - since) * 1000;
    histogram.record(Math.max(1, Math.round(us * 1000)));
    if (us > LONG_US) long++;
    since = performance.now();
  }
  const add = (id: string, label: string, unit: Unit, value: number) =>
    metrics.add({ id, group: 'SET latency while the index grows', label, unit, better: 'less' }, name, 0, value);
  add('p50', 'p50', 'us', histogram.percentile(50) / 1000);
  add('p9999', 'p99.99', 'us', histogram.percentile(99.99) / 1000);
  add('slowest', 'slowest', 'us', histogram.max / 1000);
  add('long', 'SETs longer than 1 ms', 'count', long);
  add('all', 'total time', 's', (performance.now() - begun) / 1000);
}

function engineInsert(count: number, valueBytes: number): (index: number) => void {
  const pair = new EnginePair();
  const pipeline = new Pipeline('SET', { prefix: 'key:', count }, [valueText(valueBytes)], 1);
  return (index) => {
    pipeline.setKey(0, index);
    const at = pair.place(pipeline.bytes);
    pair.serve(at, at + pipeline.bytes.byteLength, 0);
  };
}

function mapInsert(count: number, valueBytes: number): (index: number) => void {
  const map = new Map<string, string>();
  const keys = { prefix: 'key:', count };
  const value = valueText(valueBytes);
  return (index) => {
    map.set(keyOf(keys, index), value);
  };
}

export async function measureGrowth(options: Options, metrics: Metrics): Promise<Report> {
  const { keys = 10_000_000, value } = options;
  grow(metrics, 'clock', keys, () => {});
  grow(metrics, 'map', keys, mapInsert(keys, value));
  grow(metrics, 'engine', keys, engineInsert(keys, value));
  return {
    setup: `${countText(keys, 'key')} of 16 B set one by one, values of ${value} B`,
    columns: [
      { name: 'clock', title: 'empty loop', role: 'aside' },
      { name: 'map', title: 'Map', role: 'peer' },
      { name: 'engine', title: 'ringshard engine', role: 'ours' },
    ],
    notes: [
      'The engine frames a request, stores the item and writes the reply; the Map holds strings, all with one value.',
      'The empty loop only reads the clock, so its outliers are machine noise.',
    ],
  };
}
