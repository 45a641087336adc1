/** What the package's further entry points are made of (scripts/bundle/entries.mjs). */
export { wrapIoredis } from './ioredis.js';
export { wrapNodeRedis } from './node-redis.js';
export { server, serveTests } from './runner.js';
