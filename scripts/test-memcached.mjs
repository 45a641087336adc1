/**
 * Runs memcached's own Perl tests (t/*.t) against ringshard. Each test starts its servers through
 * memcached-stand-in.mjs. MEMCACHED_SUITE is memcached's source folder, by default `memcached-1*` in the working
 * directory (apt-get source memcached). The results are in docs/contribute/test-suites.md.
 *
 *   npm run test:memcached -- [--all] [--verbose] [test ...]
 *
 * memcached-tests.json lists the tests that do not apply (`other`) and each test's expected number of failures
 * (`fails`). More failures fail the run. `--all` includes the tests that do not apply.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

const TESTS = JSON.parse(readFileSync(new URL('./memcached-tests.json', import.meta.url), 'utf8'));
const STAND_IN = join(import.meta.dirname, 'memcached-stand-in.mjs');
const TEST_SECONDS = 240;
/** Maximum number of failures listed per test. */
const NAMED_MOST = 12;

/** Overrides the Perl helper that advances the clock of a memcached debug build. */
const MOVE_TIME = `
package MemcachedTest;
no warnings 'redefine';
sub mem_move_time {
    my ($sock, $move) = @_;
    my $clock = IO::Socket::UNIX->new(Peer => "$builddir/clock-" . $sock->peerport) or die "no clock";
    print $clock "$move\\n";
    <$clock>;
}
1;
`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { all: { type: 'boolean', default: false }, verbose: { type: 'boolean', default: false } },
});

function findSuite() {
  const isSuite = (folder) => existsSync(join(folder, 't/lib/MemcachedTest.pm'));
  return process.env.MEMCACHED_SUITE ?? readdirSync('.').find((name) => /^memcached-1/.test(name) && isSuite(name));
}

/** Copies the tests and adds the executables that they expect in the build directory. */
function copySuite(from) {
  const to = mkdtempSync(join(tmpdir(), 'memcached-suite-'));
  cpSync(join(from, 't'), join(to, 't'), { recursive: true });
  appendFileSync(join(to, 't/lib/MemcachedTest.pm'), MOVE_TIME);
  const write = (name, text) => writeFileSync(join(to, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  // Tests skip features that the help text does not mention.
  const help = '[ "$1" = -h ] && echo memcached 1.6.18 && exit';
  // Do not share the test's stdout: Node.js would make it non-blocking, and the test would lose lines.
  write('memcached-debug', `${help}\nexec '${process.execPath}' '${STAND_IN}' "$@" >/dev/null`);
  write('timedrun', 'shift; exec "$@"');
  return to;
}

/** Parses a test's TAP output. */
function readOutcome(text, wasStopped) {
  const whole = /^1\.\.0 # SKIP (.*)$/m.exec(text)?.[1];
  const lines = text.split('\n');
  const of = (pattern) => lines.filter((line) => pattern.test(line));
  const planned = Number(/^1\.\.(\d+)/m.exec(text)?.[1] ?? 0);
  const failed = of(/^not ok\b(?!.*# TODO)/);
  const named = failed.map((line) => line.replace(/^not ok (\d+)( - )?/, '$1 '));
  const said = of(/^(not )?ok\b/).length;
  return {
    passed: of(/^ok\b(?!.*# skip)/i).length,
    failed: failed.length + Math.max(0, planned - said),
    skipped: of(/^ok\b.*# skip/i).length,
    notes: [
      ...(whole === undefined ? [] : [whole]),
      ...named.slice(0, NAMED_MOST),
      ...(said < planned || wasStopped ? [`${wasStopped ? 'was stopped' : 'ended'} after ${said} of ${planned}`] : []),
    ],
  };
}

/** Runs a test in its own process group and then kills the group, since a crashed test leaves servers running. */
async function runTest(suite, name) {
  const test = spawn('perl', ['-It/lib', `t/${name}.t`], {
    cwd: suite,
    detached: true,
    stdio: ['ignore', 'pipe', values.verbose ? 'inherit' : 'ignore'],
  });
  const timer = setTimeout(() => test.kill(), TEST_SECONDS * 1000);
  const pieces = [];
  test.stdout.on('data', (piece) => pieces.push(piece));
  const closed = once(test, 'close');
  const [, signal] = await once(test, 'exit');
  clearTimeout(timer);
  try {
    process.kill(-test.pid, 'SIGKILL');
  } catch {
    // The group has already exited.
  }
  await closed;
  const text = Buffer.concat(pieces).toString();
  if (values.verbose) process.stdout.write(text);
  return readOutcome(text, signal !== null);
}

const source = findSuite();
if (source === undefined || spawnSync('perl', ['-e', '1']).status !== 0) {
  console.log('memcached’s tests or Perl not found: nothing was run (MEMCACHED_SUITE names the folder of the source).');
  process.exit(0);
}
const suite = copySuite(source);
const names = Object.keys(TESTS).filter((name) => values.all || TESTS[name].other === undefined);
const sum = { passed: 0, failed: 0, skipped: 0 };
let surprises = 0;
console.log('| test | passed | failed | skipped | why |\n| --- | --- | --- | --- | --- |');
for (const name of positionals.length > 0 ? positionals : names) {
  const { notes, ...counts } = await runTest(suite, name);
  const { fails = 0, why, other } = TESTS[name] ?? {};
  for (const kind of Object.keys(sum)) sum[kind] += counts[kind];
  const isExpected = counts.failed <= fails;
  if (!isExpected && other === undefined) surprises++;
  const reasons = [other ?? why, ...(isExpected && !values.verbose ? [] : notes)].filter(Boolean);
  console.log(`| ${name} | ${counts.passed} | ${counts.failed} | ${counts.skipped} | ${reasons.join('; ')} |`);
}
console.log(`\n${sum.passed} passed, ${sum.failed} failed, ${sum.skipped} skipped`);
rmSync(suite, { recursive: true, force: true });
process.exitCode = surprises === 0 ? 0 : 1;
