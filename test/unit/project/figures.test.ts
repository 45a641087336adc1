/** The published figures are those that bench:figures has stored. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { documentsOf } from '../../../bench/figures/documents.js';
import { loadStored } from '../../../bench/figures/files.js';
import type { Measured } from '../../../bench/figures/measured.js';
import { PART_NAMES } from '../../../bench/figures/parts.js';
import type { Metric } from '../../../bench/support/metrics.js';

const read = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
const stored = loadStored();
const measured = stored.requests as Measured;

it.each(Object.entries(documentsOf(stored, read('README.md'))))(
  '%s is what `npm run bench -- figures --stored` writes',
  (path, text) => expect(read(path)).toBe(text),
);

const metric = (id: string, unit: Metric['unit'], samples: Metric['samples']): Metric => {
  return { id, unit, samples, group: '', label: '', bounded: [] };
};

it('divides the medians, so that a ratio agrees with the figures of ringshard and the better peer', () => {
  const metrics = [
    metric('log/SET-p1/per-second', 'per second', {
      redis: [90, 90, 90],
      valkey: [100, 200, 400],
      ringshard: [100, 150, 50],
    }),
    metric('log/SET-p1/cpu', 'us', { redis: [2, 2, 2], valkey: [3, 3, 3], ringshard: [5, 6, 9] }),
  ];
  const documents = documentsOf({ requests: { ...measured, metrics } }, '');
  expect(documents['docs/performance.md']).toContain(
    '| SET, 50 clients |  |  | **0.50x** (100/s) | **3.00x** (6 us) |',
  );
  expect(documents['docs/performance.svg']).toContain('>0.50x<');
});

it('names each machine once, and says so if the parts ran on several', () => {
  const on = (cpu: string): Measured => ({ ...measured, machine: { ...measured.machine, cpu } });
  const pageOf = (cpu: string) =>
    documentsOf({ requests: on('Alpha'), replicated: on(cpu) }, '')['docs/performance.md'];
  expect(pageOf('Alpha')?.match(/^.*Alpha/gm)).toEqual(['The machine: Alpha']);
  expect(pageOf('Beta')).toMatch(/one of these machines.*\n\n1\. Alpha, .*\n2\. Beta, .*\n\n/);
  expect(pageOf('Beta')).toContain('on [machine 2](#method) by `npm run bench -- figures --only replicated`');
});

it("has a figure for each of the README's nine rows, and changes nothing around them", () => {
  const readme = documentsOf(stored, 'Before.\n<!-- figures -->\nold\n<!-- /figures -->\nAfter.\n')['README.md'];
  expect(readme).toMatch(/^Before\.\n<!-- figures -->\n\|.*\.\n<!-- \/figures -->\nAfter\.\n$/s);
  expect(readme?.match(/^\| .* \| \**\d/gm)).toHaveLength(9);
});

it('opens with ratios that the sections have too', () => {
  const [opening = '', ...sections] = documentsOf(stored, '')['docs/performance.md']?.split(/^## /m) ?? [];
  expect(opening.match(/^- /gm)).toHaveLength(6);
  expect(opening.split('\n').length).toBeLessThan(30);
  for (const ratio of opening.match(/\d+\.\d+x/g) ?? []) expect(sections.join()).toContain(ratio);
});

it("names each part in one section's command", () => {
  const page = documentsOf(stored, '')['docs/performance.md'];
  const named = page?.match(/(?<=figures --only )[\w,-]+/g)?.flatMap((parts) => parts.split(','));
  expect(named?.sort()).toEqual([...PART_NAMES].sort());
});

it('leads with the real cache, shows its caveats, and leaves out what is not stored', () => {
  const metrics: Metric[] = [
    { ...metric('misses', 'percent', { redis: [30], valkey: [20], memcached: [10], ringshard: [15] }), better: 'less' },
    metric('p99', 'us', { redis: [200], valkey: [400], memcached: [100], ringshard: [300] }),
  ];
  const real = { ...measured, metrics, caveats: ['The generator was late.'] };
  const documents = documentsOf({ real, requests: measured }, read('README.md'));
  const page = documents['docs/performance.md'];
  expect(page?.match(/(?<=^## ).*/gm)).toEqual(['A real cache', 'One node', 'Method']);
  expect(page).toContain('| **1.50x** (300 us) | 200 us | 400 us | 100 us |\n\nThe generator was late.');
  expect(page?.match(/^- .*?\]/gm)).toEqual(['- **[Pipelines keep up, and single requests are slower.]']);
  expect(documents['README.md']).toContain('| miss ratio, with values that do not compress | **15 %** | 20 % |\n');
});
