/** `ringshard script run`. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runScript } from '../../dist/cli/run-script/main.js';
import { library } from '../support/functions.js';
import { useSavingServers } from '../support/saving-servers.js';
import { useTls } from '../support/tls.js';

const MAIN = join(import.meta.dirname, '../../dist/main.js');
const { start, newDirectory } = useSavingServers();
const tls = useTls();

/** Resolves to the exit code and the lines of output. */
async function run(source: string, ...args: readonly string[]): Promise<unknown[]> {
  const file = join(newDirectory(), 'a.lua');
  writeFileSync(file, source);
  const texts: string[] = [];
  const add = (text: string): void => void texts.push(text.replace(file, 'a.lua'));
  const code = await runScript(['run', file, ...args], {}, { out: add, error: add });
  return [code, ...texts.join('').trimEnd().split('\n')];
}

it('prints the log and the reply of an embedded server', async () => {
  const source = "redis.log(redis.LOG_DEBUG, 'hi', 1) return {KEYS, ARGV, 7, '\\255\\n', false, {}}";
  const args = [MAIN, 'script', 'run', '--embedded', '-', 'k', ',', 'é', ',', '-1'];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { input: source, encoding: 'utf8' });
  expect([status, stderr]).toEqual([0, '[debug] hi 1\n']);
  expect(stdout.trimEnd().split('\n')).toEqual([
    '1) 1) "k"',
    '2) 1) "é"',
    '   2) ","',
    '   3) "-1"',
    '3) (integer) 7',
    '4) "\\xff\\n"',
    '5) (nil)',
    '6) (empty array)',
  ]);
});

it('logs in, calls functions and shows where errors are', async () => {
  const { url } = await start({ requirepass: 'secret' });
  const server = ['--url', `${url}/2`, '--password', 'secret'];
  const setter = library('f', "return redis.call('SET', keys[1], args[1])");
  expect(await run(setter, ...server, '--function', 'f', 'k', ',', 'v')).toEqual([0, 'OK']);
  expect(await run("redis.call('SELECT', 2)\nredis.call('INCR', 'k')\nreturn 1\n", ...server)).toEqual([
    3,
    'a.lua:2: ERR value is not an integer or out of range',
    "  1 | redis.call('SELECT', 2)",
    "> 2 | redis.call('INCR', 'k')",
    '  3 | return 1',
  ]);
  expect(await run('return +', ...server)).toEqual([
    3,
    expect.stringMatching(/^a.lua:1: .* near '\+'$/),
    '> 1 | return +',
  ]);
  expect(await run("return {err = 'MY own'}", ...server)).toEqual([3, 'a.lua: MY own']);
  expect((await run("redis.call('DEL', 'k')", ...server, '--read-only'))[1]).toContain(
    'Write commands are not allowed',
  );
  expect(await run('return 1', '--url', url)).toEqual([1, expect.stringContaining('NOAUTH')]);
  expect(await run(setter, ...server)).toEqual([2, expect.stringContaining('--function')]);
});

it('runs over TLS, with a client certificate', async () => {
  const { path } = tls.world();
  const { tlsUrl = '' } = await tls.start({ tlsAuthClients: 'yes' });
  const server = ['--url', tlsUrl, '--cacert', path('ca.crt')];
  const identity = ['--cert', path('server.crt'), '--key', path('server.key')];
  expect(await run("return redis.call('INCR', KEYS[1])", ...server, ...identity, 'k')).toEqual([0, '(integer) 1']);
  expect((await run('return 1', ...server))[0]).toBe(1);
});
