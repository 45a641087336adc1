/**
 * `npm run test:wine`: runs test/windows/smoke.ts on the present build, with conda-forge's Node.js for Windows. It
 * installs that with micromamba, and makes a Wine prefix of its own for each run.
 */
import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { installFromConda, lacksForWine, WINDOWS_NODE } from './ci/programs.mjs';
import { ROOT, runInGroup } from './ci/run.mjs';

const LIMIT_MS = 10 * 60_000;
/** As deep as test/support, whose modules find the build by relative paths. */
const BUNDLE = '.cache/wine/smoke.mjs';

const lack = lacksForWine();
if (lack) {
  console.error(`this needs ${lack}`);
  process.exit(2);
}
if (!existsSync(WINDOWS_NODE)) installFromConda('nodejs=26', join(WINDOWS_NODE, '..'), '--platform', 'win-64');
await build({
  absWorkingDir: ROOT,
  entryPoints: ['test/windows/smoke.ts'],
  outfile: BUNDLE,
  bundle: true,
  format: 'esm',
  platform: 'node',
});

const folder = mkdtempSync(join(tmpdir(), 'ringshard-wine-'));
const env = {
  WINEPREFIX: join(folder, 'prefix'),
  WINEDEBUG: '-all',
  // Wine would otherwise offer to download .NET and a browser, and add entries to the desktop's menu.
  WINEDLLOVERRIDES: 'mscoree,mshtml,winemenubuilder.exe=',
  // With any options, the servers start as for users, without the tests' cache of compiled code.
  NODE_OPTIONS: '--trace-warnings',
};
process.on('exit', () => {
  spawnSync('wineserver', ['--kill'], { env: { ...process.env, ...env } });
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});

// Under Wine, Node.js cannot write to a pipe of Linux.
const log = join(folder, 'output.log');
const output = openSync(log, 'a');
const wine = (...args) => runInGroup('wine', args, { env, signal: AbortSignal.timeout(LIMIT_MS), output });
// A new prefix claims to be Windows 7, which Node.js refuses.
const hasPassed =
  (await wine('winecfg', '-v', 'win10')) &&
  (await wine(WINDOWS_NODE, '--test-reporter=spec', ...process.argv.slice(2), BUNDLE));
closeSync(output);
process.stdout.write(readFileSync(log));
process.exitCode = hasPassed ? 0 : 1;
