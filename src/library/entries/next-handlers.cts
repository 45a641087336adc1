/** The handlers that `withRingshard` names. Next.js's bundlers drop the branch that does not apply. */
if (process.env.NEXT_RUNTIME === 'edge') {
  const edge = require('./cache-edge.js');
  module.exports = { cacheHandler: edge.nextCacheHandler(), useCacheHandler: edge.nextUseCacheHandler() };
} else {
  const { wrappedHandlers }: NextWrapper = require('./next-wrapper.js');
  module.exports = wrappedHandlers(require('ioredis'));
}
