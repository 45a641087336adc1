/**
 * The CI run (.ci/run): a clean install, the Node.js versions to test, the build, lint and `npm test`. The last line of
 * output is "N passed, N failed".
 *
 * Files with failed tests are rerun once, one at a time. A test that then passes counts as passed and is reported as
 * flaky. The long tests (vitest.config.ts) run last. Those for which no time is left are reported as not run.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cutShort, filesToRepeat, judge, readReport } from './ci/outcome.mjs';

/** Time limit for the whole run. */
const LIMIT_MS = 24.75 * 60_000;
/** The long tests end this much earlier, which leaves time for reruns. */
const RERUNS_MS = 2 * 60_000;
/** Time between SIGTERM and SIGKILL. */
const GRACE_MS = 5000;

const ROOT = fileURLToPath(new URL('../', import.meta.url));
const REPORTER = fileURLToPath(new URL('./ci/reporter.mjs', import.meta.url));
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
async function run(command, args, env = {}, until = deadline) {
  console.log(`== ${[command, ...args].join(' ')}`);
  const child = spawn(command, args, {
    cwd: ROOT,
    detached: true,
    env: { ...process.env, ...env },
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  running.add(child);
  const stop = () => {
    console.log('stopped: no time is left');
    signal(child, 'SIGTERM');
    setTimeout(signal, GRACE_MS, child, 'SIGKILL').unref();
  };
  const timer = setTimeout(stop, Math.max(until - Date.now(), 0));
  try {
    const [code] = await once(child, 'exit');
    return code === 0;
  } finally {
    clearTimeout(timer);
    signal(child, 'SIGKILL');
    running.delete(child);
  }
}

/** Runs tests and reads what the reporter has written. */
async function test(command, args, until = deadline) {
  const path = join(folder, `report-${reports++}`);
  const succeeded = await run(
    command,
    [...args, '--reporter=default', `--reporter=${REPORTER}`],
    { CI_REPORT: path },
    until,
  );
  let text = '';
  try {
    text = readFileSync(path, 'utf8');
  } catch {
    // No report: the tests never started.
  }
  return readReport(text, succeeded);
}

/** Reruns the files that have failed in `first`, and combines the results. */
async function settle(first) {
  const again = [];
  for (const file of filesToRepeat(first)) {
    if (Date.now() < deadline) again.push(await test(process.execPath, [VITEST, 'run', file]));
  }
  return judge(first, again);
}

async function testLong() {
  const until = deadline - RERUNS_MS;
  const first = await test('npm', ['test', '--', '--project=long'], until);
  if (first.isWhole || Date.now() < until) return settle(first);
  const { report, notRun } = cutShort(first);
  for (const name of notRun) console.log(`not run: ${name}`);
  return report === undefined ? { passed: 0, failed: [], flaky: [] } : settle(report);
}

async function main() {
  // Without a network some versions are missing, and their tests skipped.
  const [isInstalled] = await Promise.all([run('npm', ['ci']), run('npm', ['run', 'nodes'])]);
  if (!isInstalled) return { passed: 0, failed: ['npm ci'], flaky: [] };
  // These are independent, since `npm ci` has built the type declarations that lint reads.
  const steps = ['build', 'lint'];
  const succeeded = await Promise.all(steps.map((step) => run('npm', ['run', step])));
  const failedSteps = steps.filter((_, i) => !succeeded[i]).map((step) => `npm run ${step}`);
  const usual = await settle(await test('npm', ['test', '--', '--project=!long']));
  const long = await testLong();
  return {
    passed: usual.passed + long.passed,
    failed: [...failedSteps, ...usual.failed, ...long.failed],
    flaky: [...usual.flaky, ...long.flaky],
  };
}

for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.on(name, () => {
    for (const child of running) signal(child, 'SIGKILL');
    process.exit(130);
  });
}
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));

const { passed, failed, flaky } = await main().catch((error) => ({ passed: 0, failed: [String(error)], flaky: [] }));
for (const name of failed) console.log(`failed: ${name}`);
for (const name of flaky) console.log(`flaky: ${name}`);
console.log(`${passed} passed, ${failed.length} failed`);
process.exitCode = failed.length === 0 ? 0 : 1;
