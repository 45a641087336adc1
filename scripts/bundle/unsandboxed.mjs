/**
 * Loads some modules outside a sandbox such as Jest's. That evaluates all modules anew for each test file, and ends its
 * `require` with the file. Each of these is an entry of the bundle, which other modules load by its file name.
 */
import { basename } from 'node:path';
import { requireOutside } from '../../dist/library/bundle/require-outside.js';

/** Their paths in dist. */
export const UNSANDBOXED = ['library/embed/start-node.js', 'library/testing/redirect.js'];

const fileOf = (path) => `./${basename(path)}`;
const FILES = new Set(UNSANDBOXED.map(fileOf));

export const unsandboxed = {
  name: 'unsandboxed',
  setup(build) {
    build.onResolve({ filter: /^\.\// }, ({ path, resolveDir }) =>
      UNSANDBOXED.includes(`library/${basename(resolveDir)}${path.slice(1)}`) ? { path, external: true } : undefined,
    );
  },
};

/** An expression that loads a file of the bundle. It keeps a plain `require` for bundlers. */
export function requireOf(file) {
  const text = JSON.stringify(file);
  if (!FILES.has(file)) return `require(${text})`;
  return `((${requireOutside})(typeof __dirname === 'string' && __dirname, ${text}) ?? require(${text}))`;
}
