/**
 * One application with each feature that touches caching must give the same answers with Next.js's own cache, and with
 * ours on two machines. Needs `npm run frameworks`.
 */

import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createServer, type EmbeddedServer } from 'ringshard';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFailed } from 'vitest';
import { HAS_FRAMEWORKS, NEXT_LIMIT_MS, NextApp, type NextProcess } from '../support/frameworks.js';
import { IS_THOROUGH } from '../support/seed.js';
import { waitFor } from '../support/wait.js';

/** What the application loads, by the last part of a page's path. */
interface Datum {
  version: number;
  loads: number;
  isDown?: boolean;
  held?: Promise<void>;
}

const data = new Map<string, Datum>();
const nameOf = (path: string) => path.split('/').at(-1) as string;

function datumOf(path: string): Datum {
  const datum = data.get(nameOf(path)) ?? { version: 0, loads: 0 };
  data.set(nameOf(path), datum);
  return datum;
}

const change = (path: string) => String(++datumOf(path).version);

/** Delays the source's answers until the returned function is called. */
function hold(path: string): () => void {
  let release = () => {};
  datumOf(path).held = new Promise((resolve) => (release = resolve));
  return release;
}

const source = createHttpServer(async ({ url = '' }, response) => {
  const { version, isDown, held } = datumOf(url);
  datumOf(url).loads++;
  await held;
  response.writeHead(isDown ? 503 : 200, { connection: 'close' }).end(String(version));
});

let app: NextApp;
let server: EmbeddedServer;
let env: Record<string, string>;
/** With Next.js's own cache they are one process. */
let a: NextProcess;
let b: NextProcess;

const both = async (path: string) => [await b.read(path), await a.read(path)];

/** Next.js does not wait for a revalidation before it answers, but the process's next read does. */
async function post(body: object, path = '/api/revalidate', to = a): Promise<void> {
  expect(await to.read(path, { method: 'POST', body: JSON.stringify(body) })).toBe('done');
  await to.read('/');
}

/** Waits until both processes have the current version from the cache. Data is stored after the response. */
async function settle(path: string): Promise<void> {
  const datum = datumOf(path);
  const round = async (before = datum.loads) => [...(await both(path)), datum.loads - before];
  await expect.poll(() => round()).toEqual([`${datum.version}`, `${datum.version}`, 0]);
}

async function leaseCount(): Promise<number> {
  const info = await server.client().call<string>('INFO', 'commandstats');
  return Number(/cache\.lease:calls=(\d+)/.exec(info)?.[1] ?? 0);
}

/** `renewed` are the prebuilt pages that are rendered again after their first request. */
function sameAnswers(renewed: readonly string[] = []): void {
  it('serves what the build has rendered, also through middleware', async () => {
    expect([...(await both('/')), ...(await both('/rewritten'))]).toEqual(['one', 'one', 'one', 'one']);
    for (const path of ['/open/built', '/closed/closed', '/api/static', '/paged/listed']) {
      const { loads } = datumOf(path);
      expect([path, await b.read(path)]).toEqual([path, '0']);
      const expected = renewed.includes(path) ? loads + 1 : loads;
      await waitFor(() => datumOf(path).loads >= expected);
      expect([path, ...(await both(path)), datumOf(path).loads]).toEqual([path, '0', '0', expected]);
    }
    for (const path of ['/closed/other', '/paged/absent', '/nothing'])
      expect(await both(path)).toEqual(['status 404', 'status 404']);
  });

  const kinds = ['fetched', 'unstable', 'used', 'remote'].map((name) => `/data/${name}`);
  it.each(['/open/built', '/open/later', '/api/static', ...kinds])('revalidates %s', async (path) => {
    const tag = nameOf(path);
    for (const body of [{ tag }, { path }]) {
      await settle(path);
      const [old, version] = [`${datumOf(path).version}`, change(path)];
      expect(await both(path)).toEqual([old, old]);
      await post(body);
      expect(await both(path)).toEqual([version, version]);
    }
    await settle(path);
    change(path);
    await post({ tag, profile: 'max' });
    expect(await b.read(path)).toBe('2');
    await settle(path);
  });

  it('revalidates the data of an edge route', async () => {
    await settle('/api/sandboxed');
    change('sandboxed');
    await post({ tag: 'sandboxed' });
    expect(await both('/api/sandboxed')).toEqual(['1', '1']);
  });

  it("gives another process's page its lifetime and its payload for navigation", async () => {
    await a.read('/open/shared');
    const { headers } = await b.fetch('/open/shared', { method: 'HEAD' });
    expect([headers.get('x-nextjs-cache'), headers.get('cache-control')]).toEqual(['HIT', 's-maxage=31536000']);
    expect(await b.read('/open/shared', { headers: { rsc: '1' } })).toContain('"output",null,{"children":"0"}');
  });

  it.each(['/paged/listed', '/paged/unlisted', '/paged/absent'])('regenerates %s on demand', async (path) => {
    const old = await both(path);
    change(path);
    expect(await both(path)).toEqual(old);
    await post({ path }, '/api/regenerate');
    change(path);
    expect(await both(path)).toEqual(['1', '1']);
  });

  it('regenerates a page when its time is over', async () => {
    for (let i = 0; i < 2; i++) {
      const version = change('timed');
      await expect.poll(() => both('/paged/timed')).toEqual([version, version]);
    }
  });

  it('keeps the last good page while its source is down', async () => {
    const [path, datum] = ['/open/fragile', datumOf('fragile')];
    const { loads } = datum;
    datum.isDown = true;
    change(path);
    await post({ tag: 'fragile', profile: 'max' });
    await waitFor(async () => {
      expect(await both(path)).toEqual(['0', '0']);
      return datum.loads > loads + 1;
    });
    datum.isDown = false;
    await settle(path);
  });
}

