/** examples/next on two processes, whose server stops midway. Needs `npm run frameworks`. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { HAS_FRAMEWORKS, NEXT_LIMIT_MS, NextApp, type NextProcess } from '../support/frameworks.js';
import { freePort } from '../support/free-port.js';
import { type ServerProcess, startServer } from '../support/server-process.js';

/** Submits the form as a browser without scripts does. Returns the price in the answer. */
async function changePrice(site: NextProcess, price: number): Promise<string> {
  const body = new FormData();
  body.set(/\$ACTION_ID_\w+/.exec(await (await site.fetch('/')).text())?.[0] ?? '', '');
  body.set('price', String(price));
  return site.read('/', { method: 'POST', body, headers: { origin: site.url } });
}

async function expectPrice(price: number, ...sites: NextProcess[]): Promise<void> {
  for (const site of sites)
    expect([await site.read('/'), await site.read('/order/lamp?count=2')]).toEqual([`${price}`, `${2 * price}`]);
}

const cacheState = async (site: NextProcess) =>
  (await site.fetch('/', { method: 'HEAD' })).headers.get('x-nextjs-cache');

describe.skipIf(!HAS_FRAMEWORKS)('examples/next', { timeout: NEXT_LIMIT_MS }, () => {
  let app: NextApp;
  let server: ServerProcess;
  let port = 0;
  const env = () => ({ REDIS_URL: `redis://127.0.0.1:${port}` });

  beforeAll(async () => {
    [app, port] = [new NextApp('examples/next'), await freePort()];
    server = await startServer({ port });
    await app.build();
  }, NEXT_LIMIT_MS);
  afterAll(() => Promise.all([app.remove(), server.kill()]));

  it('shows the current price before, during and after an outage', async () => {
    const start = () => app.start({ ...env(), CACHE_TIMEOUT: '1m' });
    const [a, b] = await Promise.all([start(), start()]);
    await expectPrice(30, a, b);
    expect(await changePrice(a, 31)).toBe('31');
    await expectPrice(31, b, a);
    expect(a.output + b.output).not.toMatch(/error/i);

    await server.kill();
    await expectPrice(31, a, b);
    expect(await changePrice(a, 32)).toBe('32');
    await expectPrice(32, b, a);
    await expect.poll(() => a.output).toMatch(/no connection.*the revalidation of price:lamp has failed/);

    server = await startServer({ port });
    for (const site of [a, b]) await expect.poll(() => cacheState(site)).toBe('HIT');
    await expectPrice(32, a, b);
    await changePrice(b, 33);
    await expectPrice(33, a, b);
    await Promise.all([a.stop(), b.stop()]);
  });

  it("starts while the server is silent, and knows that the build's page is outdated", async () => {
    server.child.kill('SIGSTOP');
    const site = await app.start(env());
    await expectPrice(33, site);
    await site.stop();
  });

  it('serves nothing without a URL', async () => {
    const site = await app.start({});
    expect(await site.read('/').catch(() => 'status 500')).toBe('status 500');
    await expect.poll(() => site.output).toContain('set REDIS_URL');
    await site.stop();
  });

  it('needs no server in development', async () => {
    const site = await app.start(env(), 'dev');
    expect([await site.read('/'), await changePrice(site, 35)]).toEqual(['33', '35']);
    expect(site.output).not.toContain('ringshard/');
  });
});
