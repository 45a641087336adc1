/** How CI evaluates test reports. */
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
// @ts-expect-error scripts are plain JavaScript
import { filesToRepeat, judge as judgeAll, readReport } from '../../../scripts/ci/outcome.mjs';

type Tests = Readonly<Record<string, 'passed' | 'failed' | 'skipped'>>;

const START = { files: ['a.test.ts', 'b.test.ts'] };
const TIMEOUT = 'TestTimeoutError: Test timed out in 120000ms.';
const END = { errors: [] };

function result(file: string, tests: Tests, outside: readonly string[] = [], causes = [TIMEOUT]): object {
  const states = Object.entries(tests).map(([name, state]) => ({ name, state }));
  const isFailed = outside.length > 0 || Object.values(tests).includes('failed');
  return { file, state: isFailed ? 'failed' : 'passed', tests: states, outside, causes: isFailed ? causes : [] };
}

/** Builds a report from these lines. The run counts as successful unless one of them has failed. */
function report(...lines: readonly object[]): unknown {
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
  return readReport(text, !text.includes('"failed"'));
}

/** Judges one run of the files that it has announced. */
function judge(first: unknown, again: readonly unknown[]) {
  const { passed, failed, flaky } = judgeAll((first as { expected: string[] }).expected, [first], again);
  return { passed, failed, flaky };
}

const A = result('a.test.ts', { one: 'passed', two: 'passed', three: 'skipped' });
const B = result('b.test.ts', { one: 'passed', two: 'failed' });
const FAILED = report(START, A, B, END);

it('counts passed tests', () => {
  const first = report(START, A, result('b.test.ts', { one: 'passed' }), END);
  expect(filesToRepeat(first)).toEqual([]);
  expect(judge(first, [])).toEqual({ passed: 3, failed: [], flaky: [] });
});

it.each([
  'AssertionError: expected 491 to be 1000',
  "AssertionError: expected '' to contain 'Address already in use'",
  'Error: seed 1: key a is lost\nthe server log: Address already in use',
  "Error: waited in vain for async () => await follower.call('GET', 'a') === '1'",
])('a wrong value is final, even beside a time-out and after a rerun that passes: %j', (cause) => {
  const first = report(START, A, result('b.test.ts', { one: 'failed' }, [], [TIMEOUT, cause]), END);
  const again = report({ files: ['b.test.ts'] }, result('b.test.ts', { one: 'passed' }), END);
  expect(filesToRepeat(first)).toEqual([]);
  expect(judge(first, [again])).toEqual({ passed: 2, failed: ['b.test.ts > one'], flaky: [] });
});

it.each([
  'Error: listen EADDRINUSE: address already in use 127.0.0.1:4000',
  'Error: bench:cluster has ended with 1\nFAILED: move: n1 has ended (1)\nlisten EADDRINUSE: address already in use',
  'Error: the server did not start: a warning\nCould not listen on port 4000: Address already in use.',
])('a taken port has its file rerun: %j', (cause) => {
  expect(filesToRepeat(report(START, A, result('b.test.ts', { one: 'failed' }, [], [cause]), END))).toEqual([
    'b.test.ts',
  ]);
});

it('no test draws a seed, or retries itself', () => {
  const folder = new URL('../../', import.meta.url);
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.ts'));
  const pattern = /(seed ?[=:]|new Random\()[^,;)]*(Date\.now|Math\.random|randomInt)|\bretry: \d/i;
  expect(files.filter((name) => pattern.test(readFileSync(new URL(name, folder), 'utf8')))).toEqual([]);
});

