/**
 * Builds what has changed (docs/contribute/development.md). Without flags, the server's engine is fully optimized.
 *
 *   --quick    a quick build of that engine is enough
 *   --dev      a development build is enough
 *   --to-run   builds no engine only for tests, which need one with assertions
 *   --force    rebuilds everything
 *   --prepare  for npm's `prepare`, which skips this file in an unpacked package
 */
import { existsSync, realpathSync } from 'node:fs';
import { sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from './build/steps.mjs';

const has = (flag) => process.argv.includes(flag);

/** npm also runs `prepare`, and not `prepack`, to install this package from Git. It was then called elsewhere. */
const isCalledInClone = () => (realpathSync(process.env.INIT_CWD ?? '.') + sep).startsWith(realpathSync('.') + sep);

function variant() {
  if (has('--dev')) return 'development';
  return has('--quick') || (has('--prepare') && isCalledInClone()) ? 'quick' : 'full';
}

process.chdir(fileURLToPath(new URL('../', import.meta.url)));
if (has('--prepare') && !existsSync('node_modules/assemblyscript')) {
  console.log('Not built: the development dependencies are not installed.');
} else if (!(await build({ variant: variant(), isForTests: !has('--to-run'), isForced: has('--force') }))) {
  process.exitCode = 1;
}
