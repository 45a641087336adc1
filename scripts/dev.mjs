/**
 * `npm run dev -- [ARGUMENTS OF npm test]`: after each edit, makes a development build and runs those tests. Without
 * arguments it only builds. The engine's compiler stays loaded, because it is twice as fast once V8 has optimized it.
 */
import { once, setMaxListeners } from 'node:events';
import { readdirSync, watch } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import asc from 'assemblyscript/asc';
import { build, engineArguments } from './build/steps.mjs';
import { ROOT, runInGroup } from './ci/run.mjs';

const WATCHED = ['src', 'test', 'bench'];
/** The names of what builds, benchmarks and editors write. */
const IGNORED = /^(\..*|#.*|.*~|generated|out|node_modules)$/;
/** An editor saves a file in several steps, and often several files. */
const SETTLE_MS = 100;

const tests = process.argv.slice(2);
let isWarm = false;

async function compile(args) {
  isWarm = true;
  const { error } = await asc.main(args, { stdout: process.stdout, stderr: process.stderr });
  if (error) throw error;
}

/**
 * Aborts `edited` at the next edit in `folder`. Each folder has its own watcher: on Linux a recursive one follows
 * files, and loses those that an editor replaces.
 */
function watchOnce(folder, edited) {
  try {
    const onEvent = (_, name) => IGNORED.test(name) || edited.abort();
    watch(folder, { signal: edited.signal }, onEvent).on('error', () => edited.abort());
    for (const entry of readdirSync(folder, { withFileTypes: true }))
      if (entry.isDirectory() && !IGNORED.test(entry.name)) watchOnce(`${folder}/${entry.name}`, edited);
  } catch (error) {
    // The folder has just been removed, which its parent's watcher reports.
    if (error.code !== 'ENOENT') throw error;
  }
}

async function buildAndTest(signal) {
  const began = performance.now();
  const isBuilt = await build({ variant: 'development', compile });
  if (signal.aborted) return;
  const args = ['scripts/test.mjs', '--experimental.fsModuleCache', ...tests];
  const hasPassed = isBuilt && (tests.length === 0 || (await runInGroup(process.execPath, args, { signal })));
  if (signal.aborted) return;
  const seconds = ((performance.now() - began) / 1000).toFixed(1);
  console.log(`${hasPassed ? 'Done' : 'Failed'} in ${seconds} s. Waiting for an edit; Ctrl-C ends.`);
  // If an edit meanwhile makes this fail, the next build says so.
  if (isBuilt && !isWarm) await compile([...engineArguments('development'), '--noEmit']).catch(() => {});
}

process.chdir(ROOT);
for (;;) {
  const edited = new AbortController();
  setMaxListeners(0, edited.signal);
  for (const folder of WATCHED) watchOnce(folder, edited);
  await Promise.all([once(edited.signal, 'abort'), buildAndTest(edited.signal)]);
  await sleep(SETTLE_MS);
}
