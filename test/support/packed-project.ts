/** A project outside the checkout that has installed the output of `npm pack`. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { afterAll, beforeAll } from 'vitest';

const ROOT = join(import.meta.dirname, '../../');
const LIMIT_MS = 100_000;

interface Packed {
  filename: string;
  size: number;
  files: { path: string }[];
}

export function usePackedProject() {
  const folder = mkdtempSync(join(tmpdir(), 'ringshard-package-'));
  const installed = join(folder, 'node_modules', 'ringshard');
  // A test runner in the project must not take itself for a part of this run.
  const inherited = Object.entries(process.env).filter(([name]) => !/^(VITEST|CI_REPORT)/.test(name));
  const env: NodeJS.ProcessEnv = { ...Object.fromEntries(inherited), NO_COLOR: '1' };
  const project = {
    env,
    folder,
    installed,
    packed: undefined as unknown as Packed,
    /** Returns the standard output. Throws with all output if the command fails or does not end. */
    run(command: string, ...args: string[]): string {
      const result = spawnSync(command, args, { cwd: folder, encoding: 'utf8', env, timeout: LIMIT_MS });
      if (result.status === 0) return result.stdout;
      throw new Error(`${[command, ...args].join(' ')}: ${result.error ?? ''}\n${result.stdout}${result.stderr}`);
    },
    write(name: string, text: string): void {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    },
    /** Installs packages of the checkout. `ioredis=ioredis5` installs the second under the first name. */
    link(...names: string[]): void {
      for (const [name = '', source = name] of names.map((both) => both.split('='))) {
        const place = join(folder, 'node_modules', name);
        mkdirSync(dirname(place), { recursive: true });
        if (existsSync(place)) rmSync(place);
        symlinkSync(resolve(ROOT, 'node_modules', source), place, 'dir');
      }
    },
  };
  beforeAll(() => {
    mkdirSync(installed, { recursive: true });
    const args = ['pack', '--ignore-scripts', '--json', '--pack-destination', folder];
    const output = execFileSync('npm', args, { cwd: ROOT, encoding: 'utf8' });
    project.packed = Object.values(JSON.parse(output.slice(output.search(/[[{]/))))[0] as Packed;
    project.run('tar', '-xzf', project.packed.filename, '-C', installed, '--strip-components=1');
    project.write('package.json', '{}');
  }, LIMIT_MS);
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  return project;
}
