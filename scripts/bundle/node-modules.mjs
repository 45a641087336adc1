/**
 * An esbuild plugin that loads Node's built-in modules with `process.getBuiltinModule`, which bundlers ignore and test
 * frameworks do not mock. Optional native add-ons are replaced by stubs that throw.
 */
import { isBuiltin } from 'node:module';

const NATIVE = /^(bufferutil|utf-8-validate|@napi-rs\/nice)$/;

export const nodeModules = {
  name: 'node-modules',
  setup(build) {
    const isText = build.initialOptions.format === 'iife';
    build.onResolve({ filter: /^[@a-z]/ }, ({ path, kind }) => {
      if (NATIVE.test(path)) return { path, namespace: 'native' };
      if (!isBuiltin(path)) return undefined;
      return isText || kind === 'require-call' ? { path, namespace: 'node' } : { path, external: true };
    });
    build.onLoad({ filter: /.*/, namespace: 'node' }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule(${JSON.stringify(path)});`,
    }));
    build.onLoad({ filter: /.*/, namespace: 'native' }, ({ path }) => ({
      contents: `throw new Error(${JSON.stringify(`${path} is not used`)});`,
    }));
  },
};
