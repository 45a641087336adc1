/**
 * An esbuild plugin that loads Node's built-in modules with `process.getBuiltinModule`, which bundlers ignore and test
 * frameworks do not mock. Optional native add-ons are replaced by stubs that throw.
 */
import { isBuiltin } from 'node:module';

const NATIVE = /^(bufferutil|utf-8-validate|@napi-rs\/nice)$/;
/** Each takes up to a megabyte, and a plain server needs none. They are loaded when an export is first used. */
const LAZY = /^node:(tls|zlib|dns\/promises)$/;

export const nodeModules = {
  name: 'node-modules',
  setup(build) {
    const isText = build.initialOptions.format === 'iife';
    build.onResolve({ filter: /^[@a-z]/ }, ({ path, kind }) => {
      if (NATIVE.test(path)) return { path, namespace: 'native' };
      if (!isBuiltin(path)) return undefined;
      if (LAZY.test(path) && kind === 'import-statement') return { path, namespace: 'lazy' };
      return isText || kind === 'require-call' ? { path, namespace: 'node' } : { path, external: true };
    });
    build.onLoad({ filter: /.*/, namespace: 'node' }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule(${JSON.stringify(path)});`,
    }));
    build.onLoad({ filter: /.*/, namespace: 'lazy' }, ({ path }) => ({ contents: lazyModule(path) }));
    build.onLoad({ filter: /.*/, namespace: 'native' }, ({ path }) => ({
      contents: `throw new Error(${JSON.stringify(`${path} is not used`)});`,
    }));
  },
};

/** A CommonJS module with a getter for each export. esbuild reads such a module's exports where they are used. */
function lazyModule(path) {
  const names = Object.keys(process.getBuiltinModule(path));
  return `let loaded;
    for (const name of ${JSON.stringify(names)}) {
      const get = () => (loaded ??= process.getBuiltinModule(${JSON.stringify(path)}))[name];
      Object.defineProperty(exports, name, { get, enumerable: true });
    }`;
}
