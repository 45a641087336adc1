/** What `withRingshard` makes of each form of `next.config`. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { wrapConfig, wrappedHandlers } from '../../../../dist/library/adapters/next/wrapper.js';

const FILES = { cacheHandler: '/node_modules/pages.js', useCacheHandler: '/node_modules/uses.js' };

beforeEach(() => void vi.stubEnv('NEXT_RINGSHARD_OPTIONS', undefined));
afterEach(() => void vi.unstubAllEnvs());

it("keeps the form and the application's own settings", async () => {
  const given = { basePath: '/shop', env: { A: '1' }, cacheHandlers: { default: undefined, remote: 'own.js' } };
  const wrapped = {
    basePath: '/shop',
    env: { A: '1' },
    cacheHandler: FILES.cacheHandler,
    cacheHandlers: { default: FILES.useCacheHandler, remote: 'own.js' },
  };
  expect(wrapConfig(FILES, given)).toMatchObject(wrapped);
  const ofPhase = wrapConfig(FILES, async (phase: string) => ({ ...given, phase })) as (phase: string) => object;
  expect(await ofPhase('build')).toMatchObject({ ...wrapped, phase: 'build' });
});

it.each([
  [{ url: 'redis://' }, 'has no option url'],
  [{ timeout: 'soon' }, 'no span of time'],
  [{ prefix: 1 }, 'prefix is a string'],
])('refuses %j', (options, message) => {
  expect(() => wrapConfig(FILES, {}, options as object)).toThrow(message);
});

it("has the package's name in its default prefix", () => {
  const prefixOf = (options: object) => {
    wrapConfig(FILES, {}, options);
    return JSON.parse(process.env.NEXT_RINGSHARD_OPTIONS as string).prefix;
  };
  expect([prefixOf({}), prefixOf({ prefix: 'shop:' })]).toEqual(['next:ringshard:', 'shop:']);
});

it('refuses to serve without the URL of a server', () => {
  vi.stubEnv('REDIS_URL', undefined);
  expect(() => wrappedHandlers(class {} as never)).toThrow('set REDIS_URL');
});
