/** The examples of docs/guide/caching.md, and the adapters in Next.js, NestJS and Keyv 6. Needs `npm run frameworks`. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { createServer, type EmbeddedServer } from 'ringshard';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { freePort } from '../support/free-port.js';

const pathOf = (path: string) => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const FRAMEWORKS = pathOf('.cache/frameworks');
const NEXT = join(FRAMEWORKS, 'node_modules/next/dist/bin/next');
const LIMIT_MS = 300_000;

describe.skipIf(!existsSync(NEXT))('in a project with the package', () => {
  let [cwd, env] = ['', process.env];
  let server: EmbeddedServer;
  const node = async (...args: string[]) =>
    (await promisify(execFile)(process.execPath, args, { cwd, env, timeout: LIMIT_MS })).stdout;

  beforeAll(async () => {
    cwd = mkdtempSync(join(FRAMEWORKS, 'project-'));
    cpSync(pathOf('test/fixtures/next-app'), cwd, { recursive: true });
    for (const path of ['package.json', 'dist/lib'])
      cpSync(pathOf(path), join(cwd, 'node_modules/ringshard', path), { recursive: true });
    const guide = readFileSync(pathOf('docs/guide/caching.md'), 'utf8');
    for (const [, text, name] of guide.matchAll(/```js\n(\/\/ (\S+)\n.*?)```/gs))
      writeFileSync(join(cwd, name as string), text as string);
    server = await createServer({ shards: 2 });
    env = { PATH: process.env.PATH, NO_COLOR: '1', NEXT_TELEMETRY_DISABLED: '1', REDIS_URL: server.url };
    return async () => {
      await server.close();
      rmSync(cwd, { recursive: true, force: true });
    };
  });

  it("runs the guide's examples", async () => {
    expect([await node('products.mjs'), await node('keyv.mjs')]).toEqual(['1\n25\n', 'undefined\n']);
  });

  it('stores for NestJS and Keyv 6', async () => {
    cpSync(pathOf('test/fixtures/nest-and-keyv.cjs'), join(cwd, 'main.cjs'));
    expect(await node('main.cjs')).toBe('done\n');
  });

  describe('two processes of Next.js', () => {
    const [versions, loads] = [new Map<string, number>(), new Map<string, number>()];
    let held: Promise<unknown> | undefined;
    const source = createHttpServer(async ({ url = '' }, res) => {
      const name = url.slice(1);
      const text = `${name}-version-${versions.get(name) ?? 0}`;
      loads.set(name, (loads.get(name) ?? 0) + 1);
      await held;
      res.end(text);
    });
    const children: ChildProcess[] = [];
    let urls: string[] = [];

    beforeAll(async () => {
      await once(source.listen(0, '127.0.0.1'), 'listening');
      env = { ...env, SOURCE_URL: `http://127.0.0.1:${(source.address() as AddressInfo).port}` };
      await server.reset();
      await node(NEXT, 'build');
      expect(await server.client().call('DBSIZE')).toBe(0);
      const start = async () => {
        const port = await freePort();
        children.push(
          spawn(process.execPath, [NEXT, 'start', '-H', '127.0.0.1', '-p', `${port}`], {
            cwd,
            env,
            stdio: ['ignore', 'ignore', 'inherit'],
          }),
        );
        await vi.waitFor(() => fetch(`http://127.0.0.1:${port}/api/revalidate`), LIMIT_MS);
        return `http://127.0.0.1:${port}`;
      };
      urls = await Promise.all([start(), start()]);
    }, LIMIT_MS);
    afterAll(async () => {
      await Promise.all(children.map((child) => child.kill('SIGKILL') && once(child, 'exit')));
      source.close().closeAllConnections();
    });

    describe.each([
      ['static', '/static'],
      ['dynamic', '/dynamic'],
      ['fetched', '/api/fetched'],
    ])('%s', (name, path) => {
      const read = async (app: number) =>
        Number(/-version-(\d+)/.exec(await (await fetch(urls[app] + path)).text())?.[1]);
      const invalidations = async () =>
        /cmdstat_cache.(?:invalidate|stale):calls=\d+/g
          [Symbol.match](await server.client().call<string>('INFO', 'commandstats'))
          ?.join();
      const change = () => versions.set(name, (versions.get(name) ?? 0) + 1).get(name) as number;

      /** Next.js revalidates after its response, once for each handler. */
      async function revalidate(body: object): Promise<void> {
        const before = await invalidations();
        await (await fetch(`${urls[0]}/api/revalidate`, { method: 'POST', body: JSON.stringify(body) })).text();
        await vi.waitFor(async () => expect(await invalidations()).not.toBe(before), 60_000);
      }

      /** Reads until neither process loads any more. */
      const settle = (version: number) =>
        vi.waitFor(async () => {
          const before = loads.get(name);
          expect([await read(0), await read(1), await read(0), loads.get(name)]).toEqual([
            version,
            version,
            version,
            before,
          ]);
        }, 60_000);

      it('is shared, and revalidated by tag and by path', async () => {
        await settle(0);
        const version = change();
        expect([await read(0), await read(1)]).toEqual([0, 0]);
        await revalidate({ tag: name, profile: { expire: 0 } });
        await settle(version);
        const next = change();
        await revalidate({ path });
        await settle(next);
      });

      it('is served stale once more under a profile', async () => {
        const version = change();
        await revalidate({ tag: name, profile: 'max' });
        expect(await read(1)).toBe(version - 1);
        await settle(version);
      });

      it('is not stored if it was revalidated while it loaded', async () => {
        let release = () => {};
        held = new Promise<void>((resolve) => (release = resolve));
        const before = loads.get(name);
        await revalidate({ tag: name, profile: { expire: 0 } });
        const slow = vi.waitFor(async () => {
          await read(1);
          expect(loads.get(name)).not.toBe(before);
        }, 60_000);
        await vi.waitFor(() => expect(loads.get(name)).not.toBe(before), 60_000);
        const version = change();
        await revalidate({ tag: name, profile: { expire: 0 } });
        release();
        await slow;
        await settle(version);
      });
    });
  });
});
