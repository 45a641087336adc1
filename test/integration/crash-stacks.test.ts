/** A crash of the bundled program leaves its stack in the server log, with the names that the source has. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { request } from '../support/raw-client.js';
import { type Options, runProgram } from '../support/server-process.js';
import { useServers } from '../support/servers.js';

const BREAK_THREAD = join(import.meta.dirname, '../support/break-thread.cjs');
const servers = useServers();

interface Crash {
  /** A text in the stack at which to break. */
  readonly at?: string;
  readonly command: readonly string[];
  readonly options?: Options;
  readonly flags?: string;
}

async function stackOf({ at, command, options, flags = '' }: Crash): Promise<string> {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-crash-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  const env = {
    NODE_OPTIONS: `--require "${BREAK_THREAD}" ${flags}`,
    BREAK_FILE: join(dir, 'break'),
    BREAK_IN: at ?? '',
  };
  const server = await servers.start({ dir, 'log-format': 'json', ...options }, { env });
  const client = await servers.open(server);
  await expect.poll(() => client.call('SET', 'key', 'value')).toBe('OK');
  if (at !== undefined) writeFileSync(env.BREAK_FILE, '');
  client.send(request(...command));
  const line = /^.*report this line as a bug.*\n/m;
  await expect.poll(() => server.output).toMatch(line);
  return JSON.parse(line.exec(server.output)?.[0] as string).stack;
}

const SET = ['SET', 'key', 'other'];

it.for<Crash>([
  { at: 'thread-shards', command: SET, options: { dispatch: 'ring' } },
  { at: 'thread-consensus', command: SET, options: { appendonly: 'yes' } },
  { at: 'thread-lifecycle-snapshot-save', command: ['SAVE'] },
  { at: 'thread-lifecycle-snapshot-load', command: ['DEBUG', 'RELOAD'] },
  {
    at: 'thread-coordinator-transactions-functions',
    command: ['FUNCTION', 'LOAD', '#!lua name=a\nlocal a = ("abc"):sub(1, 2)'],
  },
  { at: 'thread-coordinator-transactions-scripts', command: ['EVAL', 'for i = 1, 1e9 do end', '0'] },
  {
    at: 'thread-acceptor',
    command: SET,
    options: { 'io-threads': 2 },
  },
  { at: 'Maintenance', command: SET },
])('a mistake in $at', async (crash) => {
  const stack = await stackOf(crash);
  expect(stack).toMatch(/^TypeError: broken on purpose\n/m);
  expect(stack).toContain(crash.at);
});

it.for([
  { appendonly: 'no', flags: '' },
  { appendonly: 'yes', flags: '' },
  // This makes threads start from data: URLs.
  { appendonly: 'no', flags: '--import=node:os' },
])('a trap of the engine (appendonly $appendonly $flags)', async ({ appendonly, flags }) => {
  const options = { appendonly, 'debug-shard-threads': 'yes' };
  const stack = await stackOf({ command: ['DEBUG', 'SHARD', '0', 'TRAP'], options, flags });
  expect(stack).toMatch(/^RuntimeError: unreachable\n +at src\/engine\/[\w/-]+ \(wasm:/);
  expect(stack).toMatch(/at DutyCycle\.\w+ \(ringshard\/thread-shards\.js:\d+:\d+\)/);
});

it('--version and INFO name the commit', async () => {
  const [, commit = ''] = /\((.+)\)\n/.exec((await runProgram(['--version'])).output) ?? [];
  // A development build may still name an earlier one.
  if (existsSync('.git'))
    expect(execFileSync('git', ['cat-file', '-t', commit.slice(0, 8)]).toString()).toBe('commit\n');
  const info = await (await servers.open(await servers.start())).call('INFO', 'server');
  expect(info).toContain(
    `redis_git_sha1:${commit.slice(0, 8)}\r\nredis_git_dirty:${Number(commit.endsWith('-dirty'))}\r`,
  );
});
