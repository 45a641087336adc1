/**
 * Runs Redis's own test suite against ringshard (npm run test:redis): a fresh server for each unit, and a table of what
 * passed, failed and was skipped. The suite is the folder that REDIS_SUITE names, or `redis-7*` in the working
 * directory (apt-get source redis); it needs tclsh, and redis-cli and redis-benchmark for some units.
 *
 *   npm run test:redis -- [--shards N] [--dispatch auto|direct|ring] [--verbose] [unit ...]
 */
import { spawn, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs, stripVTControlCharacters } from 'node:util';

const ROOT = fileURLToPath(new URL('../', import.meta.url));
const UNITS = JSON.parse(readFileSync(new URL('./redis-units.json', import.meta.url), 'utf8'));
const UNIT_SECONDS = 240;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    shards: { type: 'string', default: '1' },
    dispatch: { type: 'string', default: 'auto' },
    verbose: { type: 'boolean', default: false },
  },
});

function findSuite() {
  const named = process.env.REDIS_SUITE;
  if (named !== undefined) return named;
  const here = readdirSync('.').find((name) => /^redis-\d/.test(name) && existsSync(join(name, 'runtest')));
  return here;
}

/** Whether the suite is of Redis 7.4 or later. */
function isNewer(suite) {
  return existsSync(join(suite, 'tests/unit/type/hash-field-expire.tcl'));
}

/** The suite writes into its folder, so it gets a copy. */
function copySuite(from) {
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
  return to;
}

function freePort() {
  return new Promise((resolve) => {
    const server = createServer().listen(0, '127.0.0.1', () => {
      const { port } = server.address();
      server.close(() => resolve(port));
    });
  });
}

/** Generates the suite's certificates. Returns false if that fails or tclsh lacks TLS support. */
function makeCertificates(suite) {
  if (spawnSync('tclsh', [], { input: 'package require tls' }).stderr.length !== 0) return false;
  return spawnSync('bash', ['utils/gen-test-certs.sh'], { cwd: suite }).status === 0;
}

/** Server options for the suite's certificates. */
function tlsOptions(suite, port) {
  const file = (name) => join(suite, 'tests/tls', name);
  const own = ['--tls-cert-file', file('server.crt'), '--tls-key-file', file('server.key')];
  return ['--port', '0', '--tls-port', String(port), ...own, '--tls-ca-cert-file', file('ca.crt')];
}

/** redis-cli options for the suite's certificates. */
function tlsClient(suite) {
  const file = (name) => join(suite, 'tests/tls', name);
  return ['--tls', '--cert', file('client.crt'), '--key', file('client.key'), '--cacert', file('ca.crt')];
}

