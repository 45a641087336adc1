/** Runs a benchmark as `npm run bench -- NAME` does, and returns its output. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { JsonReport } from '../../bench/support/report.js';
import { portRange } from '../support/free-port.js';

const ROOT = join(import.meta.dirname, '../../');
/** The machine may be busy with other tests. */
export const LIMIT_MS = 300_000;

interface Ran<T> {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
  /** The `--json` output. */
  readonly json: JsonReport & T;
}

/** The first sample of a metric, by server. */
export function sampled({ figures }: JsonReport, id: string): Record<string, number | undefined> {
  const { samples = {} } = figures.find((figure) => figure.id === id) ?? {};
  return Object.fromEntries(Object.entries(samples).map(([server, [value]]) => [server, value]));
}

export async function runBench<T extends object = object>(name: string, args: readonly string[]): Promise<Ran<T>> {
  const directory = mkdtempSync(join(tmpdir(), 'ringshard-bench-test-'));
  try {
    const file = join(directory, 'out.json');
    const all = [
      '--import',
      'tsx',
      'bench/main.ts',
      name,
      ...args,
      '--ports',
      (await portRange()).join('-'),
      '--json',
      file,
    ];
    const ran = await new Promise<Omit<Ran<T>, 'json'>>((resolve) => {
      // Without this variable, the benchmark starts its servers as it does outside a test.
      const options = { cwd: ROOT, env: { ...process.env, VITEST: undefined }, timeout: LIMIT_MS, maxBuffer: 1 << 24 };
      const child = execFile(process.execPath, all, options, (_error, stdout, stderr) => {
        resolve({ exitCode: child.exitCode ?? -1, stdout, stderr });
      });
    });
    if (ran.exitCode !== 0)
      throw new Error(`bench:${name} has ended with ${ran.exitCode}\n${ran.stdout}\n${ran.stderr}`);
    return { ...ran, json: JSON.parse(readFileSync(file, 'utf8')) as JsonReport & T };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
