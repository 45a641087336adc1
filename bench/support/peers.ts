/** Detects which baseline programs ("peers") are installed. */
import { execFileSync } from 'node:child_process';
import { printProgress } from './run.js';

/** Debian package names, for the installation hint. */
const PACKAGES = {
  'redis-server': 'redis-server',
  'redis-benchmark': 'redis-tools',
  memcached: 'memcached',
  etcd: 'etcd-server',
} as const;

export type Program = keyof typeof PACKAGES;

export interface Peers {
  /** By program. */
  readonly versions: Readonly<Partial<Record<Program, string>>>;
  /** One message per missing program, already printed to stderr. */
  readonly absent: readonly string[];
}

export function findPeers(programs: readonly Program[]): Peers {
  const found = programs.map((program) => ({ program, version: versionOf(program) }));
  const absent = found
    .filter(({ version }) => version === undefined)
    .map(({ program }) => `${missing(program)}: skipping it`);
  for (const line of absent) printProgress(`${line}\n`);
  return {
    versions: Object.fromEntries(found.flatMap(({ program, version }) => (version ? [[program, version]] : []))),
    absent,
  };
}

/** Returns the version of a required program. Throws if it is not installed. */
export function needProgram(program: Program): string {
  const version = versionOf(program);
  if (version === undefined) throw new Error(missing(program));
  return version;
}

function missing(program: Program): string {
  return `${program} is not installed (apt-get install ${PACKAGES[program]})`;
}

/** Returns the version from `--version`, or undefined if the program is not installed. */
function versionOf(program: Program): string | undefined {
  try {
    const text = execFileSync(program, ['--version'], { encoding: 'utf8', timeout: 5000 });
    return /\d+\.\d+\.\d+/.exec(text)?.[0] ?? 'of unknown version';
  } catch {
    return undefined;
  }
}
