/**
 * The CI run (.ci/run): installs the dependencies and all programs that tests use, then runs the build, lint, `npm test`
 * and all other tests. The last line of output is "N passed, N failed". A test file that did not run is a failure.
 *
 * A file is rerun once, alone and with the same seed, if only time-outs or taken ports have failed it. A test that then
 * passes is listed as flaky. Any other failure is final.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { filesToRepeat, judge, readReport } from './ci/outcome.mjs';
import { missingDebianPackages, PEERS_BIN } from './ci/programs.mjs';
import { ROOT, runInGroup } from './ci/run.mjs';

/** Time limit for the whole run. */
const LIMIT_MS = 59.75 * 60_000;

/** The projects of vitest.config.ts that are neither quick nor `released`. */
const SLOW_PROJECTS = ['units', 'garbage', 'servers', 'redirecting', 'bench'];

const CAUSE_LENGTH = 1000;
const deadline = Date.now() + LIMIT_MS;
const folder = mkdtempSync(join(tmpdir(), 'ringshard-ci-'));
let reports = 0;
/** A line for each command that has ended. */
const durations = [];

async function run(command, args, env = {}) {
  const [name, began] = [[command, ...args].join(' '), Date.now()];
  console.log(`== ${name}`);
  const common = { DEBIAN_FRONTEND: 'noninteractive', SEED: undefined };
  const succeeded = await runInGroup(command, args, { env: { ...common, ...env }, limitMs: deadline - began });
  durations.push(`${name}: ${Math.round((Date.now() - began) / 1000)} s`);
  console.log(`== ${durations.at(-1)}`);
  return succeeded;
}

/** Runs tests and reads what the reporter has written. */
async function test(command, args) {
  const path = join(folder, `report-${reports++}`);
  const succeeded = await run(command, args, { CI_REPORT: path, SLOWEST: '40' });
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

function testFiles() {
  const names = readdirSync(join(ROOT, 'test'), { recursive: true });
  return names.filter((name) => name.endsWith('.test.ts')).map((name) => `test/${name}`);
}

/** Reruns with the npm `script` what may be rerun, and judges all. */
async function conclude(script, files, first) {
  const again = [];
  for (const file of first.flatMap(filesToRepeat)) {
    if (Date.now() < deadline) again.push(await test('npm', ['run', script, '--', file]));
  }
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

async function main() {
  const installing = [
    runSteps(['npm', 'ci'], ['npm', 'run', 'nodes'], ['npm', 'run', 'peers'], ['npm', 'run', 'frameworks']),
    installDebianPackages(),
  ];
  const failedSteps = (await Promise.all(installing)).flat();
  if (failedSteps.includes('npm ci')) return { failed: failedSteps };
  failedSteps.push(...(await runSteps(['npm', 'run', 'build'])));
  // Alone, lint would leave a core idle.
  const [quick, failedLint] = await Promise.all([test('npm', ['test']), runSteps(['npm', 'run', 'lint'])]);
  failedSteps.push(...failedLint);
  // The quick tests have shown that they do without these.
  process.env.PATH = PEERS_BIN + delimiter + process.env.PATH;
  const slow = await test('npm', ['run', 'test:all', '--', ...SLOW_PROJECTS.map((name) => `--project=${name}`)]);
  // The checks of releases run one at a time, and often wait.
  const [released, threadedRun] = await Promise.all([
    test('npm', ['run', 'test:all', '--', '--project=released']),
    test('npm', ['run', 'test:io-threads', '--', '--short']),
  ]);
  const first = [quick, slow, released];
  const plain = await conclude('test:all', testFiles(), first);
  const threaded = await conclude('test:io-threads', threadedRun.expected, [threadedRun]);
  const both = (list) => [...plain[list], ...threaded[list].map((name) => `${name} (on I/O threads)`)];
  const failed = [...failedSteps, ...both('failed')];
  return {
    passed: plain.passed + threaded.passed,
    failed,
    causes: both('causes'),
    flaky: both('flaky'),
    skipped: both('skipped'),
  };
}

process.on('exit', () => rmSync(folder, { recursive: true, force: true }));

const {
  passed = 0,
  failed,
  causes = [],
  flaky = [],
  skipped = [],
} = await main().catch((error) => ({ failed: [String(error)] }));
for (const name of skipped) console.log(`skipped: ${name}`);
// The durations and the whole errors are far above, and often only the end of the output is kept.
for (const line of durations) console.log(line);
console.log(`CPU time: ${Math.round(cpuSeconds())} s`);
for (const text of causes) console.log(`error: ${text.slice(0, CAUSE_LENGTH)}`);
for (const name of failed) console.log(`failed: ${name}`);
for (const name of flaky) console.log(`flaky: ${name}`);
console.log(`${passed} passed, ${failed.length} failed`);
process.exitCode = failed.length === 0 ? 0 : 1;
