/** `ringshard run`, with real commands. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runProgram, ServerProcess } from '../support/server-process.js';
import { useServers } from '../support/servers.js';
import { waitFor } from '../support/wait.js';

const servers = useServers();

/** A command whose `code` has `redis`, a client of REDIS_URL. */
function withClient(code: string): string[] {
  const program = `const redis = new (require('ioredis').Redis)(process.env.REDIS_URL);
    (async () => { ${code} })().finally(() => redis.disconnect());`;
  return [process.execPath, '-e', program];
}

function newDirectory(): string {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-run-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}

it('names the server to the command, passes its exit code on, and stops', async () => {
  const command = withClient(`const { REDIS_HOST, REDIS_PORT, REDIS_PASSWORD } = process.env;
    console.log(await redis.ping(), REDIS_HOST, REDIS_PASSWORD, REDIS_PORT);
    process.exitCode = 7;`);
  const inherited = { REDIS_HOST: 'inherited' };
  const { code, output, errors } = await runProgram(['run', '--requirepass', 'p@ss/:', '--', ...command], inherited);
  expect({ code, errors }).toEqual({ code: 7, errors: expect.stringContaining('replaced REDIS_HOST. ') });
  expect(output).toMatch(/^PONG 127\.0\.0\.1 p@ss\/: \d+\n$/);
});

it('names the variables that it replaces, and keeps those in RINGSHARD_KEEP', async () => {
  const real = 'redis://app:secret@real.invalid';
  const inherited = { QUEUE_URL: real, KEPT_URL: real, MEANT_URL: real, REDIS_URL: real, REDIS_PASSWORD: 'secret' };
  const lists = { RINGSHARD_KEEP: 'KEPT_URL, REDIS_URL', RINGSHARD_REPLACE: 'MEANT_URL' };
  const command = [
    process.execPath,
    '-p',
    `Object.keys(process.env).filter((name) => process.env[name] === '${real}').sort().join()`,
  ];
  expect(await runProgram(['run', ...command], { ...inherited, ...lists })).toEqual({
    code: 0,
    output: 'KEPT_URL,REDIS_URL\n',
    errors: expect.stringMatching(
      /^ringshard run: replaced QUEUE_URL, REDIS_PASSWORD\. [^:\n]*RINGSHARD_KEEP[^:\n]*\n$/,
    ),
  });
});

it("gives Upstash's clients the same data", async () => {
  const command = withClient(`await require('@upstash/redis').Redis.fromEnv().set('key', 'value');
    console.log(await redis.get('key'), await require('@vercel/kv').kv.get('key'));`);
  expect(await runProgram(['run', ...command])).toEqual({ code: 0, output: 'value value\n', errors: '' });
});

it('keeps the data in --dir, which it creates', async () => {
  const args = [
    'run',
    '--dir',
    join(newDirectory(), 'data'),
    '--',
    ...withClient("console.log(String(await redis.incr('runs')))"),
  ];
  expect(await runProgram(args)).toEqual({ code: 0, output: '1\n', errors: '' });
  expect(await runProgram(args)).toEqual({ code: 0, output: '2\n', errors: '' });
});

it('fails if the last save does', async () => {
  const dir = newDirectory();
  const command = withClient(`await redis.set('key', 1); fs.mkdirSync(${JSON.stringify(join(dir, 'dump.rdb'))});`);
  const { code, errors } = await runProgram(['run', '--dir', dir, '--', ...command]);
  expect(errors).toContain('the data was not saved');
  expect(code).toBe(1);
});

it.each(['SIGTERM', 'SIGINT'] as const)('passes %s on, and serves until the command has ended', async (signal) => {
  const command =
    withClient(`await new Promise((resolve) => { process.once('${signal}', resolve); console.log('waiting'); });
    console.log(await redis.ping());
    process.kill(process.pid, '${signal}');`);
  const run = new ServerProcess(['run', ...command]);
  servers.later(() => run.kill());
  await waitFor(() => run.output !== '' || run.hasExited);
  run.signal(signal);
  expect([await run.exited, run.output]).toEqual([signal === 'SIGINT' ? 130 : 143, 'waiting\nPONG\n']);
});

it.each([
  [['--', 'no-such-program'], 127, "can't run 'no-such-program': command not found"],
  [['--', tmpdir()], 126, `can't run '${tmpdir()}': permission denied`],
  [['--maxmemory', 'much', '--', 'true'], 2, "invalid value 'much' for maxmemory"],
])('reports %j', async (args, code, message) => {
  const errors = expect.stringContaining(`ringshard run: ${message}`);
  expect(await runProgram(['run', ...args])).toEqual({ code, output: '', errors });
});
