/**
 * The incremental build, in the project's folder: compiles TypeScript, generates the engine's constants, and then
 * compiles the engines and bundles in parallel. It checks no TypeScript types; lint does.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { currentCommit } from '../bundle/commit.mjs';
import { writeEngineFile } from '../bundle/engine-file.mjs';
import { writeSteppedCopy } from '../engine/stepped-copy.mjs';
import { fingerprint, update } from './stamps.mjs';

const INPUTS = [
  'src',
  'scripts',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'asconfig.json',
  'asconfig.load.json',
];
/** The files among them that the bundle does not depend on. */
const NOT_OF_PROGRAM = /^src\/engine\/(?!layout\/)|^scripts\/(?!build|bundle|generate\.)/;
/** It names the exact version of the optimizer too. */
const COMPILER = 'node_modules/assemblyscript/package.json';
/** Not hidden, so that it goes when the outputs are removed by a wildcard. */
const STAMPS = 'dist/stamps';
const COMMIT = 'dist/commit.txt';

/** By target of asconfig.json. */
const ENGINES = {
  full: 'the engine with all optimizations, which takes about two minutes',
  quick: 'the engine with assertions',
  development: 'the engine for development',
};

export function engineArguments(target) {
  const transforms = target === 'full' ? ['coroutines'] : ['coroutines', 'few-passes'];
  return ['--target', target, ...transforms.flatMap((name) => ['--transform', `./scripts/engine/${name}.mjs`])];
}

async function run(...args) {
  const [code] = await once(spawn(process.execPath, args, { stdio: 'inherit' }), 'close');
  if (code !== 0) throw new Error(`node ${args.join(' ')}`);
}

/** The compiler's own command starts a second process, only to turn on source maps. */
const compileInChild = (args) => run('--enable-source-maps', 'node_modules/assemblyscript/bin/asc.js', ...args);

/** Like Promise.all, but no step is left running when one has failed. */
async function together(...steps) {
  await Promise.allSettled(steps);
  await Promise.all(steps);
}

async function buildEngines({ variant, isForTests, compile = compileInChild }) {
  writeSteppedCopy();
  const sources = fingerprint([COMPILER, 'src/engine', 'scripts/engine', 'asconfig.json']);
  const compiling = (target) => () => {
    console.log(`Building ${ENGINES[target]}.`);
    return compile(engineArguments(target));
  };
  const buildChecked = (target) => update(`${STAMPS}/checked`, sources, target, compiling(target));
  if (variant === 'full') {
    await together(
      update(`${STAMPS}/engine`, sources, variant, compiling(variant)),
      isForTests && buildChecked('quick'),
    );
    return;
  }
  // One compilation serves both the server and the tests.
  await update(`${STAMPS}/engine`, sources, variant, async () => {
    await buildChecked(variant);
    copyFileSync('dist/engine-checked.wasm', 'dist/engine.wasm');
  });
  if (isForTests) await buildChecked(variant);
}

function buildLoadEngine() {
  const config = 'asconfig.load.json';
  return update(`${STAMPS}/load-engine`, fingerprint([COMPILER, 'src/cli/load/engine', config]), 'full', () => {
    console.log('Building the engine of the load generator.');
    return compileInChild(['--config', config]);
  });
}

async function buildAll(options) {
  if (options.isForced) rmSync(STAMPS, { recursive: true, force: true });
  mkdirSync(STAMPS, { recursive: true });
  // The first edit of the engine makes the commit dirty, which is no reason for a development build to bundle again.
  const commit =
    options.variant === 'development' && existsSync(COMMIT) ? readFileSync(COMMIT, 'utf8') : currentCommit();
  const sources = fingerprint(INPUTS, (file) => !NOT_OF_PROGRAM.test(file)) + commit;
  let engines;
  // The bundler overwrites some of tsc's output, so the two always run together. The engines need the generated constants.
  await update(`${STAMPS}/program`, sources, 'full', async () => {
    console.log('Building the program.');
    writeFileSync(COMMIT, commit);
    const generated = run('node_modules/typescript/bin/tsc', '--noCheck').then(() => run('scripts/generate.mjs'));
    engines = generated.then(() => buildEngines(options));
    await together(
      engines,
      together(generated, buildLoadEngine()).then(() => run('scripts/bundle.mjs')),
    );
  });
  await (engines ?? buildEngines(options));
  writeEngineFile('dist');
}

/**
 * Resolves to whether the build has succeeded. `variant` is the least that the server's engine must be (stamps.mjs).
 * `compile`, if given, runs the engine's compiler with the arguments that it gets.
 */
export async function build(options) {
  try {
    await buildAll(options);
    return true;
  } catch (error) {
    console.error(`The build has failed: ${error.message}`);
    return false;
  }
}
