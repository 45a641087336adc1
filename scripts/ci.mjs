/**
 * The CI run (.ci/run): installs the dependencies and all programs that tests use, then runs the build, lint, `npm test`
 * and all other tests. The last line of output is "N passed, N failed". A test file that did not run is a failure.
 *
 * Files with failed tests are rerun once, one at a time. A test that then passes counts as passed and is reported as
 * flaky.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { filesToRepeat, judge, readReport } from './ci/outcome.mjs';
import { missingDebianPackages, PEERS_BIN } from './ci/programs.mjs';

/** Time limit for the whole run. */
const LIMIT_MS = 44.75 * 60_000;
/** Time between SIGTERM and SIGKILL. */
const GRACE_MS = 5000;

const ROOT = fileURLToPath(new URL('../', import.meta.url));
const VITEST = join(ROOT, 'node_modules/vitest/vitest.mjs');

const deadline = Date.now() + LIMIT_MS;
const folder = mkdtempSync(join(tmpdir(), 'ringshard-ci-'));
const running = new Set();
let reports = 0;

/** Signals a command's process group. */
function signal(child, name) {
  if (child.pid === undefined) return;
  try {
    process.kill(-child.pid, name);
  } catch {
    // The group has already exited.
  }
}

/** Runs a command in its own process group, which is killed afterwards. Resolves to true on success. */
async function run(command, args, env = {}) {
  const [name, began] = [[command, ...args].join(' '), Date.now()];
  console.log(`== ${name}`);
  const child = spawn(command, args, {
    cwd: ROOT,
    detached: true,
    env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive', ...env },
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  running.add(child);
  const stop = () => {
    console.log('stopped: no time is left');
    signal(child, 'SIGTERM');
    setTimeout(signal, GRACE_MS, child, 'SIGKILL').unref();
  };
  const timer = setTimeout(stop, Math.max(deadline - Date.now(), 0));
  try {
    const [code] = await once(child, 'exit');
    return code === 0;
  } catch (error) {
    console.log(error.message);
    return false;
  } finally {
    console.log(`== ${name}: ${Math.round((Date.now() - began) / 1000)} s`);
    clearTimeout(timer);
    signal(child, 'SIGKILL');
    running.delete(child);
  }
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

async function main() {
  const installing = [
    runSteps(['npm', 'ci'], ['npm', 'run', 'nodes'], ['npm', 'run', 'peers'], ['npm', 'run', 'frameworks']),
    installDebianPackages(),
  ];
  const failedSteps = (await Promise.all(installing)).flat();
  if (failedSteps.includes('npm ci')) return { failed: failedSteps };
  // These are independent, since `npm ci` has built what lint reads.
  failedSteps.push(...(await runSteps(['npm', 'run', 'build'], ['npm', 'run', 'lint'])));
  const quick = await test('npm', ['test']);
  // The quick tests have shown that they do without these.
  process.env.PATH = PEERS_BIN + delimiter + process.env.PATH;
  const first = [quick, await test('npm', ['run', 'test:all', '--', '--project=!quick-*'])];
  failedSteps.push(...(await runSteps(['npm', 'run', 'test:io-threads', '--', '--short', '--retry=1'])));
  const again = [];
  for (const file of first.flatMap(filesToRepeat)) {
    if (Date.now() < deadline) again.push(await test(process.execPath, [VITEST, 'run', file]));
  }
  const result = judge(testFiles(), first, again);
  return { ...result, failed: [...failedSteps, ...result.failed] };
}

for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.on(name, () => {
    for (const child of running) signal(child, 'SIGKILL');
    process.exit(130);
  });
}
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));

const { passed = 0, failed, flaky = [], skipped = [] } = await main().catch((error) => ({ failed: [String(error)] }));
for (const name of skipped) console.log(`skipped: ${name}`);
for (const name of failed) console.log(`failed: ${name}`);
for (const name of flaky) console.log(`flaky: ${name}`);
console.log(`${passed} passed, ${failed.length} failed`);
process.exitCode = failed.length === 0 ? 0 : 1;
