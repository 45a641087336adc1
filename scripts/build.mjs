/**
 * The incremental build: compiles TypeScript, generates the engine's constants, compiles the engines in parallel and
 * bundles. Each output has a stamp with the fingerprint of its sources, and is skipped while that is current.
 *
 * `--force` rebuilds everything. `--to-run` skips outputs that only tests need. `--dev` compiles a changed engine once,
 * with assertions and without optimization; the next build without it replaces that engine. `--if-possible` exits
 * successfully if the build tools are not installed. npm's `prepare` passes it, and skips this file in an unpacked
 * package, which lacks it.
 */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { currentCommit } from './bundle/commit.mjs';
import { writeEngineFile } from './bundle/engine-file.mjs';
import { writeSteppedCopy } from './engine/stepped-copy.mjs';

const INPUTS = ['src', 'scripts', 'package.json', 'tsconfig.json', 'asconfig.json', 'asconfig.load.json'];

const has = (flag) => process.argv.includes(flag);

function filesIn(path) {
  if (!statSync(path).isDirectory()) return [path];
  const names = readdirSync(path).sort();
  return names.flatMap((name) => filesIn(`${path}/${name}`));
}

function fingerprint(inputs, suits = () => true) {
  const hash = createHash('sha256').update(process.version);
  for (const file of ['package-lock.json', ...inputs].flatMap(filesIn).filter(suits))
    hash.update(file).update(readFileSync(file));
  return hash.digest('hex');
}

/** Runs a build step. If it fails, exits with its code; the step has already printed the reason. */
function run(...args) {
  const child = spawn(process.execPath, args, { stdio: 'inherit' });
  return new Promise((resolve) => {
    child.on('close', (code) => (code === 0 ? resolve() : process.exit(code ?? 1)));
  });
}

/** Runs `make` unless `output` was made from the same sources and as the same variant. `--dev` accepts any variant. */
async function update(output, sources, variant, make) {
  const stamp = `dist/.stamp-${output}`;
  const made = existsSync(stamp) ? readFileSync(stamp, 'utf8') : '';
  if (!has('--force') && (has('--dev') ? made.startsWith(sources) : made === `${sources} ${variant}`)) return false;
  // An interrupted step must not leave its output under the earlier stamp.
  rmSync(stamp, { force: true });
  await make();
  writeFileSync(stamp, `${sources} ${variant}`);
  return true;
}

function compile(description, config, target, ...options) {
  console.log(`Building ${description}.`);
  return run('node_modules/assemblyscript/bin/asc.js', '--config', config, '--target', target, ...options);
}

async function buildEngines() {
  const config = 'asconfig.json';
  writeSteppedCopy();
  const sources = fingerprint(['src/engine', 'scripts/engine', config]);
  const build = (output, target, description) =>
    update(output, sources, target, () =>
      compile(description, config, target, '--transform', './scripts/engine/coroutines.mjs'),
    );
  if (has('--dev')) {
    await build('checked', 'development', 'the engine for development');
    await update('engine', sources, 'development', () => copyFileSync('dist/engine-checked.wasm', 'dist/engine.wasm'));
    return;
  }
  await Promise.all([
    build('engine', 'release', 'the engine, which takes up to a minute'),
    has('--to-run') || build('checked', 'checked', 'the engine with assertions'),
  ]);
}

async function bundle() {
  const config = 'asconfig.load.json';
  await update('load-engine', fingerprint(['src/cli/load/engine', config]), 'release', () =>
    compile('the engine of the load generator', config, 'release'),
  );
  await run('scripts/bundle.mjs');
}

process.chdir(fileURLToPath(new URL('../', import.meta.url)));
if (has('--if-possible') && !existsSync('node_modules/assemblyscript')) {
  console.log('Not built: the development dependencies are not installed.');
  process.exit();
}

const program = fingerprint(INPUTS, (file) => !file.startsWith('src/engine/') || file.startsWith('src/engine/layout/'));
const commit = currentCommit();
// The bundler overwrites some of tsc's output, so the two always run together. The engines need the generated constants.
const wasOld = await update('program', program, commit, async () => {
  console.log('Building the program.');
  await run('node_modules/typescript/bin/tsc');
  writeFileSync('dist/commit.txt', commit);
  await run('scripts/generate.mjs');
  await Promise.all([buildEngines(), bundle()]);
});
if (!wasOld) await buildEngines();
writeEngineFile('dist');
