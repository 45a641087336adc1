/** Pure functions that combine the reports of reporter.mjs into the CI result. */

/** Parses a possibly incomplete report. `succeeded` says whether the run exited with code 0. */
export function readReport(text, succeeded) {
  // Drop the unterminated last line that a killed run may leave.
  const lines = text
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line));
  const results = new Map(lines.filter((line) => line.file !== undefined).map((line) => [line.file, line]));
  const end = lines.find((line) => line.errors !== undefined);
  return { results, expected: lines[0]?.files ?? [], errors: end?.errors ?? [], isWhole: end !== undefined, succeeded };
}

const isLoaded = (result) => result.tests.length > 0;

/** Names of a file's failures. */
function failuresOf({ file, state, tests, outside }) {
  const failed = tests.filter((test) => test.state === 'failed').map(({ name }) => name);
  const names = [...failed, ...outside];
  if (names.length === 0 && state === 'failed') names.push('(unknown)');
  return names.map((name) => `${file} > ${name}`);
}

/** Failures that belong to no file's result. */
function otherFailures({ results, expected, errors, isWhole, succeeded }) {
  if (expected.length === 0) return ['no test ran'];
  const unfinished = expected.filter((file) => !results.has(file));
  const others = [...errors, ...unfinished.map((file) => `${file} did not end`)];
  if (!isWhole) return [`the run was killed; ${unfinished.length} files had not ended: ${unfinished.join(', ')}`];
  const isExplained = others.length > 0 || [...results.values()].some((result) => failuresOf(result).length > 0);
  return succeeded || isExplained ? others : ['vitest says that it failed, and not why'];
}

/**
 * The errors that a busy machine can cause: a time-out, or a taken port. A polled condition that never held is not
 * among them, because that is how a lost write looks on a follower.
 */
const MACHINE_ERRORS = [
  /^(Test|Hook)TimeoutError: /,
  /^Error: waited in vain( \(.*\))?$/,
  /^Error: (listen|bind) EADDRINUSE/,
  /^Error: (the server did not start:|bench:\S+ has ended) [\s\S]*(Address already in use|EADDRINUSE)/,
  /^Error: .*has ended \(code 1\): .*(Address already in use|EADDRINUSE)/,
];
const isMachineError = (text) => MACHINE_ERRORS.some((pattern) => pattern.test(text));

/** Returns the files to rerun: those whose errors can all be the machine's. A killed run has no time left. */
export function filesToRepeat({ results, isWhole }) {
  if (!isWhole) return [];
  const failed = [...results.values()].filter((result) => isLoaded(result) && result.causes.length > 0);
  return failed.filter(({ causes }) => causes.every(isMachineError)).map(({ file }) => file);
}

/** Why a file counts as not run, if it does. `announced` has the files that some run was going to run. */
function notRun(file, result, announced) {
  if (!announced.includes(file)) return [`${file} is in no project that was run`];
  const isSkipped = result?.tests.every(({ state }) => state === 'skipped') && failuresOf(result).length === 0;
  return isSkipped ? [`${file} did not run: all its tests were skipped`] : [];
}

/** A test in a suite with several modes may apply to only some. One behind a failed hook has been reported already. */
function alwaysSkipped({ file, tests, outside }) {
  if (outside.length > 0) return [];
  const ownName = ({ name }) => name.split(' > ').at(-1);
  const run = new Set(tests.filter(({ state }) => state !== 'skipped').map(ownName));
  return tests.filter((test) => !run.has(ownName(test))).map(({ name }) => `${file} > ${name}`);
}

/** Combines the first runs, which must cover all `files`, with the reruns. Only `filesToRepeat` get a second result. */
export function judge(files, first, again) {
  const runs = [...first, ...again];
  const repeatable = first.flatMap(filesToRepeat);
  const second = again.flatMap((run) => [...run.results]).filter(([file]) => repeatable.includes(file));
  const results = new Map([...first.flatMap((run) => [...run.results]), ...second]);
  const failed = [...results.values()].flatMap(failuresOf);
  const announced = first.flatMap(({ expected }) => expected);
  const missing = files.flatMap((file) => notRun(file, results.get(file), announced));
  const failedAtFirst = first.flatMap((run) => [...run.results.values()]).flatMap(failuresOf);
  return {
    passed: [...results.values()].flatMap(({ tests }) => tests.filter(({ state }) => state === 'passed')).length,
    skipped: [...results.values()].flatMap(alwaysSkipped),
    failed: [...failed, ...runs.flatMap(otherFailures), ...missing],
    causes: runs
      .flatMap((run) => [...run.results.values()])
      .flatMap(({ file, causes }) => causes.slice(0, 1).map((text) => `${file}: ${text}`)),
    flaky: failedAtFirst.filter((name) => !failed.includes(name)),
  };
}
