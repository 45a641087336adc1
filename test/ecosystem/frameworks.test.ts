/** The examples of docs/guide/caching.md, and the adapters in NestJS. Needs `npm run frameworks`. */
import { execFile } from 'node:child_process';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createServer, type EmbeddedServer } from 'ringshard';
import { beforeAll, describe, expect, it } from 'vitest';
import { HAS_FRAMEWORKS, makeProject, pathOf } from '../support/frameworks.js';

const LIMIT_MS = 300_000;

describe.skipIf(!HAS_FRAMEWORKS)('in a project with the package', () => {
  let [cwd, env] = ['', process.env];
  let server: EmbeddedServer;
  const node = async (...args: string[]) =>
    (await promisify(execFile)(process.execPath, args, { cwd, env, timeout: LIMIT_MS })).stdout;

  const pages = ['docs/guide/caching.md', 'docs/reference/cache-library.md'];
  const guide = pages.map((page) => readFileSync(pathOf(page), 'utf8')).join('\n');

  beforeAll(async () => {
    cwd = makeProject();
    for (const [, text, name] of guide.matchAll(/```js\n(\/\/ (\S+)\n.*?)```/gs))
      writeFileSync(join(cwd, name as string), text as string);
    server = await createServer({ shards: 2 });
    env = { PATH: process.env.PATH, NO_COLOR: '1', REDIS_URL: server.url };
    return async () => {
      await server.close();
      rmSync(cwd, { recursive: true, force: true });
    };
  });

  it("runs the guide's examples", async () => {
    expect([await node('products.mjs'), await node('keyv.mjs')]).toEqual(['1\n25 2027\n', 'undefined\n']);
    expect(await node('spans.mjs')).toBe(/node spans\.mjs\n(.*?)```/s.exec(guide)?.[1]);
  });

  it('stores for NestJS', async () => {
    cpSync(pathOf('test/fixtures/nest.cjs'), join(cwd, 'main.cjs'));
    expect(await node('main.cjs')).toBe('done\n');
  });
});
