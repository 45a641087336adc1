/** Finds Redis's test suite, and makes a patched copy of it. */
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export function findSuite() {
  const named = process.env.REDIS_SUITE;
  if (named !== undefined) return named;
  const here = readdirSync('.').find((name) => /^redis-\d/.test(name) && existsSync(join(name, 'runtest')));
  return here;
}

export const hasTcl = () => spawnSync('tclsh', [], { input: '' }).error === undefined;

/** Whether the suite is of Redis 7.4 or later. */
export function isNewer(suite) {
  return existsSync(join(suite, 'tests/unit/type/hash-field-expire.tcl'));
}

/** The suite writes into its folder, so it gets a copy. */
export function copySuite(from) {
  const to = mkdtempSync(join(tmpdir(), 'redis-suite-'));
  for (const part of ['runtest', 'tests', 'src/commands', 'redis.conf', 'utils']) {
    if (existsSync(join(from, part))) cpSync(join(from, part), join(to, part), { recursive: true });
  }
  for (const tool of ['redis-server', 'redis-cli', 'redis-benchmark']) {
    const found = spawnSync('sh', ['-c', `command -v ${tool}`])
      .stdout.toString()
      .trim();
    if (found !== '') symlinkSync(found, join(to, 'src', tool));
  }
  const harness = join(to, 'tests/support/test.tcl');
  const reporting = readFileSync(harness, 'utf8')
    .replace('_fd testing $name', '$&; take_patches')
    .replace('_fd ok $name', '$&[take_patches]');
  writeFileSync(harness, reporting + readFileSync(new URL('./helpers.tcl', import.meta.url), 'utf8'));
  return to;
}

/** Generates the suite's certificates. Returns false if that fails or tclsh lacks TLS support. */
export function makeCertificates(suite) {
  if (spawnSync('tclsh', [], { input: 'package require tls' }).stderr.length !== 0) return false;
  return spawnSync('bash', ['utils/gen-test-certs.sh'], { cwd: suite }).status === 0;
}

/** Makes the lines on which a match starts report `reason` when they run. A test's closing line cannot. */
function mark(text, pattern, reason) {
  return text.replace(new RegExp(`^(?![ \\t]*})(?=.*?(?:${pattern}))`, 'gm'), `note_patch ${reason}\n`);
}

/** Applies a unit's settings (docs/contribute/test-suites.md) to its source. */
export function adapt(suite, unit, { external = false, until, close = '', patch = {} }) {
  const file = join(suite, 'tests', `${unit}.tcl`);
  let text = readFileSync(file, 'latin1');
  if (until !== undefined) {
    if (!text.includes(until)) throw new Error(`${unit} has no '${until}'`);
    text = text.slice(0, text.indexOf(until)) + close;
  }
  if (external) text = text.replaceAll('external:skip', '');
  for (const [reason, replacements] of Object.entries(patch)) {
    for (const [from, to] of replacements) text = mark(text, from, reason).replace(new RegExp(from, 'g'), to);
  }
  writeFileSync(file, text, 'latin1');
}
