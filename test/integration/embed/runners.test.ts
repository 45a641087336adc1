/** Each runner with its usual settings: no client reaches the address that it was given, and tests do not affect each other. */

import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { useDecoy } from '../../support/decoy.js';
import { pathOf } from '../../support/frameworks.js';
import { usePackedProject } from '../../support/packed-project.js';
import { BUN } from '../../support/runtimes.js';
import { IS_THOROUGH, ifThorough } from '../../support/seed.js';

const { env, folder, link, run, write } = usePackedProject();
const takeConnections = useDecoy(env);
const node = (...args: string[]) => run(process.execPath, ...args);

/** Installed by `npm run frameworks`. */
const MORE = pathOf('.cache/runners/node_modules');
const hasMore = existsSync(MORE);
const GUIDE = readFileSync(pathOf('docs/guide/testing.md'), 'utf8');
const COMMANDS = [...GUIDE.matchAll(/```sh\n(.*?)\n```/gs)].flatMap(([, lines]) => lines.split('\n'));

const HEAD = `
  const assert = require('node:assert/strict');
  const url = 'redis://127.0.0.1:' + process.env.DECOY_PORT;`;
const COUNTS = `${HEAD}
  for (const name of ['counts', 'counts from 1 again']) it(name, () => require('clients')());`;
/** Its clients are made before the first hook. */
const EARLY = `
  const early = new (require('ioredis'))(process.env.REDIS_URL, { username: 'app', password: 'any' });
  const seeded = new (require('ringshard/ioredis'))(url, { data: { list: ['a'] } });
  for (const name of ['has its data', 'has it again']) it(name, async () => assert.equal(await seeded.rpush('list', 'b'), 2));
  it('has the variables', async () => {
    await server.client().hset('h', { f: Buffer.from('v') });
    assert.deepEqual(await server.client().call('HGETALL', 'h'), new Map([['f', 'v']]));
    assert.equal(await early.eval("return redis.call('HGET', 'h', 'f')", 0), 'v');
    // The acceptor writes these replies from buffers, which under jsdom are no instances of the global Uint8Array.
    const long = 'x'.repeat(100000);
    assert.deepEqual(await early.multi().set('k', long).get('k').exec(), [[null, 'OK'], [null, long]]);
    assert((await early.callBuffer('FUNCTION', 'DUMP')).length > 0);
  });`;
const INDEXES = `
  const create = (name) => server.client().call('FT.CREATE', name, 'SCHEMA', 't', 'TAG');
  describe('an index', () => {
    beforeAll(() => create('early'));
    afterAll(() => server.client().call('FT.DROPINDEX', 'early'));
    for (const name of ['of a hook stays', 'of a test goes']) it(name, async () => {
      await create('own');
      assert.deepEqual(await server.client().call('FT._LIST'), ['early', 'own']);
    });
  });
  it('has no dropped index', async () => assert.deepEqual(await server.client().call('FT._LIST'), []));`;
const UPSTASH = `
  const upstash = require('@upstash/redis').Redis.fromEnv();
  it('has Upstash', async () => assert.equal(await upstash.incr('n'), await server.client().incr('n') - 1));`;
const underFakeTimers = (on: string, off: string) => `
  it('runs under fake timers', async () => {
    const before = await require('redis').createClient({ url }).connect();
    const fakes = ${on};
    let hasRun = false;
    setImmediate(() => { hasRun = true; });
    await require('clients')();
    assert.deepEqual([await before.get('n'), hasRun], ['5', false]);
    ${off};
    await new Promise((resolve) => setImmediate(resolve));
  });`;

function writeTests(files: Record<string, string>): void {
  for (const [name, text] of Object.entries(files)) write(`test/${name}`, text);
}

beforeAll(() => {
  link('ioredis', 'ioredis5', 'redis', 'redis4', 'redis3=bee-queue/node_modules/redis', '@redis/client');
  link('@upstash/redis', 'sinon', '@types/node', 'undici-types');
  if (hasMore) link(`iovalkey=${MORE}/iovalkey`);
  for (const name of ['redirect.mjs', 'unknown-clients.mjs'])
    cpSync(pathOf(`test/fixtures/testing/${name}`), `${folder}/${name}`);
  cpSync(pathOf('test/fixtures/testing/clients.cjs'), `${folder}/node_modules/clients/index.js`);
  env.REDIS_URL = `redis://127.0.0.1:${env.DECOY_PORT}`;
  env.UPSTASH_REDIS_REST_URL = `http://127.0.0.1:${env.DECOY_PORT}`;
});
beforeEach(() => rmSync(`${folder}/test`, { recursive: true, force: true }));

