/** The drop-in clients, the test runners' set-up and fake timers, in a project that has installed the package. */

import { cpSync, readFileSync } from 'node:fs';
import { buildSync } from 'esbuild';
import { beforeAll, describe, expect, it } from 'vitest';
import { usePackedProject } from '../../support/packed-project.js';
import { ifThorough } from '../../support/seed.js';
import { useServers } from '../../support/servers.js';

const servers = useServers();
const { env, folder, link, run, write } = usePackedProject();
const node = (...args: string[]) => run(process.execPath, ...args);

const GUIDE = readFileSync(new URL('../../../docs/guide/testing.md', import.meta.url), 'utf8');
/** Each example begins with a comment that names its file, and its runner. */
const EXAMPLES = [...GUIDE.matchAll(/```js\n(\/\/ ([\w.-]+)(?:, for (\S+))?\n[\s\S]*?)```/g)];
const examplesFor = (runner: string) => EXAMPLES.filter((one) => one[3] === runner).map((one) => one[2] as string);

beforeAll(() => {
  link(
    'ioredis',
    'redis',
    'bullmq',
    '@upstash/redis',
    'vitest',
    'jest',
    'sinon',
    'typescript',
    '@types/node',
    'undici-types',
  );
  for (const [, text = '', name = ''] of EXAMPLES) write(name, text);
  cpSync(new URL('../../fixtures/testing', import.meta.url), folder, { recursive: true });
});

describe("the guide's examples", () => {
  it('all name their files', () => {
    expect(EXAMPLES).toHaveLength(GUIDE.split('```js').length - 1);
  });

  it('pass in Vitest', async () => {
    env.STAGING_URL = `redis://127.0.0.1:${(await servers.start()).port}`;
    const files = examplesFor('Vitest');
    expect(node('node_modules/vitest/vitest.mjs', 'run', ...files)).toContain(`Test Files  ${files.length} passed`);
  });

  it('pass in Jest, which closes the servers of each file', () => {
    const files = [...examplesFor('Jest'), 'jest-timers.cjs', 'jest-bullmq.cjs', 'jest-closes.cjs'];
    for (const copy of [1, 2, 3]) write(`${copy}.jest-closes.cjs`, readFileSync(`${folder}/jest-closes.cjs`, 'utf8'));
    const match = files.map((name) => `--testMatch=**/*${name}`);
    // The linked packages really are in the checkout, from where Jest would not find ringshard.
    const paths = `--modulePaths=${folder}/node_modules`;
    const args = [
      '--runInBand',
      '--json',
      '--no-cache',
      '--transform={}',
      '--testEnvironmentOptions={"globalsCleanup":"on"}',
      paths,
      ...match,
    ];
    expect(JSON.parse(node('node_modules/jest/bin/jest.js', ...args))).toMatchObject({ numPassedTestSuites: 7 });
  });

  it('pass in node:test', () => {
    const output = node('--test', '--test-reporter=tap', ...examplesFor('node:test'), 'node-test.cjs');
    expect(output).toMatch(/# pass 6\n# fail 0\n# cancelled 0/);
  });

  it.each(['mts', 'cts'])('have types (%s)', (extension) => {
    write(`types.${extension}`, readFileSync(`${folder}/types.txt`, 'utf8'));
    const options = '--strict --noEmit --skipLibCheck --module nodenext --target es2022 --types node'.split(' ');
    expect(node('node_modules/typescript/bin/tsc', ...options, `types.${extension}`)).toBe('');
  });
});

it("runs the example of Upstash's guide", () => {
  const page = readFileSync(new URL('../../../docs/guide/upstash.md', import.meta.url), 'utf8');
  write('upstash.mjs', /```js\n(.*?)```/s.exec(page)?.[1] as string);
  expect(node('upstash.mjs')).toBe("{ name: 'Ada' }\n");
});

it.each(['sinon', 'node'].flatMap((kind) => ['before', 'after'].map((when) => [kind, when])))(
  'is neither stopped nor moved by the fake timers of %s, switched on %s it is loaded',
  (kind, when) => expect(node('fake-timers.cjs', kind, when)).toBe('done\n'),
);

it('has drop-ins that can be bundled', () => {
  write('both.cjs', "require('ringshard/redis'); new (require('ringshard/ioredis'))().ping().then(console.log);");
  buildSync({
    absWorkingDir: folder,
    entryPoints: ['both.cjs'],
    outfile: 'bundle.cjs',
    bundle: true,
    platform: 'node',
  });
  expect(node('bundle.cjs')).toBe('PONG\n');
});

// Last, because these replace the installed clients. Each program ends by itself with its clients still open.
it.each([
  ['ioredis', 'ioredis'],
  ['redis', 'redis'],
  ...ifThorough(['ioredis', 'ioredis5'], ['redis', 'redis5']),
  ['redis', 'redis4'],
])('ringshard/%s works with %s', (name, source) => {
  link(`${name}=${source}`);
  expect(node(`${name}.mjs`)).toBe('done\n');
});

it('ringshard/redis refuses node-redis 3', () => {
  link('redis=bee-queue/node_modules/redis');
  expect(() => node('-e', "require('ringshard/redis')")).toThrow('npm install redis@latest');
});
