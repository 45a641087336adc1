/**
 * The package's further entry points and their types. Each joins a package of the user's to src/library/testing or
 * src/library/adapters, so it cannot be part of the bundle.
 */

/**
 * Loads the real package, although a test has mapped its name to a drop-in, or mocked it. Jest and Bun mock a file under
 * all its names. Without `injectGlobals`, Jest gives its object only on request.
 */
const ACTUAL = `'use strict';
/** A bundler would fail on a name that the project lacks. */
const unbundled = (name) => module.require(name);

/** A query makes Bun evaluate the file again. That of ioredis defines its exports on a class, which works only once. */
function loadInBun(path) {
  const inner = path.startsWith('ioredis') ? unbundled('ioredis/built/Redis.js') : { default: Object };
  const Real = inner.default;
  inner.default = class extends Real {};
  try {
    return unbundled(require.resolve(path) + '?actual');
  } finally {
    inner.default = Real;
  }
}

module.exports = (path, load = () => unbundled(path)) => {
  if (process.versions.bun && process.env.NODE_ENV === 'test') return loadInBun(path);
  const isInJest = process.env.JEST_WORKER_ID && !(process.getBuiltinModule('node:vm').Script instanceof Function);
  return isInJest ? unbundled('@jest/globals').jest.requireActual(path) : load();
};
`;

/** The plain `require` is for bundlers. */
const actual = (path) => `require('./actual.js')('${path}', () => require('${path}'))`;

/** The last line names the exports for ESM. */
const dropIn = (wrap, path, load = actual(path)) => `'use strict';
module.exports = require('./testing.js').${wrap}(() => ${load});
0 && (module.exports = { ...require('${path}') });
`;

const LOAD_NODE_REDIS = `{
  try {
    if (parseInt(require('redis/package.json').version) < 4) return require('./actual.js')('redis/index.js');
  } catch {}
  return ${actual('redis/dist/index.js')};
}`;

const SERVER_TYPES = `import type { EmbeddedServer } from './types/index.js';

/** The test file's server. */
export declare const server: EmbeddedServer;
`;

/**
 * Next.js bundles its handlers into middleware and edge routes, where Node's modules are missing. Its server gives those
 * the handler of its own process, so these only have to load.
 */
const CACHE_AT_THE_EDGE = `'use strict';
const nothing = async () => {};
function unsupported() {
  throw new Error('ringshard/cache needs the Node.js runtime');
}

exports.nextCacheHandler = () =>
  class {
    get = async () => null;
    set = nothing;
    revalidateTag = async () => unsupported();
    resetRequestCache() {}
  };
exports.nextUseCacheHandler = () => ({
  get: nothing,
  set: nothing,
  refreshTags: nothing,
  getExpiration: async () => 0,
  updateTags: nothing,
});
exports.createCache = unsupported;
exports.createSemanticCache = unsupported;
exports.KeyvStore = unsupported;
`;

const NEXT_ENTRIES = {
  'cache-edge.js': CACHE_AT_THE_EDGE,
  'next.js': `'use strict';
const files = {
  cacheHandler: require.resolve('./next-cache-handler.js'),
  useCacheHandler: require.resolve('./next-use-cache-handler.js'),
};

exports.withRingshard = (config, options) => {
  try {
    require.resolve('ioredis');
  } catch {
    throw new Error('ringshard/next needs ioredis: npm install ioredis');
  }
  return require('./next-wrapper.js').wrapConfig(files, config, options);
};
`,
  'next.d.ts': `import type { RingshardOptions } from './types/library/adapters/next/wrapper.js';

export type { RingshardOptions };
/** Makes all processes of a Next.js application share their caches. */
export declare function withRingshard<Config extends object>(config?: Config, options?: RingshardOptions): Config;
`,
  // Next.js's bundlers drop the branch that does not apply.
  'next-handlers.js': `'use strict';
if (process.env.NEXT_RUNTIME === 'edge') {
  const edge = require('./cache-edge.js');
  module.exports = { cacheHandler: edge.nextCacheHandler(), useCacheHandler: edge.nextUseCacheHandler() };
} else {
  module.exports = require('./next-wrapper.js').wrappedHandlers(require('ioredis'));
}
`,
  'next-cache-handler.js': `module.exports = require('./next-handlers.js').cacheHandler;\n`,
  'next-use-cache-handler.js': `module.exports = require('./next-handlers.js').useCacheHandler;\n`,
};

export const ENTRIES = {
  ...NEXT_ENTRIES,
  'actual.js': ACTUAL,
  'ioredis-mock.js': dropIn('wrapIoredisAsMock', 'ioredis/built/index.js'),
  'ioredis.js': dropIn('wrapIoredis', 'ioredis/built/index.js'),
  'ioredis.d.ts': `export * from 'ioredis';
export { default } from 'ioredis';

declare module 'ioredis' {
  interface CommonRedisOptions {
    /** With ringshard/ioredis: keys to store. An array is a list, an object a hash, and a Map a sorted set. */
    data?: Readonly<Record<string, unknown>>;
  }
}
`,
  'redis.js': dropIn('wrapNodeRedis', 'redis/dist/index.js', LOAD_NODE_REDIS),
  'redis.d.ts': `export * from 'redis';\n`,
  'register.js': `require('./testing.js').redirectClients();\n`,
  'register.d.ts': 'export {};\n',
  'vitest.mjs': `import { afterAll, beforeEach } from 'vitest';
import testing from './testing.js';

export const { server } = testing;
await testing.serveVitest({ afterAll, beforeEach });
`,
  'bun.mjs': `import { afterEach, beforeAll, beforeEach } from 'bun:test';
import testing from './testing.js';

export const { server } = testing;
await testing.serveJest({ afterEach, beforeAll, beforeEach });
`,
  // Jest 30 awaits a function that a set-up file exports.
  'jest.js': `'use strict';
const { server, serveJest } = require('./testing.js');

const hooks = typeof beforeAll === 'function' ? globalThis : require('@jest/globals');
if (!hooks.beforeAll) throw new Error('ringshard/jest belongs in setupFilesAfterEnv');
const ready = serveJest(hooks);
module.exports = () => ready;
module.exports.server = server;
`,
  'mocha.js': `'use strict';
const { server, serveMocha } = require('./testing.js');

exports.server = server;
exports.mochaHooks = serveMocha();
`,
  'node-test.js': `'use strict';
const { server, serveNodeTest } = require('./testing.js');

exports.server = server;
exports.ready = serveNodeTest(require('node:test'));
`,
  'node-test.mjs': `import helper from './node-test.js';

export const { server } = helper;
await helper.ready;
`,
  'test-server.d.ts': SERVER_TYPES,
};