it('redirects clusters, Sentinels and local caches, but not from the ports of the test', () => {
  expect(node('redirect.mjs')).toBe('done\n');
});

it('stops the commands of unknown clients, and no other protocol', async () => {
  node('unknown-clients.mjs');
  expect((await takeConnections()).join('')).toBe('another protocol');
});

it.skipIf(!hasMore)('redirects iovalkey', () => {
  const program = "new (require('iovalkey'))(process.env.REDIS_URL).ping().then(console.log)";
  expect(node('-r', 'ringshard/register', '-e', program)).toBe('PONG\n');
});

const CONNECT = 'new Promise((resolve) => client.once("connect", resolve))';
it.each([
  [
    'a real client beside a drop-in, outside tests',
    "require('ringshard/redis'); client = new (require('ioredis'))(url)",
  ],
  ['an allowed client', "require('ringshard/register'); allow(url); client = new (require('ioredis'))(url)"],
  ['an allowed ioredis', "allow(process.env.DECOY_PORT); client = new (require('ringshard/ioredis'))(url)"],
  ['an allowed node-redis', "allow(url); client = require('ringshard/redis').createClient({ url }); client.connect()"],
])('lets through %s', async (_, lines) => {
  const allow = "const allow = require('ringshard').allowRealServer; assert.throws(() => allow(undefined), TypeError)";
  node('-e', `{${HEAD} ${allow}; ${lines}; ${CONNECT}.then(() => process.exit());}`);
  expect(await takeConnections()).toHaveLength(1);
});

describe("the guide's command", () => {
  const argsOf = (start: string) =>
    COMMANDS.find((line) => line.startsWith(start))
      ?.split(' ')
      .slice(1) as string[];
  const serverOf = (runner: string) => `const { server } = require('ringshard/${runner}');`;

  it('lines are these four', () => expect(COMMANDS).toHaveLength(4));

  it('for node:test works, also after a skip', () => {
    const head = `${serverOf('node-test')} const { it, mock } = require('node:test'); it('skips', (t) => t.skip());`;
    const timers = underFakeTimers('mock.timers.enable()', 'mock.timers.reset()');
    writeTests({ 'a.cjs': head + COUNTS + EARLY + UPSTASH + timers + timers });
    expect(node(...argsOf('node --import'))).toMatch(/pass 8\n/);
    expect(node('test/a.cjs')).toMatch(/pass 8\n/);
  });

  it('for any runner works', () => {
    writeTests({ 'all.cjs': "require('clients')().then(() => console.log('done'))" });
    expect(node(...argsOf('node --require'))).toBe('done\n');
  });

  it.skipIf(!hasMore).each(['--no-parallel', ...ifThorough('--parallel')])('for Mocha works, with %s', (mode) => {
    const timers = underFakeTimers("require('sinon').useFakeTimers()", 'fakes.restore()');
    writeTests({ 'a.cjs': serverOf('mocha') + COUNTS + EARLY + UPSTASH + timers, 'b.cjs': COUNTS });
    // Mocha resolves `--require` from its own folder.
    env.NODE_PATH = `${folder}/node_modules`;
    const args = [...argsOf('npx mocha').slice(1), mode, '--jobs=2', '--timeout=60000', '--check-leaks'];
    expect(node(`${MORE}/mocha/bin/mocha.js`, ...args)).toContain('9 passing');
  });

  it.skipIf(!BUN.isInstalled)('for Bun works, and so does its mock.module', () => {
    const bun = (...args: string[]) => run('env', ...BUN.command.slice(1), ...args, '--timeout=60000');
    writeTests({
      'a.test.js': `import { server } from 'ringshard/bun'; ${COUNTS}${EARLY}${UPSTASH}`,
      'b.test.js': COUNTS,
    });
    bun(...argsOf('bun test'));
    for (const load of ['require', 'import']) {
      const mocks = ['ioredis', 'redis'].map((name) => `mock.module('${name}', () => ${load}('ringshard/${name}'));`);
      const test = `it('mocks', async () => {
        const [{ default: Redis }, { createClient }] = [await import('ioredis'), await import('redis')];
        new Redis(url, { data: { k: 'v' } });
        assert.equal(await (await createClient({ url }).connect()).get('k'), 'v');
        assert.equal(await new (require('ioredis5'))(url).get('k'), 'v');
      });`;
      writeTests({ 'mock.test.js': `import { it, mock } from 'bun:test'; ${mocks.join('')}${HEAD}${test}` });
      bun('test', 'mock');
    }
  });
});