describe('a test that has timed out', () => {
  it('has its file rerun, and counts as failed without a rerun result', () => {
    expect(filesToRepeat(FAILED)).toEqual(['b.test.ts']);
    expect(judge(FAILED, [])).toEqual({ passed: 3, failed: ['b.test.ts > two'], flaky: [] });
  });

  it('is recognized in the report of the installed vitest, in a test and in a hook', () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'ringshard-ci-'));
    const files = {
      'test.test.js': "it('hangs', () => new Promise(() => {}), 1);",
      'hook.test.js': "beforeAll(() => new Promise(() => {}), 1); it('waits', () => {});",
      'wrong.test.js': "it('is wrong', () => expect(1).toBe(2), 0);",
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder.path, name), text);
    const root = join(import.meta.dirname, '../../..');
    const flags = ['--globals', '--no-isolate', '--maxWorkers=1', `--reporter=${root}/scripts/ci/reporter.mjs`];
    const env = { CI_REPORT: join(folder.path, 'report') };
    spawnSync(process.execPath, [`${root}/node_modules/vitest/vitest.mjs`, 'run', ...flags], { cwd: folder.path, env });
    const run = readReport(readFileSync(env.CI_REPORT, 'utf8'), false);
    expect(run.results.size).toBe(3);
    expect(filesToRepeat(run).toSorted()).toEqual(['hook.test.js', 'test.test.js']);
  });

  it('is flaky and counts as passed if the rerun passes', () => {
    const again = report({ files: ['b.test.ts'] }, result('b.test.ts', { one: 'passed', two: 'passed' }), END);
    expect(judge(FAILED, [again])).toEqual({ passed: 4, failed: [], flaky: ['b.test.ts > two'] });
  });

  it('counts as failed if it fails again, as does any test that fails only in the rerun', () => {
    const again = (tests: Tests) => report({ files: ['b.test.ts'] }, result('b.test.ts', tests), END);
    const same = judge(FAILED, [again({ one: 'passed', two: 'failed' })]);
    expect(same).toEqual({ passed: 3, failed: ['b.test.ts > two'], flaky: [] });
    const other = judge(FAILED, [again({ one: 'failed', two: 'passed' })]);
    expect(other).toEqual({ passed: 3, failed: ['b.test.ts > one'], flaky: ['b.test.ts > two'] });
  });
});

describe('a file that did not run counts as failed', () => {
  const ONLY_A = report({ files: ['a.test.ts'] }, A, END);

  it('if no run has included it', () => {
    const second = report({ files: ['b.test.ts'] }, result('b.test.ts', { one: 'passed' }), END);
    expect(judgeAll(START.files, [ONLY_A, second], [])).toMatchObject({ passed: 3, failed: [] });
    expect(judgeAll(START.files, [ONLY_A], []).failed).toEqual(['b.test.ts is in no project that was run']);
  });

  it('if all its tests were skipped', () => {
    expect(judgeAll(START.files, [report(START, A, result('b.test.ts', { one: 'skipped' }), END)], [])).toMatchObject({
      failed: ['b.test.ts did not run: all its tests were skipped'],
      skipped: ['a.test.ts > three', 'b.test.ts > one'],
    });
  });
});

it('names a skipped test unless it has run in another mode', () => {
  const modes = result('b.test.ts', { 'log > one': 'passed', 'plain > one': 'skipped', 'log > two': 'skipped' });
  expect(judgeAll(START.files, [report(START, A, modes, END)], []).skipped).toEqual([
    'a.test.ts > three',
    'b.test.ts > log > two',
  ]);
});

it('a failed hook has its file rerun', () => {
  const first = report(START, A, result('b.test.ts', { one: 'skipped' }, ['(outside of its tests)']), END);
  expect(filesToRepeat(first)).toEqual(['b.test.ts']);
  expect(judge(first, []).failed).toEqual(['b.test.ts > (outside of its tests)']);
});

it('a file that does not load counts as failed at once', () => {
  const first = report(START, A, result('b.test.ts', {}, ['(outside of its tests)']), END);
  expect(filesToRepeat(first)).toEqual([]);
  expect(judge(first, [])).toEqual({ passed: 2, failed: ['b.test.ts > (outside of its tests)'], flaky: [] });
});

it('an error outside any test counts as failed, even in a rerun', () => {
  const loose = { errors: ['Error: loose'] };
  const B_PASSED = result('b.test.ts', { one: 'passed', two: 'passed' });
  expect(judge(report(START, A, B_PASSED, loose), [])).toEqual({ passed: 4, failed: ['Error: loose'], flaky: [] });
  const again = report({ files: ['b.test.ts'] }, B_PASSED, loose);
  expect(judge(FAILED, [again])).toEqual({ passed: 4, failed: ['Error: loose'], flaky: ['b.test.ts > two'] });
});

it('a killed run keeps its results, counts as failed and reruns nothing', () => {
  const first = readReport(`${JSON.stringify(START)}\n${JSON.stringify(B)}\n{"file":"a.te`, false);
  expect(filesToRepeat(first)).toEqual([]);
  const killed = 'the run was killed; 1 files had not ended: a.test.ts';
  expect(judge(first, [])).toEqual({ passed: 1, failed: ['b.test.ts > two', killed], flaky: [] });
});

it('a file whose process exited early counts as failed', () => {
  expect(judge(report(START, A, END), []).failed).toEqual(['b.test.ts did not end']);
});

it('a missing report counts as failed, as does an unexplained failure', () => {
  expect(judge(readReport('', false), []).failed).toEqual(['no test ran']);
  const text = [START, A, result('b.test.ts', { one: 'passed' }), END]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join('');
  expect(judge(readReport(text, false), []).failed).toEqual(['vitest says that it failed, and not why']);
});
