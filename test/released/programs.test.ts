/** A program written against the last release must keep working, changed only by the steps in upgrades.md. */
import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { CHECK_MS, runCheck } from './run-check.js';

const PROGRAMS = new URL('./programs/', import.meta.url);

it.each(readdirSync(PROGRAMS))('%s works', { timeout: CHECK_MS }, async (name) => {
  const { code, said } = await runCheck(new URL(name, PROGRAMS));
  expect({ code, said }, said).toEqual({ code: 0, said: expect.stringContaining('works') });
});
