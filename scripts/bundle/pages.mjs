/**
 * Builds each web page into one self-contained file, dist/browser/NAME.html. The pages' policy allows no external
 * resource, and a load report is passed on as a single file, so styles and scripts go inline.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';

/** Each page's folder in src. */
const PAGES = {
  dashboard: 'http/browser/dashboard',
  chat: 'http/browser/chat',
  docs: 'http/browser/docs',
  report: 'cli/load/report/browser',
};

/** Resolves to esbuild's metafile. */
export async function buildPages(root) {
  const from = join(root, 'src');
  const to = join(root, 'dist/browser');
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: Object.values(PAGES).flatMap((folder) =>
      ['main.ts', 'style.css'].map((name) => join(from, folder, name)),
    ),
    outbase: from,
    outdir: to,
    bundle: true,
    format: 'iife',
    target: 'es2022',
    // Not minifySyntax: the charts append an opacity to colours of the style sheet, which must keep their six digits.
    minifyWhitespace: true,
    minifyIdentifiers: true,
    legalComments: 'none',
    metafile: true,
    write: false,
    logLevel: 'warning',
  });
  mkdirSync(to, { recursive: true });
  for (const [page, folder] of Object.entries(PAGES)) {
    const source = (file) => readFileSync(join(from, folder, file), 'utf8');
    const output = (file) => outputFiles.find(({ path }) => path === join(to, folder, file)).text;
    const html = source('index.html')
      .replace(/<!--#include file="(.+?)" -->/g, (_, file) => source(file))
      .replace(/<!--.*?-->\s*/gs, '')
      .replace(/^ +/gm, '')
      .replace('<link rel="stylesheet" href="style.css">', () => `<style>${output('style.css')}</style>`)
      .replace('<script src="main.ts"></script>', () => `<script>${output('main.js')}</script>`);
    writeFileSync(join(to, `${page}.html`), html);
  }
  return metafile;
}
