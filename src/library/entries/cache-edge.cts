/**
 * `ringshard/cache` at the edge. Next.js bundles its handlers into middleware and edge routes, where Node's modules are
 * missing. Its server gives those the handler of its own process, so these only have to load.
 */
const nothing = async (): Promise<void> => {};

function unsupported(): never {
  throw new Error('ringshard/cache needs the Node.js runtime');
}

exports.nextCacheHandler = () =>
  class {
    get = async (): Promise<null> => null;
    set = nothing;
    revalidateTag = async (): Promise<never> => unsupported();
    resetRequestCache(): void {}
  };
exports.nextUseCacheHandler = () => ({
  get: nothing,
  set: nothing,
  refreshTags: nothing,
  getExpiration: async (): Promise<number> => 0,
  updateTags: nothing,
});
exports.createCache = unsupported;
exports.createSemanticCache = unsupported;
exports.KeyvStore = unsupported;
exports.withOptions = unsupported;
exports.typedSerializer = { stringify: unsupported, parse: unsupported };
