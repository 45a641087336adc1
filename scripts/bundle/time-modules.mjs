/** An esbuild plugin that gives the bundle's imports of Node's timers and clocks those of own-time.mjs. */
import { fileURLToPath } from 'node:url';

const MODULES = {
  'node:perf_hooks': `export { performance } from './own-time.mjs';`,
  'node:timers/promises': `export { ownDelay as setTimeout, ownNextTurn as setImmediate } from './own-time.mjs';`,
};

export const timeModules = {
  name: 'time-modules',
  setup(build) {
    build.onResolve({ filter: /^node:/ }, ({ path, importer }) =>
      path in MODULES && !importer.includes('node_modules') ? { path, namespace: 'time' } : undefined,
    );
    build.onLoad({ filter: /.*/, namespace: 'time' }, ({ path }) => ({
      contents: MODULES[path],
      resolveDir: fileURLToPath(new URL('.', import.meta.url)),
    }));
  },
};
