/**
 * The incremental build: compiles TypeScript, generates the engine's constants, compiles the engines in parallel and
 * bundles. It does nothing if no input has changed, and skips the engines if their sources have not.
 *
 * `--force` rebuilds everything. `--to-run` skips outputs that only tests need. `--if-possible` exits successfully if
 * the build tools are not installed.
 */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const ROOT = new URL('../', import.meta.url);
/** AssemblyScript builds: configuration file, target, description. */
const ENGINES = [
  ['asconfig.json', 'release', 'the engine'],
  ['asconfig.load.json', 'release', 'the engine of the load generator'],
];
const ENGINES_FOR_TESTS = [['asconfig.json', 'checked', 'the engine with assertions']];
/** Includes `src/engine/generated`. */
const ENGINE_INPUTS = ['src/engine', 'src/load/engine', 'package-lock.json', 'asconfig.json', 'asconfig.load.json'];
const GENERATED = 'src/engine/generated';
const INPUTS = [
  'src',
  'scripts',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'asconfig.json',
  'asconfig.load.json',
];

function* filesIn(path) {
  const url = new URL(path, ROOT);
  const entries = path.includes('.') ? undefined : readdirSync(url, { withFileTypes: true });
  if (entries === undefined) {
    yield path;
    return;
  }
  for (const entry of entries.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const inner = `${path}/${entry.name}`;
    if (!entry.isDirectory()) yield inner;
    else yield* filesIn(inner);
  }
}

function fingerprint(inputs, suits = () => true) {
  const hash = createHash('sha256').update(process.version);
  for (const file of inputs.flatMap((input) => [...filesIn(input)]).filter(suits))
    hash.update(file).update(readFileSync(new URL(file, ROOT)));
  return hash.digest('hex');
}

/** Runs a build step. If it fails, exits with its code; the step has already printed the reason. */
function run(module, ...args) {
  const child = spawn(process.execPath, [fileURLToPath(new URL(module, ROOT)), ...args], {
    cwd: ROOT,
    stdio: 'inherit',
  });
  return new Promise((resolve) => {
    child.on('close', (code) => (code === 0 ? resolve() : process.exit(code ?? 1)));
  });
}

if (process.argv.includes('--if-possible') && !existsSync(new URL('node_modules/assemblyscript', ROOT))) {
  console.log('Not built: the development dependencies are not installed.');
  process.exit();
}

const wanted = fingerprint(INPUTS, (file) => !file.startsWith(GENERATED));
const isForced = process.argv.includes('--force');

/** Whether a stamp file is missing or records another source fingerprint. */
function isOld(stamp, sources = wanted) {
  return isForced || !existsSync(stamp) || readFileSync(stamp, 'utf8') !== sources;
}

async function compile([config, target, name], sources) {
  const stamp = new URL(`dist/.${config}-${target}`, ROOT);
  if (!isOld(stamp, sources)) return;
  console.log(`Building ${name}.`);
  await run('node_modules/assemblyscript/bin/asc.js', '--config', config, '--target', target);
  writeFileSync(stamp, sources);
}

const toRun = { stamp: new URL('dist/.built', ROOT), engines: ENGINES };
const toTest = { stamp: new URL('dist/.built-for-tests', ROOT), engines: ENGINES_FOR_TESTS };
const old = (process.argv.includes('--to-run') ? [toRun] : [toRun, toTest]).filter(({ stamp }) => isOld(stamp));

if (old.length > 0) {
  const engines = old.flatMap((part) => part.engines);
  console.log('Building what has changed. The first time this takes a minute or two.');
  if (old.includes(toRun)) {
    await run('node_modules/typescript/bin/tsc');
    await run('scripts/generate.mjs');
  }
  const sources = fingerprint(ENGINE_INPUTS);
  await Promise.all(engines.map((engine) => compile(engine, sources)));
  if (old.includes(toRun)) await run('scripts/bundle.mjs');
  for (const { stamp } of old) writeFileSync(stamp, wanted);
}
