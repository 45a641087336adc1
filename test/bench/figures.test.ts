/** Smoke test of bench:figures. test/unit/project/figures.test.ts checks the documents. */

import { expect, it } from 'vitest';
import { documentsOf } from '../../bench/figures/documents.js';
import { loadStored } from '../../bench/figures/files.js';
import type { Stored } from '../../bench/figures/measured.js';
import { PARTS, type Part } from '../../bench/figures/parts.js';
import { IS_THOROUGH } from '../support/seed.js';
import { LIMIT_MS, runBench } from './run-bench.js';

async function smokePageOf(names: string): Promise<string> {
  const before = loadStored();
  const { json } = await runBench<{ parts: Stored }>('figures', ['--smoke', '--only', names]);
  expect(loadStored()).toEqual(before);
  return documentsOf(json.parts, '')['docs/performance.md'] as string;
}

it.each(Object.entries<Part>(PARTS))('the benchmark of %s accepts its arguments', async (_, { command, size = '' }) => {
  const [folder, ...args] = `${command} ${size}`.trim().split(' ');
  const { COMMAND_LINE } = await import(`../../bench/${folder}/options.ts`);
  expect(() => COMMAND_LINE.read(args)).not.toThrow();
});

it.runIf(IS_THOROUGH)('the parts fill their rows, and a smoke run stores nothing', { timeout: LIMIT_MS }, async () => {
  const page = await smokePageOf('json-long,search');
  expect(page.match(/^## .*/gm)).toEqual(['## Long JSON commands', '## Search', '## Method']);
  expect(page.match(/^\| (FLAT|HNSW), .* 100 % \|/gm)).toHaveLength(6);
  expect(page.match(/^\| [^|]*JSON[^|]* \| [\d.,]+ ms/gm)).toHaveLength(4);
});

it.runIf(IS_THOROUGH)('the part on I/O threads fills its rows', { timeout: LIMIT_MS }, async () => {
  expect(await smokePageOf('threads')).toMatch(/^\| through sockets \| [\d.]+x/m);
});
