/**
 * An esbuild plugin that patches dependencies for bundling.
 *
 * Piscina normally loads its worker and tasks from files. In the bundle, a pool's `filename` is the worker's source
 * with the task included. zod's fifty locales are reduced to English.
 */
import { readFileSync } from 'node:fs';

const CHANGES = [
  ['piscina/dist/index.js', "(0, node_path_1.resolve)(__dirname, 'worker.js')", 'this.options.filename'],
  ['piscina/dist/worker_pool/index.js', /new [\w.]*Worker(?=\(filename, workerOpts\))/, 'startThread'],
  ['piscina/dist/worker.js', '__importStar(require(s))', "require('ringshard:task').default"],
  ['zod/v4/locales/index.js', /^[\s\S]+$/, 'export { default as en } from "./en.js";'],
];

export const libraries = {
  name: 'libraries',
  setup({ onLoad }) {
    onLoad({ filter: /[\\/]node_modules[\\/](piscina|zod)[\\/]/, namespace: 'file' }, ({ path }) => {
      const change = CHANGES.find(([file]) => path.replaceAll('\\', '/').endsWith(`/${file}`));
      if (change === undefined) return undefined;
      const [, before, after] = change;
      const source = readFileSync(path, 'utf8');
      const pieces = source.split(before);
      if (pieces.length !== 2) throw new Error(`${path}: expected '${before}' once`);
      return { contents: pieces.join(after), loader: 'js' };
    });
  },
};
