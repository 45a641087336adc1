/** What `withRingshard` makes of each form of `next.config`. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { wrapConfig } from '../../../../dist/library/adapters/next/wrapper.js';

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
