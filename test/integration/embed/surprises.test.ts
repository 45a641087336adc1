/** In each runner: what the set-up module says about redirections and faults, and what an outage leaves to the next test. */
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { useDecoy } from '../../support/decoy.js';
import { pathOf } from '../../support/frameworks.js';
import { usePackedProject } from '../../support/packed-project.js';
import { BUN } from '../../support/runtimes.js';
import { ifThorough } from '../../support/seed.js';

const { env, folder, link, write } = usePackedProject();
const takeConnections = useDecoy(env);

const MOCHA = pathOf('.cache/runners/node_modules/mocha/bin/mocha.js');
const node = (words: string): string[] => [process.execPath, ...words.split(' ')];
const RUNNERS = [
  { name: 'node-test', from: 'node:test', command: node('--import ringshard/node-test --test'), isInstalled: true },
  { name: 'vitest', from: 'vitest', command: node('node_modules/vitest/vitest.mjs run'), isInstalled: true },
  { name: 'jest', command: node('node_modules/jest/bin/jest.js --runInBand'), isInstalled: true },
  // runners.test.ts always tests the set-up modules of these.
  ...ifThorough(
    {
      name: 'mocha',
      command: [...node(MOCHA), '-r', 'ringshard/mocha', '-t', '60000'],
      isInstalled: existsSync(MOCHA),
    },
    {
      name: 'bun',
      from: 'bun:test',
      command: [...BUN.command, 'test', '--preload', 'ringshard/bun', '--timeout=60000'],
      isInstalled: BUN.isInstalled,
    },
  ),
];
type Runner = (typeof RUNNERS)[number];
const [NODE_TEST] = RUNNERS as [Runner];

beforeAll(() => {
  link('ioredis', 'ioredis5', 'redis', 'redis4', 'redis3=bee-queue/node_modules/redis', 'vitest', 'jest');
  cpSync(pathOf('test/fixtures/testing/outages.cjs'), `${folder}/node_modules/outages/index.js`);
  const test = { setupFiles: ['ringshard/vitest'], testTimeout: 60_000, hookTimeout: 60_000 };
  write('vitest.config.mjs', `export default ${JSON.stringify({ test })}`);
  const paths = { modulePaths: [`${folder}/node_modules`], cacheDirectory: `${folder}/cache` };
  const jest = { setupFilesAfterEnv: ['ringshard/jest'], transform: {}, testTimeout: 60_000, ...paths };
  write('jest.config.json', JSON.stringify(jest));
  // Mocha resolves `--require` from its own folder.
  env.NODE_PATH = `${folder}/node_modules`;
});

/** Returns the lines that ringshard has printed. Throws if a test fails. */
function linesOf([program = '', ...args]: readonly string[], variables: object = {}): string[] {
  const options = { cwd: folder, encoding: 'utf8', env: { ...env, ...variables }, timeout: 100_000 } as const;
  const { status, stdout, stderr } = spawnSync(program, args, options);
  if (status !== 0) throw new Error(stdout + stderr);
  return (stdout + stderr).match(/(?<=ringshard: ).*/g) ?? [];
}

function saidIn({ name, from, command }: Runner, tests: string, variables: object = {}): string[] {
  const head = from
    ? `import { it } from '${from}'; import { server } from 'ringshard/${name}'; import { createRequire } from 'node:module';
       const require = createRequire(import.meta.url);`
    : `const { server } = require('ringshard/${name}');`;
  const file = `${name}.test.${from ? 'mjs' : 'js'}`;
  const common = `const [assert, Redis, { dropInServer }] = [require('node:assert/strict'), require('ioredis'), require('ringshard')];`;
  write(file, `${head}\n${common}\n${tests}`);
  return linesOf([...command, `./${file}`], variables);
}

const startingWith = (...starts: string[]) => starts.map((start) => expect.stringMatching(new RegExp(`^${start}`)));

