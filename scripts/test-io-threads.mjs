/**
 * `npm run test:io-threads`: runs tests with all TCP connections on an I/O thread.
 * Without arguments these are the integration tests and the fuzzers. `--short` selects those that are about
 * connections, `--redis ARGUMENTS` runs Redis's suite, and other arguments go to vitest.
 */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { CONNECTIONS } from '../test/tiers.mjs';

const ROOT = join(import.meta.dirname, '../');
const ALL = ['test/integration/', 'test/fuzz/'];

function argumentsFor([first, ...rest]) {
  if (first === '--redis') return ['scripts/test-redis.mjs', ...rest];
  const given = first === undefined ? ALL : [...(first === '--short' ? CONNECTIONS : [first]), ...rest];
  return ['node_modules/vitest/vitest.mjs', 'run', ...given];
}

const env = { ...process.env, RINGSHARD_IO_THREADS: '2' };
process.exitCode =
  spawnSync(process.execPath, argumentsFor(process.argv.slice(2)), { cwd: ROOT, env, stdio: 'inherit' }).status ?? 1;
