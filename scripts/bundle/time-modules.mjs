/** An esbuild plugin that gives the bundle's imports of Node's timers and clocks those of bundle/own-time.ts. */
import { join } from 'node:path';

const MODULES = {
  'node:perf_hooks': `export { performance } from './own-time.js';`,
  'node:timers/promises': `export { ownDelay as setTimeout, ownNextTurn as setImmediate } from './own-time.js';`,
};

export const timeModules = {
  name: 'time-modules',
  setup(build) {
    build.onResolve({ filter: /^node:/ }, ({ path, importer }) =>
      path in MODULES && !importer.includes('node_modules') ? { path, namespace: 'time' } : undefined,
    );
    build.onLoad({ filter: /.*/, namespace: 'time' }, ({ path }) => ({
      contents: MODULES[path],
      resolveDir: join(import.meta.dirname, '../../dist/library/bundle'),
    }));
  },
};