describe.each(RUNNERS)('$name', (runner) => {
  it.skipIf(!runner.isInstalled)('names each surprise once, without a password, a warning or the console', () => {
    const tests = `
      const early = new Redis('named.invalid');
      it('connects', () => early.ping());
      for (const name of ['redirects', 'redirects again']) it(name, async () => {
        const spied = [[console, 'warn'], [console, 'error'], [process, 'emitWarning']];
        for (const [owner, name] of spied) owner[name] = assert.fail;
        for (const url of [process.env.REDIS_URL, undefined, 'redis://app:secret@container.invalid:7000', 'listed.invalid:1'])
          await new Redis(url).ping();
        await new (require('ringshard/ioredis'))('drop-in.invalid').ping();
        await require('ringshard/redis').createClient({ url: 'redis://other-drop-in.invalid' }).connect();
        await dropInServer('named.invalid');
      });`;
    const variables = { REDIS_URL: 'redis://app:secret@real.invalid', RINGSHARD_REPLACE: 'listed.invalid:1' };
    const lines = saidIn(runner, tests, variables);
    expect(lines).toEqual(
      startingWith('replaced REDIS_URL\\. ', 'container.invalid:7000 was replaced.*allowRealServer'),
    );
    expect(lines.join()).not.toContain('secret');
  });

  it.skipIf(!runner.isInstalled)("says that `server` is not the clients' server", () => {
    const tests = `
      const redis = new Redis();
      it('has an outage', async () => { await server.faults.down(); await redis.ping(); });
      it('moves the clock', () => server.clock.advance('1h'));`;
    expect(saidIn(runner, tests)).toEqual(
      startingWith(
        ...['faults.down', 'clock.advance'].map((name) => `server.${name}.*dropInServer\\('127.0.0.1:6379'\\)`),
      ),
    );
  });

  it.skipIf(!runner.isInstalled)('lets no command of an outage into the next test', () => {
    expect(saidIn(runner, "require('outages')(it);")).toEqual([]);
  });
});

it('says nothing about a `server` that has clients, and judges faults test by test', () => {
  const tests = `
    const connect = () => new Redis(process.env.REDIS_URL, { retryStrategy: null }).on('error', () => {});
    it('is refused', async () => {
      await new Redis().ping();
      await server.faults.down();
      await assert.rejects(connect().ping());
    });
    let redis;
    it('connects late', async () => { server.faults.crossSlot(); server.clock.freeze(); await (redis = connect()).ping(); });
    it('has an older client', async () => { server.faults.dropConnections(); });
    it('only ends faults', () => server.faults.clear());
    it('has no client', () => server.faults.failNext());`;
  expect(saidIn(NODE_TEST, tests)).toEqual(startingWith('server.faults.failNext'));
});

it('gives up on a client that does not come back, and says so', () => {
  const tests = `
    it('has an outage', async () => {
      let refused;
      const reconnectStrategy = (_, { code }) => (code === 'ECONNREFUSED' ? (refused(), 3600e3) : 0);
      await require('redis').createClient({ socket: { reconnectStrategy } }).on('error', () => {}).connect();
      const { faults } = await dropInServer();
      await Promise.all([new Promise((resolve) => { refused = resolve; }), faults.down()]);
    });
    it('runs', () => {});`;
  const command = [...NODE_TEST.command, '--test-force-exit'];
  expect(saidIn({ ...NODE_TEST, command }, tests)).toEqual(
    startingWith('a client of 127.0.0.1:6379 has not reconnected'),
  );
});

it.each([
  ['REDIS_URL', 'process.env.REDIS_URL'],
  ['REDIS_HOST,REDIS_PORT', '{ host: process.env.REDIS_HOST, port: process.env.REDIS_PORT }'],
])('keeps %s, and lets clients reach that address', async (kept, address) => {
  const real = {
    REDIS_URL: `redis://127.0.0.1:${env.DECOY_PORT}`,
    REDIS_HOST: 'localhost',
    REDIS_PORT: env.DECOY_PORT,
  };
  const tests = `it('connects', async () => {
    const redis = new Redis(${address});
    await require('node:events').once(redis, 'connect');
    redis.stream.destroy();
    redis.disconnect();
  });`;
  expect(saidIn(NODE_TEST, tests, { ...real, RINGSHARD_KEEP: kept, RINGSHARD_REPLACE: '*' })).toEqual([]);
  expect(await takeConnections()).toHaveLength(1);
});

it("takes the variables of a parent's set-up module for no surprise", () => {
  const child = `require('node:child_process').execFileSync(process.execPath, ['-r', 'ringshard/mocha', '-e', ''], { stdio: 'inherit' })`;
  expect(linesOf([process.execPath, '-r', 'ringshard/mocha', '-e', child], { REDIS_HOST: 'real.invalid' })).toEqual(
    startingWith('replaced REDIS_HOST\\. '),
  );
});

it('names an address without a set-up module too, but not that of a drop-in', () => {
  const dropIn = "new (require('ringshard/ioredis'))(1, 'a.invalid').ping()";
  const program = `require('ringshard/register'); ${dropIn}; new (require('ioredis'))(2, 'b.invalid').ping()`;
  expect(linesOf([process.execPath, '-e', program])).toEqual(startingWith('b.invalid:2 was replaced'));
});
