/**
 * Searches for faults with new seeds, and runs the long jobs that neither tier of CI has (docs/contribute/fault-tests.md).
 *
 *   npm run soak -- [--minutes 30] [--seed N] [--out FOLDER] [JOB ...]
 */
import { randomInt } from 'node:crypto';
import { closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { ALL_FILES } from '../test/tiers.mjs';
import { lacksForWine, PEERS_BIN } from './ci/programs.mjs';
import { ROOT, runInGroup } from './ci/run.mjs';
import { findSuite, hasTcl } from './redis-suite/suite.mjs';

/** A job that takes longer hangs. */
const JOB_LIMIT_MS = 20 * 60_000;

/** A long suite runs in parts, so that the other jobs get their turn. Consecutive seeds cover all parts. */
const partOf = (seed, parts) => `${(seed % parts) + 1}/${parts}`;
const torture = (options) => (seed) => `torture -- --seed ${seed} --minutes 1 ${options}`;
// These count up from their seed, so the next pass must begin far from it.
const counting = (words) => (seed) => `${words} --seed ${(seed * 100_003) % 2 ** 32}`;

function seededTests() {
  const isSeeded = (file) => /\/seed\.js'|\/focused\.js'|'fast-check'/.test(readFileSync(join(ROOT, file), 'utf8'));
  return ALL_FILES.filter(isSeeded);
}

/** The arguments of `npm run` for a seed. */
const JOBS = {
  churn: torture('--churn'),
  leaderless: torture('--leaderless'),
  'redis-suite': (seed) =>
    `test:redis -- --verbose --part ${partOf(seed, 5)} --shards ${seed % 2 === 0 ? 1 : 4}${seed % 3 === 0 ? ' --disk-cache' : ''}`,
  'io-threads': (seed) => `test:io-threads -- test/integration/ test/fuzz/ --shard=${partOf(seed, 10)}`,
  wine: () => 'test:wine',
  groups: torture('--groups 2'),
  zones: torture('--zones --wait-seconds 8'),
  scripts: torture('--scripts'),
  network: (seed) => torture(`--round-trip 20 --megabits 100${seed % 2 === 0 ? '' : ' --one-way-cut'}`)(seed),
  diskless: (seed) =>
    torture(`--diskless ${['', '--replicas 1', '--replicas 2', '--replicas 3 --nodes 5'][seed % 4]}`)(seed),
  'disk-cache': (seed) => torture(`--disk-cache --nodes ${seed % 4 < 2 ? 1 : 3}`)(seed),
  'single-node': torture('--nodes 1'),
  'seeded-tests': (seed) => `test -- --shard=${partOf(seed, 8)} ${seededTests().join(' ')}`,
  fuzzers: counting('fuzz -- --seconds 60'),
  'simulated-raft': counting('simulate -- --seconds 15 --engine'),
  'simulated-scripts': counting('simulate -- --seconds 30 --scripts'),
  'simulated-paxos': counting('simulate -- --seconds 15 --paxos'),
  'simulated-diskless': counting('simulate -- --seconds 30 --diskless'),
  'simulated-diskless-pair': counting('simulate -- --seconds 10 --diskless --voters 2'),
  'simulated-groups': counting('simulate -- --seconds 10 --groups'),
};

/** What a job needs and this machine lacks. */
const LACKS = {
  'redis-suite': (findSuite() === undefined || !hasTcl()) && 'tclsh and REDIS_SUITE (docs/contribute/test-suites.md)',
  wine: lacksForWine(),
};

function readOptions() {
  const text = { type: 'string' };
  const { values, positionals } = parseArgs({
    options: { minutes: text, seed: text, out: text },
    allowPositionals: true,
  });
  const [minutes, first] = [Number(values.minutes ?? 30), Number(values.seed ?? randomInt(1e9))];
  if (!(minutes > 0)) throw new Error(`--minutes must be a positive number, not '${values.minutes}'`);
  if (first >>> 0 !== first) throw new Error(`--seed must be a whole number below 2^32, not '${values.seed}'`);
  for (const name of positionals) {
    if (!Object.hasOwn(JOBS, name)) throw new Error(`no job '${name}': there are ${Object.keys(JOBS).join(', ')}`);
    if (LACKS[name]) throw new Error(`${name} needs ${LACKS[name]}`);
  }
  const names = positionals.length > 0 ? positionals : Object.keys(JOBS);
  return { minutes, first, out: resolve(values.out ?? tmpdir()), names };
}

/** Resolves to a description of the failure, if any. */
async function runJob(name, seed, out) {
  // The name is short, because tests make Unix sockets below it.
  const folder = mkdtempSync(join(out, 'soak-'));
  const [TMPDIR, EVIDENCE] = [join(folder, 'tmp'), join(folder, 'kept')];
  for (const path of [TMPDIR, EVIDENCE]) mkdirSync(path);
  const env = { TMPDIR, EVIDENCE, SEED: seed, NO_COLOR: 1, PATH: PEERS_BIN + delimiter + process.env.PATH };
  const output = openSync(join(folder, 'output.log'), 'w');
  const [words, began] = [JOBS[name](seed), Date.now()];
  // Without the scripts that build, all jobs test the same program.
  const args = ['run', '--ignore-scripts', ...words.trim().split(' ')];
  const succeeded = await runInGroup('npm', args, { env, signal: AbortSignal.timeout(JOB_LIMIT_MS), output });
  closeSync(output);
  console.log(
    `${name}, seed ${seed}: ${succeeded ? 'passed' : `FAILED, see ${folder}`} (${Math.round((Date.now() - began) / 1000)} s)`,
  );
  if (!succeeded) return `${name}: see ${folder}\n  replay: SEED=${seed} npm run ${words}`;
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  return undefined;
}

async function soak({ minutes, first, out, names }) {
  const possible = names.filter((name) => !LACKS[name]);
  const until = Date.now() + minutes * 60_000;
  const results = [];
  mkdirSync(out, { recursive: true });
  for (let i = 0; i === 0 || Date.now() < until; i++)
    results.push(await runJob(possible[i % possible.length], first + Math.floor(i / possible.length), out));
  const failures = results.filter((result) => result !== undefined);
  for (const name of names) if (LACKS[name]) console.log(`not run: ${name} needs ${LACKS[name]}`);
  for (const name of possible.slice(results.length)) console.log(`not run: no time was left for ${name}`);
  for (const failure of failures) console.log(`failed: ${failure}`);
  console.log(`${results.length - failures.length} passed, ${failures.length} failed`);
  return failures.length === 0 ? 0 : 1;
}

try {
  process.exitCode = await soak(readOptions());
} catch (error) {
  console.error(error.message);
  process.exitCode = 2;
}