describe.skipIf(!HAS_FRAMEWORKS)('a Next.js application', { timeout: NEXT_LIMIT_MS }, () => {
  beforeAll(async () => {
    await once(source.listen(0, '127.0.0.1'), 'listening');
    [app, server] = [new NextApp('test/fixtures/next-app'), await createServer({ shards: 2 })];
    env = { REDIS_URL: server.url, SOURCE_URL: `http://127.0.0.1:${(source.address() as AddressInfo).port}` };
  });
  beforeEach(() => onTestFailed(() => console.log(a.output.slice(-600), b.output.slice(-600))));
  afterAll(async () => {
    await app.remove();
    await server.close();
    source.close().closeAllConnections();
  });

  // This run only confirms that the expected answers are those of Next.js itself.
  describe.runIf(IS_THOROUGH)('with its own cache', () => {
    beforeAll(async () => {
      await app.build({ ...env, SETUP: 'own', RELEASE: 'one' });
      b = a = await app.deploy(env);
      return () => a.stop();
    }, NEXT_LIMIT_MS);

    sameAnswers();
  });

  describe('with the wrapper', () => {
    beforeAll(async () => {
      data.clear();
      await app.build({ ...env, SETUP: 'wrapper', RELEASE: 'one' });
      expect(await server.client().call('DBSIZE')).toBe(0);
      [a, b] = await Promise.all([app.deploy(env), app.deploy(env)]);
    }, NEXT_LIMIT_MS);

    // The journal is younger than the build, so pages with tags may have missed a revalidation.
    sameAnswers(['/open/built', '/closed/closed', '/api/static']);

    it('revalidates a page with dynamicParams = false', async () => {
      change('closed');
      await post({ tag: 'closed' });
      expect(await both('/closed/closed')).not.toContain('status 404');
      await settle('/closed/closed');
    });

    it.each([
      ['renders a missing page once', '/open/once', '0'],
      ['renders a missing page of the Pages Router once', '/paged/single', '0'],
      ['ends the wait for a page that fails', '/open/broken', 'status 500'],
    ])('%s', { timeout: 120_000 }, async (_, path, answer) => {
      const [release, before] = [hold(path), await leaseCount()];
      datumOf(path).isDown = answer !== '0';
      const answers = Promise.all([a.read(path), b.read(path)]);
      await waitFor(async () => (await leaseCount()) >= before + 2 && datumOf(path).loads > 0);
      release();
      expect(await answers).toEqual([answer, answer]);
      if (answer === '0') expect(datumOf(path).loads).toBe(1);
    });

    it('does not keep what was revalidated while it loaded', async () => {
      const path = '/open/slow';
      const [release, slow] = [hold(path), b.read(path)];
      await waitFor(() => datumOf(path).loads > 0);
      change(path);
      await post({ tag: 'slow' });
      release();
      expect([await slow, ...(await both(path))]).toEqual(['0', '1', '1']);
    });

    it("does not go back to the build's pages when the server loses its data", async () => {
      await server.client().call('FLUSHALL');
      expect([await both('/'), await both('/open/built')]).toEqual([
        ['one', 'one'],
        ['3', '3'],
      ]);
      const late = await app.deploy(env);
      expect([await late.read('/'), await late.read('/paged/listed')]).toEqual(['one', '2']);
      await late.stop();
    });

    it.runIf(IS_THOROUGH)('runs beside its next release, which has handler files', async () => {
      await b.stop();
      await app.build({ ...env, SETUP: 'files', RELEASE: 'two' });
      b = await app.deploy(env);
      expect(await both('/')).toEqual(['two', 'one']);
      for (const [one, release] of [
        [a, 'one'],
        [b, 'two'],
      ] as const) {
        expect(await (await one.fetch('/open/new')).text()).toContain(`dpl=${release}`);
        const version = change('both');
        await post({ tag: 'both' }, one === b ? '/api/edge' : undefined, one);
        expect(await b.read('/open/both')).toBe(version);
        await settle('/open/both');
      }
      a = b;
      await settle('/api/edge');
    });
  });
});
