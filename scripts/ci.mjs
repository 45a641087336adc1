/**
 * The two tiers of CI (test/tiers.mjs). Each installs the programs that tests use, and its last line of output is
 * "N passed, N failed". A test file that did not run is a failure.
 *
 *   .ci/run                          the gate
 *   npm run test:all -- [AREA ...]   the second tier, which passes --all; the variable SEED replaces its seed
 *
 * A file is rerun once, alone and with the same seed, if only time-outs or taken ports have failed it. A test that then
 * passes is listed as flaky. Any other failure is final.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { AREAS, CONNECTIONS, GATE, SITES } from '../test/tiers.mjs';
import { filesToRepeat, judge, readReport } from './ci/outcome.mjs';
import { missingDebianPackages, PEERS_BIN } from './ci/programs.mjs';
import { runInGroup } from './ci/run.mjs';
import { watchForStall } from './ci/stall.mjs';

/** A command hangs if it takes this long without reporting on a test file. */
const STALL_MS = 40 * 60_000;
/** Any seed but the gate's makes a run thorough (test/support/seed.ts). */
const SEEDS = { gate: '1', all: process.env.SEED || '2' };
const CAUSE_LENGTH = 1000;

const [flag, ...areas] = process.argv.slice(2);
const tier = flag === '--all' ? 'all' : 'gate';
if ((tier === 'gate' && flag !== undefined) || !areas.every((area) => Object.hasOwn(AREAS, area))) {
  console.error(`Usage: npm run test:all -- [AREA ...]\nThe areas are ${Object.keys(AREAS).join(', ')}.`);
  console.error('For single files or folders: SEED=2 npm test -- PATH');
  process.exit(2);
}
if (tier === 'all' && !(/^\d{1,9}$/.test(SEEDS.all) && Number(SEEDS.all) >= 2)) {
  console.error(`SEED must be a whole number from 2 to 999999999, not '${SEEDS.all}'. Seed 1 is the gate's.`);
  process.exit(2);
}

const folder = mkdtempSync(join(tmpdir(), 'ringshard-ci-'));
let reports = 0;
/** A line for each command that has ended. */
const durations = [];

async function run(command, args, env = {}, name = [command, ...args].join(' ')) {
  const began = Date.now();
  console.log(`== ${name}`);
  using stall = watchForStall(folder, STALL_MS);
  const succeeded = await runInGroup(command, args, {
    env: { DEBIAN_FRONTEND: 'noninteractive', SEED: SEEDS[tier], ...env },
    signal: stall.signal,
  });
  durations.push(`${name}: ${Math.round((Date.now() - began) / 1000)} s`);
  console.log(`== ${durations.at(-1)}`);
  return succeeded;
}

/** Runs an npm `script` of tests, and reads what the reporter has written. */
async function test(script, files = []) {
  const path = join(folder, `report-${reports++}`);
  const name = `npm run ${script} ${files.length > 3 ? `(${files.length} files)` : files.join(' ')}`.trim();
  // Named files run on a finished build, which must not change under the tests beside them.
  const args = files.length === 0 ? ['run', script] : ['run', '--ignore-scripts', script, '--', ...files];
  const succeeded = await run('npm', args, { CI_REPORT: path, SLOWEST: process.env.SLOWEST ?? '40' }, name);
  let text = '';
  try {
    text = readFileSync(path, 'utf8');
  } catch {
    // No report: the tests never started.
  }
  return readReport(text, succeeded);
}

/** Resolves to the names of the commands that have failed. */
async function runSteps(...steps) {
  const succeeded = await Promise.all(steps.map(([command, ...args]) => run(command, args)));
  return steps.filter((_, i) => !succeeded[i]).map((step) => step.join(' '));
}

async function installDebianPackages() {
  const names = missingDebianPackages();
  if (names.length === 0) return [];
  // Its failure is harmless if the lists are recent enough.
  await run('apt-get', ['update', '-qq']);
  return runSteps(['apt-get', 'install', '-qq', '--no-install-recommends', ...names]);
}

/** Reruns with the npm `script` what may be rerun, and judges all. */
async function conclude(script, files, first) {
  const again = [];
  for (const file of first.flatMap(filesToRepeat)) again.push(await test(script, [file]));
  return judge(files, first, again);
}

/** User and system time of all the commands that have ended, with their descendants. */
function cpuSeconds() {
  const stat = readFileSync('/proc/self/stat', 'latin1');
  // These are cutime and cstime, in hundredths of a second. The name before them may contain spaces.
  const [user, system] = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .slice(13, 15);
  return (Number(user) + Number(system)) / 100;
}

/** Installs the programs while the engine of the package is built, which needs one core. Resolves like `runSteps`. */
async function prepare(...otherScripts) {
  const scripts = ['build', 'peers', 'frameworks', ...otherScripts].map((name) => ['npm', 'run', name]);
  const failed = await Promise.all([runSteps(...scripts), installDebianPackages()]);
  process.env.PATH = PEERS_BIN + delimiter + process.env.PATH;
  return failed.flat();
}

async function gate() {
  if (!(await run('npm', ['ci']))) return { failed: ['npm ci'] };
  // As for a newcomer: on the quick build, and without other programs.
  const quick = await test('test');
  const failedSteps = await prepare('lint');
  const outcome = await conclude('test', [...quick.expected, ...GATE], [quick, await test('test', GATE)]);
  return { ...outcome, failed: [...failedSteps, ...outcome.failed] };
}

async function secondTier() {
  console.log(`== seed ${SEEDS.all}`);
  const files = [...new Set(areas.length === 0 ? Object.keys(AREAS) : areas)].flatMap((area) => AREAS[area]);
  const failedSteps = await prepare();
  // Afterwards, because only one apt-get can run at a time.
  if (SITES.some((file) => files.includes(file))) failedSteps.push(...(await runSteps(['npm', 'run', 'sites'])));
  const runAll = async (script, some) => conclude(script, some, some.length === 0 ? [] : [await test(script, some)]);
  const plain = await runAll('test', files);
  const threaded = await runAll(
    'test:io-threads',
    CONNECTIONS.filter((file) => files.includes(file)),
  );
  const both = (list) => [...plain[list], ...threaded[list].map((name) => `${name} (on I/O threads)`)];
  return {
    passed: plain.passed + threaded.passed,
    failed: [...failedSteps, ...both('failed'), ...plain.skipped.map((name) => `${name} was skipped in every variant`)],
    causes: both('causes'),
    flaky: both('flaky'),
  };
}

process.on('exit', () => rmSync(folder, { recursive: true, force: true }));

const {
  passed = 0,
  failed,
  causes = [],
  flaky = [],
} = await (tier === 'gate' ? gate() : secondTier()).catch((error) => ({ failed: [String(error)] }));
// The durations and the whole errors are far above, and often only the end of the output is kept.
for (const line of durations) console.log(line);
console.log(`Time: ${(process.uptime() / 60).toFixed(1)} min, and ${Math.round(cpuSeconds())} s of CPU time`);
for (const text of causes) console.log(`error: ${text.slice(0, CAUSE_LENGTH)}`);
for (const name of failed) console.log(`failed: ${name}`);
for (const name of flaky) console.log(`flaky: ${name}`);
if (tier === 'all' && failed.length + flaky.length > 0) {
  console.log(`replay: SEED=${SEEDS.all} npm run test:all -- ${areas.join(' ')}`.trim());
  console.log(`replay one file: SEED=${SEEDS.all} npm test -- FILE`);
}
console.log(`${passed} passed, ${failed.length} failed`);
process.exitCode = failed.length === 0 ? 0 : 1;
