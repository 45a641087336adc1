/** Runs the benchmark of a part in a process of its own, which prints its usual report. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onEnd } from '../../test/support/child.js';
import { commitText } from '../support/machine.js';
import type { JsonReport } from '../support/report.js';
import { ROOT } from './files.js';
import { type Measured, measuredOf } from './measured.js';
import type { Options } from './options.js';
import type { Part } from './parts.js';

export async function runPart({ command, size = '' }: Part, { smoke, ports, note }: Options): Promise<Measured> {
  // Taken first: the checkout may change while the servers run.
  const commit = commitText();
  const directory = mkdtempSync(join(tmpdir(), 'ringshard-figures-'));
  const file = join(directory, 'report.json');
  const [folder, ...args] = `${command} ${smoke ? '--smoke' : size}`.trim().split(' ');
  const common = Object.entries({ json: file, ports, note }).flatMap(([name, value]) =>
    value ? [`--${name}`, value] : [],
  );
  const child = spawn(process.execPath, ['--import', 'tsx', `bench/${folder}/main.ts`, ...args, ...common], {
    cwd: ROOT,
    stdio: 'inherit',
  });
  onEnd(() => {
    // SIGKILL would leave its servers running.
    child.kill('SIGTERM');
    rmSync(directory, { recursive: true, force: true });
  });
  const [code, signal] = await once(child, 'exit');
  if (code !== 0) throw new Error(`bench:${folder} has ended with ${code ?? signal}, so this part is not stored`);
  return measuredOf({ ...(JSON.parse(readFileSync(file, 'utf8')) as JsonReport), commit });
}
