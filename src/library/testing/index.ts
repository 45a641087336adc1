/** What the package's further entry points are made of (src/library/entries). */
export { wrapIoredis, wrapIoredisAsMock } from './ioredis.js';
export { wrapNodeRedis } from './node-redis.js';
export { redirectClients, serveJest, serveMocha, serveNodeTest, server, serveVitest } from './runner.js';
