/**
 * `npm run nodes`: installs the latest release of each tested Node.js major version from npm, for
 * `test/integration/node-versions.test.ts`. Reports unavailable versions and exits with 1; their tests are skipped.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { folderOf, MAJORS, PACKAGE } from './ci/node-versions.mjs';

/** Stops npm from waiting on a machine without a network. */
const LIMIT_MS = 300_000;
const QUIETLY = ['--no-save', '--no-audit', '--no-fund', '--ignore-scripts', '--fetch-retries=1', '--loglevel=error'];

async function install(major) {
  const folder = folderOf(major);
  mkdirSync(folder, { recursive: true });
  const npm = spawn('npm', ['install', '--prefix', folder, ...QUIETLY, `${PACKAGE}@${major}`], {
    stdio: ['ignore', 'ignore', 'inherit'],
    timeout: LIMIT_MS,
  });
  const [code] = await once(npm, 'close');
  console.log(
    code === 0 ? `Node.js ${major} is installed` : `Node.js ${major} is not available from npm: its tests are skipped`,
  );
  return code === 0;
}

const outcomes = await Promise.all(MAJORS.map(install));
process.exitCode = outcomes.every(Boolean) ? 0 : 1;
