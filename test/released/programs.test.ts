/** Programs written against earlier releases must keep working unchanged. */
import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { CHECK_MS, runCheck } from './run-check.js';

const PROGRAMS = new URL('./programs/', import.meta.url);

it.each(readdirSync(PROGRAMS))('%s works', { timeout: CHECK_MS }, async (name) => {
  const { code, said } = await runCheck(new URL(name, PROGRAMS));
  // CI reads the cause in the error's message, which an assertion would shorten.
  if (code !== 0) throw new Error(said || `the program has ended with ${code}`);
  expect(said).toContain('works');
});