async function startServer(port, suite, isTls) {
  const listening = isTls ? tlsOptions(suite, port) : ['--port', String(port)];
  const args = ['dist/main.js', ...listening, '--shards', values.shards, '--dispatch', values.dispatch];
  args.push('--http-port', '0', '--memcached-port', '0');
  // Redis 7.0 has no listpack encoding for sets.
  if (!isNewer(suite)) args.push('--set-max-listpack-entries', '0');
  // Tests save snapshots, which neither the next unit nor a server in the project's folder may load.
  args.push('--dir', mkdtempSync(join(suite, 'data-')));
  const server = spawn(process.execPath, [...args, '--enable-debug-command', 'yes', '--loglevel', 'warning'], {
    cwd: ROOT,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  server.stdout.on('data', (text) => values.verbose && process.stdout.write(text));
  for (let i = 0; i < 100; i++) {
    const probe = spawnSync('redis-cli', [...(isTls ? tlsClient(suite) : []), '-p', String(port), 'ping']);
    if (probe.stdout?.toString().trim() === 'PONG') return server;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  server.kill('SIGKILL');
  throw new Error('the server did not start');
}

function stop(server) {
  return new Promise((resolve) => {
    server.once('exit', resolve);
    server.kill('SIGTERM');
    setTimeout(() => server.kill('SIGKILL'), 12_000).unref();
  });
}

/** Counts result lines up to "The End", after which the suite repeats its errors. */
function readOutcome(output) {
  const text = output.split(/^\s*The End/m)[0];
  const count = (mark) => text.match(new RegExp(`^\\[${mark}\\]:`, 'gm'))?.length ?? 0;
  const failed = [...output.matchAll(/^\[(?:err|exception|TIMEOUT)\]: ?(.*)$/gm)].map(
    (match) => match[1].split(' in tests/')[0],
  );
  return {
    passed: count('ok'),
    failed: count('err') + count('exception') + count('TIMEOUT'),
    skipped: count('skip') + count('ignore'),
    names: [...new Set(failed)],
  };
}

/**
 * Patches a unit's source. `external` removes its `external:skip` tags. `until` cuts it off where tests need servers
 * that only the suite can start. `words` are regex replacements, mostly of Redis 7.0's messages by 7.2's. Returns the
 * number of tests cut off.
 */
function adapt(suite, unit, { external = false, until, close = '', words = [] }) {
  const file = join(suite, 'tests', `${unit}.tcl`);
  const text = readFileSync(file, 'utf8');
  const end = until === undefined ? text.length : text.indexOf(until);
  if (end < 0) throw new Error(`${unit} has no '${until}'`);
  let adapted = text.slice(0, end) + (until === undefined ? '' : close);
  if (external) adapted = adapted.replaceAll('external:skip', '');
  for (const [from, to] of words) adapted = adapted.replace(new RegExp(from, 'g'), to);
  writeFileSync(file, adapted);
  return text.slice(end).match(/^ *test [{"]/gm)?.length ?? 0;
}

async function runUnit(suite, unit) {
  const port = await freePort();
  const settings = UNITS[unit] ?? {};
  const isTls = settings.tls === true;
  if (isTls && !makeCertificates(suite)) {
    return { passed: 0, failed: 0, skipped: 0, names: ["(not run: it needs openssl and tclsh's package tls)"] };
  }
  const server = await startServer(port, suite, isTls);
  const leftOut = adapt(suite, unit, settings);
  const args = [
    './runtest',
    '--host',
    '127.0.0.1',
    '--port',
    String(port),
    // Vary the suite's own ports by pid to avoid clashes with a concurrent run.
    '--baseport',
    String(20_100 + (process.pid % 20) * 100),
    '--portcount',
    '100',
    '--timeout',
    '60',
    '--durable',
  ];
  args.push('--tags', '-needs:repl -needs:save -needs:reset', '--single', unit);
  if (isTls) args.push('--tls');
  for (const name of settings.skip ?? []) args.push('--skiptest', name);
  for (const name of settings.only ?? []) args.push('--only', name);
  const run = spawnSync('tclsh', ['tests/test_helper.tcl', ...args.slice(1)], {
    cwd: suite,
    timeout: UNIT_SECONDS * 1000,
    maxBuffer: 1 << 28,
  });
  const output = stripVTControlCharacters(run.stdout.toString());
  if (values.verbose) process.stdout.write(output);
  await stop(server);
  const outcome = readOutcome(output);
  outcome.skipped += leftOut;
  if (run.error !== undefined || !/The End/.test(output))
    outcome.names.push(`(the unit did not end: ${run.error?.code ?? 'stopped'})`);
  return outcome;
}

const source = findSuite();
if (source === undefined || spawnSync('tclsh', [], { input: '' }).error !== undefined) {
  console.log('Redis’s test suite or tclsh not found: nothing was run (REDIS_SUITE names the folder of the suite).');
  process.exit(0);
}
const suite = copySuite(source);
// Only the units marked `newer` have been adapted to a newer suite.
const applies = (unit) => (isNewer(suite) ? UNITS[unit].newer : existsSync(join(suite, 'tests', `${unit}.tcl`)));
const wanted = positionals.length > 0 ? positionals : Object.keys(UNITS).filter(applies);
let failures = 0;
console.log('| unit | passed | failed | skipped | why |\n| --- | --- | --- | --- | --- |');
for (const unit of wanted) {
  const { passed, failed, skipped, names } = await runUnit(suite, unit);
  failures += failed;
  const why = [UNITS[unit]?.why, ...names.map((name) => `failed: ${name}`)].filter(Boolean).join('; ');
  console.log(`| ${unit} | ${passed} | ${failed} | ${skipped} | ${why} |`);
}
rmSync(suite, { recursive: true, force: true });
process.exitCode = failures === 0 ? 0 : 1;
