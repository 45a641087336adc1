/**
 * Builds dist/lib, which the package ships: the CLI and the library in a few files, with dependencies, engines and
 * pages inlined. Node takes longer to resolve and open hundreds of modules than to run them. The unbundled modules stay
 * in dist for tests and benchmarks.
 */
import { chmodSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, relative, sep } from 'node:path';
import { build, transform } from 'esbuild';
import { requireLater, toCommonJs } from './bundle/common-js.mjs';
import { ENGINE_FILE, takeEngine } from './bundle/engine-file.mjs';
import { writeEntries } from './bundle/entries.mjs';
import { inlineFiles } from './bundle/inline-files.mjs';
import { libraries } from './bundle/libraries.mjs';
import { nodeModules } from './bundle/node-modules.mjs';
import { bundledPackages, noticesOf, sbomOf } from './bundle/notices.mjs';
import { describeOptions } from './bundle/option-types.mjs';
import { buildPages } from './bundle/pages.mjs';
import { threadText } from './bundle/threads.mjs';
import { timeModules } from './bundle/time-modules.mjs';
import { copyTypes } from './bundle/types.mjs';
import { UNSANDBOXED, unsandboxed } from './bundle/unsandboxed.mjs';

const ROOT = join(import.meta.dirname, '../');
const DIST = join(ROOT, 'dist');
const LIB = join(DIST, 'lib');

const OPTIONS = {
  absWorkingDir: ROOT,
  bundle: true,
  platform: 'node',
  target: 'node26',
  minifySyntax: true,
  legalComments: 'none',
  metafile: true,
  logLevel: 'warning',
};
const TAKE_ENGINE = takeEngine(requireLater(ENGINE_FILE));
/** Maps each worker's output file name to its entry module. */
const threads = new Map();
const files = inlineFiles((module) => {
  const name = `thread-${relative(DIST, module)
    .replace(/\W?worker\.js$/, '')
    .replaceAll(sep, '-')}.js`;
  threads.set(name, module);
  return requireLater(name);
}, TAKE_ENGINE);
const noThreads = inlineFiles((module) => {
  throw new Error(`${module}: nested workers cannot be bundled`);
});

// First, because the bundle includes the pages.
const metafiles = [await buildPages(ROOT)];

const { outputFiles, metafile } = await build({
  ...OPTIONS,
  entryPoints: {
    index: join(DIST, 'index.js'),
    run: join(DIST, 'cli/run.js'),
    cache: join(DIST, 'library/adapters/index.js'),
    'next-wrapper': join(DIST, 'library/adapters/next/wrapper.js'),
    testing: join(DIST, 'library/testing/index.js'),
    // For examples/chat.
    chat: join(DIST, 'http/chat/room/index.js'),
    ...Object.fromEntries(UNSANDBOXED.map((path) => [basename(path, '.js'), join(DIST, path)])),
  },
  chunkNames: '[name]-[hash]',
  outdir: LIB,
  splitting: true,
  inject: ['own-time', 'start-thread'].map((name) => join(DIST, `library/bundle/${name}.js`)),
  define: { 'process.nextTick': 'ownNextTick', 'process.hrtime': 'ownHrtime', 'Date.now': 'ownDateNow' },
  format: 'esm',
  write: false,
  plugins: [unsandboxed, files, libraries, timeModules, nodeModules],
});
metafiles.push(metafile);

rmSync(LIB, { recursive: true, force: true });
mkdirSync(LIB, { recursive: true });
for (const { path, text } of outputFiles) {
  // Keep names and short lines, since stack traces show both.
  const { code } = await transform(toCommonJs(text), { minifyWhitespace: true, lineLimit: 120, legalComments: 'none' });
  writeFileSync(join(LIB, basename(path)), code);
}
for (const [name, module] of threads) {
  const thread = await threadText(module, { ...OPTIONS, plugins: [noThreads] });
  metafiles.push(thread.metafile);
  // Without this name, a stack would call the file `[worker eval]`, or repeat its whole data: URL in every frame.
  const text = `${thread.text}//# sourceURL=ringshard/${name}\n`;
  writeFileSync(join(LIB, name), `module.exports = ${JSON.stringify(text)};\n`);
}
await writeEntries(join(ROOT, 'src/library/entries'), LIB);
writeFileSync(join(LIB, 'package.json'), '{ "type": "commonjs" }\n');
const packages = bundledPackages(metafiles);
writeFileSync(join(LIB, 'third-party-licences.txt'), noticesOf(packages));
writeFileSync(join(LIB, 'sbom.cdx.json'), sbomOf(packages));
for (const name of ['index.d.ts', 'library/adapters/index.d.ts', 'library/adapters/next/wrapper.d.ts'])
  copyTypes(DIST, join(LIB, 'types'), name);
describeOptions(join(LIB, 'types'));

// Tests start many servers from dist. Their threads load a bundle in two thirds of the time of its modules.
await build({
  ...OPTIONS,
  entryPoints: [...threads.values()],
  outbase: DIST,
  outdir: DIST,
  allowOverwrite: true,
  metafile: false,
  format: 'esm',
  packages: 'external',
  plugins: [noThreads],
});

// Point the CLI entry at the bundle.
await build({
  ...OPTIONS,
  entryPoints: [join(DIST, 'main.js')],
  outdir: DIST,
  allowOverwrite: true,
  metafile: false,
  format: 'esm',
  plugins: [
    {
      name: 'lib',
      setup({ onResolve }) {
        onResolve({ filter: /run\.js$/ }, () => ({ path: './lib/run.js', external: true }));
      },
    },
  ],
});
// npm does this for an installed package. Tools that are given a server binary need it in a checkout too.
chmodSync(join(DIST, 'main.js'), 0o755);