describe('Vitest', () => {
  const REQUIRE = `import { afterAll, afterEach, beforeAll, describe, it, vi } from 'vitest';
    const require = (await import('node:module')).createRequire(process.cwd() + '/test/a.js');`;
  function vitest(settings: object, source = 'environment' in settings ? `${MORE}/vitest` : 'vitest'): string {
    const test = { ...settings, testTimeout: 60_000, hookTimeout: 60_000, maxWorkers: 1 };
    // Vitest looks for an environment beside itself.
    link(`vitest=${source}`);
    write('vitest.config.mjs', `export default ${JSON.stringify({ test })}`);
    return node('node_modules/vitest/vitest.mjs', 'run');
  }

  it.each([
    {},
    { pool: 'threads', isolate: false },
    ...ifThorough({ pool: 'vmForks' }),
    ...(hasMore ? ifThorough('jsdom', 'happy-dom').map((environment) => ({ environment })) : []),
  ])('has its set-up with %j', (settings) => {
    const head = `${REQUIRE}
      import { server } from 'ringshard/vitest';
      it('skips', (context) => context.skip());
      describe('a hook', () => {
        afterEach(() => assert.fail());
        it.fails('fails', () => {});
      });`;
    const text =
      head + COUNTS + EARLY + INDEXES + UPSTASH + underFakeTimers('vi.useFakeTimers()', 'vi.useRealTimers()');
    writeTests({ 'a.test.mjs': text, 'b.test.mjs': text });
    expect(vitest({ ...settings, setupFiles: ['ringshard/vitest'] })).toContain('Test Files  2 passed');
  });

  describe.each([
    [5, 'vitest'],
    ...(hasMore
      ? [
          [4, `${MORE}/vitest4`],
          [3, `${MORE}/vitest`],
        ]
      : []),
  ])('%i', (version, source) => {
    const orders = version === 5 ? ['stack', 'parallel'] : ['stack', ...ifThorough('parallel')];

    it.each(orders)('resets before fixtures and hooks, in the order %s', (hooks) => {
      const text = `${REQUIRE}${HEAD}
        import { server } from 'ringshard/vitest';
        import * as vitest from 'vitest';
        const store = async (word) => void (await server.client().rpush('steps', word));
        const test = vitest.test.extend({ automatic: [async ({}, use) => use(await store('fixture')), { auto: true }] });
        vitest.aroundEach?.(async (runTest) => runTest(await store('around')));
        vitest.beforeEach(() => store('hook'));
        let tries = 0;
        for (const name of ['has its data', 'has it once']) test(name, async () => {
          const steps = await server.client().lrange('steps');
          assert.deepEqual(steps.sort(), [${version === 3 ? '' : "'around', "}'fixture', 'hook']);
          assert(++tries % 2 === 0, 'the first try fails');
        });`;
      writeTests({ 'a.test.mjs': text });
      // The user's project retries, not this test.
      const retry = 1;
      expect(vitest({ sequence: { hooks }, retry }, source as string)).toContain('Tests  2 passed');
    });
  });

  it('redirects the libraries that vi.mock does not reach', () => {
    const mock = "vi.mock('ioredis', () => import('ringshard/ioredis')); import 'ioredis';";
    writeTests({ 'a.test.mjs': `${REQUIRE}${mock} it('counts', () => require('clients')());` });
    expect(vitest({})).toContain('Tests  1 passed');
  });
});

