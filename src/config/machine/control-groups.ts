/** Reads the memory and CPU limits of a container or service from Linux cgroups (v1 and v2). */
import { readFileSync } from 'node:fs';

/** Infinity: no limit. */
export interface GroupLimits {
  readonly memoryBytes: number;
  /** CPU quota in cores; may be fractional. */
  readonly cores: number;
}

type Read = (path: string) => string | undefined;

const ROOT = '/sys/fs/cgroup';

/** The tightest limits among this process's cgroups and their ancestors. Unlimited on systems other than Linux. */
export function groupLimits(read: Read = readText): GroupLimits {
  const memory: number[] = [];
  const cores: number[] = [];
  const numberIn = (path: string) => Number.parseFloat(read(path) ?? '');
  for (const line of (read('/proc/self/cgroup') ?? '').split('\n')) {
    // `0::/path` in version 2, `4:cpu,cpuacct:/path` in version 1.
    const [, controllers, path] = /^\d+:([^:]*):(\/.*)$/.exec(line) ?? [];
    if (controllers === undefined || path === undefined) continue;
    const names = controllers.split(',');
    for (const group of groupAndAncestors(path)) {
      if (controllers === '') {
        memory.push(numberIn(`${ROOT}${group}/memory.max`), numberIn(`${ROOT}${group}/memory.high`));
        const [quota, period] = (read(`${ROOT}${group}/cpu.max`) ?? '').split(' ').map(Number.parseFloat);
        cores.push((quota as number) / (period as number));
      }
      if (names.includes('memory')) memory.push(numberIn(`${ROOT}/memory${group}/memory.limit_in_bytes`));
      if (names.includes('cpu')) {
        const folder = `${ROOT}/cpu${group}`;
        cores.push(numberIn(`${folder}/cpu.cfs_quota_us`) / numberIn(`${folder}/cpu.cfs_period_us`));
      }
    }
  }
  return { memoryBytes: leastOf(memory), cores: leastOf(cores) };
}

/** The group and its ancestors: `/a/b`, `/a` and ''. A container may see only the root, which is then its own group. */
function groupAndAncestors(path: string): readonly string[] {
  const names = path.split('/').filter((name) => name !== '');
  return Array.from({ length: names.length + 1 }, (_, i) =>
    names
      .slice(0, names.length - i)
      .map((name) => `/${name}`)
      .join(''),
  );
}

/** `max`, -1 and a missing file all mean unlimited. */
function leastOf(limits: readonly number[]): number {
  return Math.min(Number.POSITIVE_INFINITY, ...limits.filter((limit) => limit > 0));
}

function readText(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}
