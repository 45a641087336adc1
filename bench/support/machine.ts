/** Describes the hardware and software for a report's header. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { availableParallelism, cpus, release, totalmem, type } from 'node:os';

export interface Machine {
  readonly cpu: string;
  readonly cores: number;
  readonly memoryGib: number;
  readonly system: string;
  readonly node: string;
  readonly ringshard: string;
  /** Versions of the baseline programs, by name. */
  readonly peers: Readonly<Record<string, string>>;
}

export function describeMachine(peers: Readonly<Record<string, string>> = {}): Machine {
  return {
    cpu: cpus()[0]?.model.trim() ?? 'unknown CPU',
    cores: availableParallelism(),
    memoryGib: Math.round(totalmem() / 1024 ** 3),
    system: `${type()} ${release()} ${process.arch}`,
    node: process.version,
    ringshard: ringshardVersion(),
    peers,
  };
}

export function machineLine({ cpu, cores, memoryGib, system, node, ringshard, peers }: Machine): string {
  const versions = Object.entries(peers).map(([name, version]) => `${name} ${version}`);
  return [
    `${cpu}, ${cores} cores, ${memoryGib} GiB`,
    system,
    `Node ${node}`,
    `ringshard ${ringshard}`,
    ...versions,
  ].join('; ');
}

/** The measured commit; undefined outside a repository. Documents, which bench:figures writes, count as no change. */
export function commitText(): string | undefined {
  const git = (...args: string[]) =>
    execFileSync('git', args, {
      cwd: new URL('../../', import.meta.url),
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    }).trim();
  try {
    const commit = git('rev-parse', '--short=10', 'HEAD');
    const changes = git('status', '--porcelain', '--', '.', ':!README.md', ':!docs', ':!bench/figures/*.json');
    return changes === '' ? commit : `${commit} with changes`;
  } catch {
    return undefined;
  }
}

function ringshardVersion(): string {
  const text = readFileSync(new URL('../../package.json', import.meta.url), 'utf8');
  return (JSON.parse(text) as { version: string }).version;
}
