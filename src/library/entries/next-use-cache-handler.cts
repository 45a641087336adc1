/** Next.js wants a file for each handler. */
module.exports = require('./next-handlers.js').useCacheHandler;
