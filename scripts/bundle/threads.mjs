/** Bundles a worker into a self-contained source string. */
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import { libraries } from './libraries.mjs';
import { nodeModules } from './node-modules.mjs';

const PISCINA_WORKER = join(dirname(createRequire(import.meta.url).resolve('piscina')), 'worker.js');

/** These modules export a Piscina task. All others are plain workers. */
const TASKS = /[\\/](shards|load[\\/]worker)[\\/]worker\.js$/;

/** Resolves to the worker's source and esbuild's metafile. */
export async function threadText(module, options) {
  const entry = JSON.stringify(module);
  const contents = TASKS.test(module)
    ? `import task from ${entry}; import place from 'ringshard:task'; place.default = task;
       import ${JSON.stringify(PISCINA_WORKER)};`
    : `import ${entry};`;
  const { outputFiles, metafile } = await build({
    ...options,
    stdin: { contents, resolveDir: dirname(module) },
    format: 'iife',
    minifyWhitespace: true,
    // The stack of an error at a thread's start includes its line.
    lineLimit: 500,
    write: false,
    plugins: [place, libraries, nodeModules, ...options.plugins],
  });
  return { text: outputFiles[0].text, metafile };
}

const place = {
  name: 'task',
  setup(build) {
    build.onResolve({ filter: /^ringshard:task$/ }, ({ path }) => ({ path, namespace: 'task' }));
    build.onLoad({ filter: /.*/, namespace: 'task' }, () => ({ contents: 'module.exports = {};' }));
  },
};
