/** The young generation is sized with a flag of V8, which each release of Node.js may treat differently. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

const PROGRAM = join(import.meta.dirname, '../fixtures/young-generation.mjs');

it.each([
  ['limited', '', 'small'],
  ['limited', '--max-semi-space-size=16', 'large'],
  ['costly', '', 'large'],
  ['allowed', '', 'large'],
  ['embedded', '', 'large'],
])('%s, with the flags "%s", it is %s', async (state, NODE_OPTIONS, stdout) => {
  const options = { env: { ...process.env, NODE_OPTIONS }, timeout: 60_000 };
  expect(await promisify(execFile)(process.execPath, [PROGRAM, state], options)).toEqual({ stdout, stderr: '' });
});
