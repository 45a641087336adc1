/** The young generation is sized with a flag of V8, which each release of Node.js may treat differently. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
// @ts-expect-error scripts are plain JavaScript
import { programOf } from '../../scripts/ci/node-versions.mjs';

const PROGRAM = fileURLToPath(new URL('../fixtures/young-generation.mjs', import.meta.url));

describe.each([20, 22, 24, 26])('on Node.js %i', (version) => {
  const node = process.version.startsWith(`v${version}.`) ? process.execPath : programOf(version);

  it.runIf(existsSync(node)).each([
    ['limited', '', 'small'],
    ['limited', '--max-semi-space-size=16', 'large'],
    ['costly', '', 'large'],
    ['allowed', '', 'large'],
    ['embedded', '', 'large'],
  ])('%s, with the flags "%s", it is %s', async (state, NODE_OPTIONS, stdout) => {
    const options = { env: { ...process.env, NODE_OPTIONS }, timeout: 60_000 };
    expect(await promisify(execFile)(node, [PROGRAM, state], options)).toEqual({ stdout, stderr: '' });
  });
});
