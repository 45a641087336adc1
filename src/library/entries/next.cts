/** `ringshard/next`: the wrapper for a Next.js configuration. */
const files = {
  cacheHandler: require.resolve('./next-cache-handler.js'),
  useCacheHandler: require.resolve('./next-use-cache-handler.js'),
};

exports.withRingshard = (config?: object, options?: import('./types/next.js').RingshardOptions): object => {
  try {
    require.resolve('ioredis');
  } catch {
    throw new Error('ringshard/next needs ioredis: npm install ioredis');
  }
  const { wrapConfig }: NextWrapper = require('./next-wrapper.js');
  return wrapConfig(files, config, options);
};
