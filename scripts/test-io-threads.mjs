/**
 * `npm run test:io-threads`: runs tests on the newest Node.js (`npm run nodes`), with all TCP connections on an I/O
 * thread. Without arguments these are the integration tests and the fuzzers. `--short` selects those that are about
 * connections, `--redis ARGUMENTS` runs Redis's suite, and other arguments go to vitest.
 */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { CONNECTIONS } from '../test/tiers.mjs';
import { MAJORS, programOf } from './ci/node-versions.mjs';

const ROOT = fileURLToPath(new URL('../', import.meta.url));
const ALL = ['test/integration/', 'test/fuzz/'];

function argumentsFor([first, ...rest]) {
  if (first === '--redis') return ['scripts/test-redis.mjs', ...rest];
  const given = first === undefined ? ALL : [...(first === '--short' ? CONNECTIONS : [first]), ...rest];
  return ['node_modules/vitest/vitest.mjs', 'run', ...given];
}

const node = programOf(MAJORS.at(-1));
if (!existsSync(node)) {
  console.error(`Node.js ${MAJORS.at(-1)} is missing: install it with npm run nodes`);
  process.exit(1);
}
const env = {
  ...process.env,
  PATH: dirname(node) + delimiter + process.env.PATH,
  RINGSHARD_IO_THREADS: '2',
  RINGSHARD_IO_THREADS_MIN_CLIENTS: '0',
};
process.exitCode =
  spawnSync(node, argumentsFor(process.argv.slice(2)), { cwd: ROOT, env, stdio: 'inherit' }).status ?? 1;
