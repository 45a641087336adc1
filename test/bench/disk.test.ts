/** Smoke test of bench:disk, and of the section that is made from it. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { diskSection } from '../../bench/figures/disk-section.js';
import { measuredOf } from '../../bench/figures/measured.js';
import { IS_THOROUGH } from '../support/seed.js';
import { LIMIT_MS, runBench, sampled } from './run-bench.js';

it.runIf(IS_THOROUGH)('bench:disk measures each part', { timeout: LIMIT_MS }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ringshard-traces-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  // A loop over twice the memory, with a few keys that never return.
  const lines = Array.from({ length: 4000 }, (_, i) => `k${i % 100 === 0 ? i : i % 2000},8000`);
  writeFileSync(join(folder, 'loop.8mb.2000.csv'), `key,size\n${lines.join('\n')}\n`);
  writeFileSync(join(folder, 'values'), lines.join().repeat(5));
  const { json } = await runBench('disk', ['--smoke', '--traces', folder, '--values', folder]);
  const misses = sampled(json, 'traces/misses');
  expect(misses.ringshard).toBeLessThan(misses['no-file'] as number);
  expect(sampled(json, 'trace/loop/written').ringshard).toBeGreaterThan(0);
  expect(sampled(json, 'slow/p90')['slow-disk']).toBeGreaterThan(0);
  const section = diskSection({ disk: measuredOf(json) });
  for (const text of ['| miss ratio |', '| written per lookup |', 'with a quick disk', 'The file adds'])
    expect(section).toContain(text);
});
