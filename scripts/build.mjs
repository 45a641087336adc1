/**
 * Builds what has changed (docs/contribute/development.md). Without flags, the server's engine is fully optimized.
 *
 *   --quick    a quick build of that engine is enough
 *   --dev      a development build is enough
 *   --to-run   builds no engine only for tests, which need one with assertions
 *   --force    rebuilds everything
 *   --prepare  for `npm ci`. Its hook is `postprepare`, because npm takes `prepare` for an install script of the package
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { build } from './build/steps.mjs';

const has = (flag) => process.argv.includes(flag);

/** To install this package from Git, npm runs `npm install` in a clone of its own with this variable, but no `prepack`. */
const isInstalledFromGit = process.env._PACOTE_NO_PREPARE_ !== undefined;

function variant() {
  if (has('--dev')) return 'development';
  return has('--quick') || (has('--prepare') && !isInstalledFromGit) ? 'quick' : 'full';
}

process.chdir(join(import.meta.dirname, '../'));
if (has('--prepare') && !existsSync('node_modules/assemblyscript')) {
  console.log('Not built: the development dependencies are not installed.');
} else if (!(await build({ variant: variant(), isForTests: !has('--to-run'), isForced: has('--force') }))) {
  process.exitCode = 1;
}
