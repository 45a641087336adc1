/**
 * Compiles `src`, which checks its types, and checks the import rules: .dependency-cruiser.cjs on the compiled modules,
 * cycles and layers on the sources. Also checks that only rings/ uses Atomics, and that the files that both compilers
 * read contain only integer constants.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cycles, importGraph, layerViolations } from './imports/graph.mjs';
import { LAYERS } from './imports/layers.mjs';

const ROOT = join(import.meta.dirname, '../');
/** Where `src` is compiled for the check. The build's `dist` will not do: it has bundles, and may have stale modules. */
const COMPILED = join(ROOT, '.cache/lint');
/** With fewer modules than this, the checker has missed the program. */
const MODULES_MIN = 60;
/** sleep.ts waits on a buffer that it shares with nobody, and parking-thread.ts stands in for the runtime. */
const MAY_USE_ATOMICS =
  /^src\/((rings|disk)\/[^/]+$|engine\/|base\/system\/sleep\.ts$|library\/bundle\/parking-thread\.ts$)/;

const problems = [];

function compile() {
  rmSync(COMPILED, { recursive: true, force: true });
  const output = ['--outDir', join(COMPILED, 'dist'), '--declaration', 'false', '--sourceMap', 'false'];
  const tsc = spawnSync(process.execPath, ['node_modules/typescript/bin/tsc', ...output], {
    cwd: ROOT,
    stdio: 'inherit',
  });
  if (tsc.status !== 0) process.exit(1);
}

function cruise() {
  const cruiser = join(ROOT, 'node_modules/dependency-cruiser/bin/dependency-cruiser.mjs');
  const args = [cruiser, '--config', join(ROOT, '.dependency-cruiser.cjs')];
  let output;
  try {
    output = execFileSync(process.execPath, [...args, '--output-type', 'json', 'dist'], {
      cwd: COMPILED,
      maxBuffer: 1 << 28,
    });
  } catch (error) {
    output = error.stdout;
  }
  const { summary } = JSON.parse(output.toString());
  if (summary.totalCruised < MODULES_MIN) problems.push(`only ${summary.totalCruised} modules were looked at`);
  for (const { from, to, rule } of summary.violations) problems.push(`${rule.name}: ${from} -> ${to}`);
}

function* sources(folder) {
  for (const entry of readdirSync(new URL(`../${folder}`, import.meta.url), { withFileTypes: true })) {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) yield* sources(path);
    else if (path.endsWith('.ts')) yield path;
  }
}

function read(path) {
  return readFileSync(new URL(`../${path}`, import.meta.url), 'utf8');
}

compile();
cruise();
const texts = new Map([...sources('src')].map((path) => [path, read(path)]));
const graph = importGraph(texts);
problems.push(...cycles(graph));
for (const [folder, layers] of Object.entries(LAYERS)) problems.push(...layerViolations(graph, folder, layers));
for (const [path, text] of texts) {
  if (/\bAtomics\./.test(text) && !MAY_USE_ATOMICS.test(path)) {
    problems.push(`atomics-only-in-rings: ${path}`);
  }
  if (path.startsWith('src/engine/layout/') || path === 'src/cli/load/engine/layout.ts') {
    const code = text.replace(/\/\*[\s\S]*?\*\//g, '').trim();
    const strange = code
      .split(';')
      .map((s) => s.trim())
      .find((s) => s !== '' && !/^export const [A-Z0-9_]+: ([iu]32 =[\w\s+*/()-]+|string = '[\w-]*')$/.test(s));
    if (strange !== undefined) problems.push(`layout-holds-only-constants: ${path}: ${strange}`);
  }
}
for (const problem of problems) console.error(problem);
if (problems.length > 0) process.exit(1);
