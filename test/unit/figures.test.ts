/** The published figures are those that bench:figures has stored. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { documentsOf } from '../../bench/figures/documents.js';
import { type Measured, toStore } from '../../bench/figures/measured.js';
import type { Metric } from '../../bench/support/metrics.js';

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const measured: Measured = JSON.parse(read('bench/figures/measured.json'));
const hits = JSON.parse(read('bench/figures/hits.json'));
const next = JSON.parse(read('bench/figures/next.json'));
const network = JSON.parse(read('bench/figures/network.json'));
const replicated = JSON.parse(read('bench/figures/replicated.json'));

it.each(Object.entries(documentsOf({ measured, hits, next, network, replicated }, read('README.md'))))(
  '%s is what `npm run bench:figures -- --stored` writes',
  (path, text) => expect(read(path)).toBe(text),
);

const metric = (id: string, unit: Metric['unit'], samples: Metric['samples']): Metric => {
  return { id, unit, samples, group: '', label: '', bounded: [] };
};

it('shows the median of the ratios to the peer that is better at each figure', () => {
  const metrics = [
    metric('log/SET-p1/per-second', 'per second', {
      redis: [90, 90, 90],
      valkey: [100, 200, 400],
      ringshard: [50, 150, 100],
    }),
    metric('log/SET-p1/cpu', 'us', { redis: [2, 2, 2], valkey: [3, 3, 3], ringshard: [5, 6, 9] }),
  ];
  const readme = 'Before.\n<!-- figures -->\nold\n<!-- /figures -->\nAfter.\n';
  const documents = documentsOf({ measured: { ...measured, metrics }, hits, next, network, replicated }, readme);
  expect(documents['docs/performance.md']).toContain(
    '| SET, 50 clients |  |  | **0.50x** (100/s) | **3.00x** (6 us) |',
  );
  expect(documents['docs/performance.svg']).toContain('>0.50x<');
  expect(documents['README.md']).toContain('| SET, 50 clients |  |  | 0.50x | 3.00x |');
  expect(documents['README.md']).toMatch(/^Before\.\n<!-- figures -->\nRatios .*\.\n<!-- \/figures -->\nAfter\.\n$/s);
});

it('compares three nodes with Redis and the floor, and a far follower with its leader', () => {
  const metrics = [
    metric('replicated/SET-p1/per-second', 'per second', { redis: [100], floor: [90], ringshard: [60] }),
    metric('replicated/SET-p1/cpu', 'us', { redis: [10], floor: [20], ringshard: [30] }),
    metric('far-reads', 'per second', { leader: [500], follower: [400] }),
  ];
  const documents = documentsOf(
    { measured, hits, next, network, replicated: { ...replicated, metrics } },
    read('README.md'),
  );
  expect(documents['README.md']).toContain('| SET, 50 clients | 0.60x | 3.00x |\n');
  expect(documents['docs/performance.md']).toContain('| **0.90x** (90/s) | **2.00x** (20 us) | 1.50x |');
  expect(documents['docs/performance.md']).toContain('**0.80x** (400/s) of the GETs');
});

it("stores no other build's samples", () => {
  const samples = { redis: [1.23456], baseline: [2], ringshard: [3] };
  expect(toStore(metric('a', 'us', samples)).samples).toEqual({ redis: [1.235], ringshard: [3] });
});
