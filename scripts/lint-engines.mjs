/**
 * Lints the AssemblyScript sources. Biome cannot parse decorators on functions, so it reads a copy in which they are
 * comments. Paths and line numbers stay the same.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

const ROOT = join(import.meta.dirname, '../');
const FOLDERS = ['src/engine', 'src/cli/load/engine'];

/** The rules that assume JavaScript. */
const SKIPPED = [
  // `==` converts nothing, and the global `isNaN` and `isFinite` are typed built-ins.
  'suspicious/noDoubleEquals',
  'suspicious/noGlobalIsNan',
  'suspicious/noGlobalIsFinite',
  // Literals may have 64 bits.
  'correctness/noPrecisionLoss',
  // There is no `import type`.
  'style/useImportType',
  // The compiler allows `return f()` without a value, and may need a return after an endless loop.
  'correctness/noVoidTypeReturn',
  'correctness/noUnreachable',
  // Parsers and dispatchers are single functions, because calls cost time on the hot path.
  'complexity/noExcessiveCognitiveComplexity',
];

const copy = mkdtempSync(join(tmpdir(), 'ringshard-lint-'));
try {
  const { linter } = JSON.parse(readFileSync(join(ROOT, 'biome.json'), 'utf8'));
  writeFileSync(join(copy, 'biome.json'), JSON.stringify({ linter }));
  for (const folder of FOLDERS) {
    for (const name of readdirSync(join(ROOT, folder), { recursive: true }).filter((one) => one.endsWith('.ts'))) {
      const target = join(copy, folder, name);
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(target, readFileSync(join(ROOT, folder, name), 'utf8').replace(/^(\s*)(@\w+.*)$/gm, '$1// $2'));
    }
  }
  const biome = join(ROOT, 'node_modules/@biomejs/biome/bin/biome');
  const args = [biome, 'lint', '--error-on-warnings', ...SKIPPED.map((rule) => `--skip=${rule}`), ...FOLDERS];
  process.exitCode = spawnSync(process.execPath, args, { cwd: copy, stdio: 'inherit' }).status ?? 1;
} finally {
  rmSync(copy, { recursive: true, force: true });
}