describe.each([[30, pathOf('node_modules')], ...(hasMore ? [[29, MORE]] : [])])('Jest %i', (version, modules) => {
  /** Returns the number of tests that have passed. Files run in the order of their sizes, the largest first. */
  function jest(settings: object): number {
    const config = { ...settings, transform: {}, testTimeout: 60_000, modulePaths: [`${folder}/node_modules`] };
    const args = [
      '--runInBand',
      '--json',
      '--no-cache',
      `--cacheDirectory=${folder}/cache`,
      `--config=${JSON.stringify(config)}`,
    ];
    return JSON.parse(node(`${modules}/jest/bin/jest.js`, ...args)).numPassedTests;
  }
  const setupFilesAfterEnv = ['ringshard/jest'];
  const head = "const { it, jest: own } = require('@jest/globals'); const { server } = require('ringshard/jest');";

  const unusual = { injectGlobals: false, resetModules: true, moduleNameMapper: { '^ioredis$': 'ringshard/ioredis' } };

  it.each(version === 30 ? [{}, unusual] : ifThorough<object>({}, unusual))('has its set-up with %j', (settings) => {
    const errors = `it('throws errors of this file', () => {
        const { createServer, ConfigError } = require('ringshard');
        return assert.rejects(createServer({ shards: -1 }), ConfigError);
      });`;
    const text =
      head + COUNTS + EARLY + UPSTASH + errors + underFakeTimers('own.useFakeTimers()', 'own.useRealTimers()');
    writeTests({ 'a.test.js': text, 'b.test.js': text });
    expect(jest({ ...settings, setupFilesAfterEnv })).toBe(16);
  });

  it.runIf(version === 29)('has its set-up in jsdom', () => {
    writeTests({ 'a.test.js': `${head}${COUNTS}${EARLY} assert.equal(typeof setImmediate, 'undefined');` });
    expect(jest({ testEnvironment: `${MORE}/jest-environment-jsdom`, setupFilesAfterEnv })).toBe(5);
  });

  it.runIf(version === 30 || IS_THOROUGH)('passes a server on to the next file only if nothing has used it', () => {
    const steps = [
      '',
      "assert(isSame); await new (require('ioredis'))(process.env.REDIS_URL).config('SET', 'timeout', 9)",
      'assert(!isSame); server.clock.freeze()',
      "assert(!isSame); await require('@upstash/redis').Redis.fromEnv().set('k', 'v')",
      'assert(!isSame)',
    ];
    for (const [i, step] of steps.entries()) {
      const test = `it('runs', async () => {
        const isSame = require('node:os').token === (require('node:os').token = process.env.KV_REST_API_TOKEN);
        ${step};
      });`;
      write(`test/${i}.test.js`, (head + HEAD + test).padEnd(2000 - i));
    }
    expect(jest({ setupFilesAfterEnv })).toBe(steps.length);
  });

  it('takes factories, and leaves nothing to the next file', async () => {
    writeTests({
      'a.test.js': `${HEAD}
        jest.mock('ioredis', () => require('ringshard/ioredis'));
        jest.mock('redis', () => jest.requireActual('ringshard/redis'));
        const [Redis, Other] = [require('ioredis'), require('ioredis5')];
        it('counts', () => require('clients')());
        it('reads', async () => assert.equal(await (await require('redis').createClient({ url }).connect()).get('n'), '5'));
        it('does not wait', () => void new Redis(url).eval('return 1', 0));
        const left = new Other(url, { lazyConnect: true });
        require('node:os').connectLate = () => void left.connect();`,
      'b.test.js': `${HEAD}
        it('has a real client', async () => {
          require('node:os').connectLate();
          const client = new (require('ioredis'))(url);
          await ${CONNECT};
          client.disconnect();
        });`,
    });
    expect([jest({}), (await takeConnections()).length]).toEqual([4, 1]);
  });
});

it.skipIf(!hasMore)('has the types of every export under TypeScript 5', () => {
  const { exports } = JSON.parse(readFileSync(pathOf('package.json'), 'utf8'));
  const names = Object.keys(exports).filter((name) => exports[name].types);
  write('types.ts', names.map((name, i) => `export * as entry${i} from 'ringshard${name.slice(1)}';`).join('\n'));
  const options = '--strict --noEmit --skipLibCheck --module node16 --target es2020';
  expect(node(`${MORE}/typescript/bin/tsc`, ...options.split(' '), 'types.ts')).toBe('');
});
