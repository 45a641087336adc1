/**
 * Loads the real package, although a test has mapped its name to a drop-in, or mocked it. Jest and Bun mock a file under
 * all its names. Without `injectGlobals`, Jest gives its object only on request.
 */

/** A bundler would fail on a name that the project lacks. */
const unbundled = <T,>(name: string): T => module.require(name);

/** A query makes Bun evaluate the file again. That of ioredis defines its exports on a class, which works only once. */
function loadInBun<T>(path: string): T {
  const inner: { default: new () => object } = path.startsWith('ioredis')
    ? unbundled('ioredis/built/Redis.js')
    : { default: Object };
  const Real = inner.default;
  inner.default = class extends Real {};
  try {
    return unbundled(`${require.resolve(path)}?actual`);
  } finally {
    inner.default = Real;
  }
}

/** `load` has a plain `require` of the same path, for bundlers. */
function loadActual<T>(path: string, load: () => T): T {
  if (process.versions.bun && process.env.NODE_ENV === 'test') return loadInBun(path);
  const isInJest = process.env.JEST_WORKER_ID && !(process.getBuiltinModule('node:vm').Script instanceof Function);
  return isInJest ? unbundled<typeof import('@jest/globals')>('@jest/globals').jest.requireActual<T>(path) : load();
}

const actual: Actual = <T,>(path: string, load: () => T): T => {
  try {
    return loadActual(path, load);
  } catch (error) {
    if (!(error as Error).message?.startsWith(`Cannot find module '${path}'`)) throw error;
    const [name] = path.split('/');
    // The file is also missing from node-redis 3.
    const message = `ringshard's drop-in for ${name} needs a recent version of that package: npm install ${name}@latest`;
    throw new Error(message, { cause: error });
  }
};

module.exports = actual;
