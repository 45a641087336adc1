/** Programs written against earlier releases must keep working unchanged. */
import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { CHECK_MS, runCheck } from './run-check.js';

const PROGRAMS = new URL('./programs/', import.meta.url);

it.each(readdirSync(PROGRAMS))('%s works', { timeout: CHECK_MS }, async (name) => {
  expect(await runCheck(new URL(name, PROGRAMS))).toEqual({ code: 0, said: expect.stringContaining('works') });
});
