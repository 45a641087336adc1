/** One build serves both sides: the wrapper's handler, and one that keeps nothing. */
class NoCache {
  get = async () => null;
  set = async () => {};
  resetRequestCache() {}
}

module.exports = process.env.NO_CACHE ? NoCache : require('./node_modules/ringshard/dist/lib/next-cache-handler.js');
