/**
 * The package's further entry points and their types. Each joins a package of the user's to src/testing, so it cannot
 * be part of the bundle.
 */

/** The package is loaded by a path, because a test maps its name to this file. The last line names its exports for ESM. */
const dropIn = (wrap, path) => `'use strict';
module.exports = require('./testing.js').${wrap}(require('${path}'));
0 && (module.exports = { ...require('${path}') });
`;

const SERVER_TYPES = `import type { EmbeddedServer } from './types/index.js';

/** The test file's server. */
export declare const server: EmbeddedServer;
`;

export const ENTRIES = {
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
  'redis.js': dropIn('wrapNodeRedis', 'redis/dist/index.js'),
  'redis.d.ts': `export * from 'redis';\n`,
  'vitest.mjs': `import { afterEach, beforeAll, beforeEach } from 'vitest';
import testing from './testing.js';

export const { server } = testing;
await testing.serveTests({ beforeAll, beforeEach, afterEach });
`,
  // Jest awaits a function that a set-up file exports.
  'jest.js': `'use strict';
const { server, serveTests } = require('./testing.js');

const ready = serveTests({ beforeAll, beforeEach, afterEach });
module.exports = () => ready;
module.exports.server = server;
`,
  'node-test.js': `'use strict';
const { afterEach, before, beforeEach } = require('node:test');
const { server, serveTests } = require('./testing.js');

exports.server = server;
exports.ready = serveTests({ beforeAll: before, beforeEach, afterEach });
`,
  'node-test.mjs': `import helper from './node-test.js';

export const { server } = helper;
await helper.ready;
`,
  'test-server.d.ts': SERVER_TYPES,
};
