import { describe, expect, it } from 'vitest';
import { groupLimits } from '../../../src/config/machine/control-groups.js';

const GIB = 1024 ** 3;
const NONE = { memoryBytes: Number.POSITIVE_INFINITY, cores: Number.POSITIVE_INFINITY };
/** The limits on a system with these files. */
const limitsWith = (files: Readonly<Record<string, string>>) => groupLimits((path) => files[path]);
const OWN = '/proc/self/cgroup';
const V1_UNLIMITED = '9223372036854771712\n';

describe('version 2', () => {
  it('a container sees its own group as the root', () => {
    const files = {
      [OWN]: '0::/\n',
      '/sys/fs/cgroup/memory.max': `${GIB}\n`,
      '/sys/fs/cgroup/cpu.max': '250000 100000\n',
    };
    expect(limitsWith(files)).toEqual({ memoryBytes: GIB, cores: 2.5 });
  });

  it('includes ancestor groups and the throttling limit memory.high', () => {
    const files = {
      [OWN]: '0::/user.slice/cache.service\n',
      '/sys/fs/cgroup/user.slice/cache.service/memory.max': 'max\n',
      '/sys/fs/cgroup/user.slice/cache.service/memory.high': `${2 * GIB}\n`,
      '/sys/fs/cgroup/user.slice/cache.service/cpu.max': 'max 100000\n',
      '/sys/fs/cgroup/user.slice/memory.max': `${3 * GIB}\n`,
      '/sys/fs/cgroup/user.slice/cpu.max': '400000 100000\n',
    };
    expect(limitsWith(files)).toEqual({ memoryBytes: 2 * GIB, cores: 4 });
  });
});

describe('version 1', () => {
  const own = '4:memory:/docker/abc\n3:cpu,cpuacct:/docker/abc\n1:name=systemd:/docker/abc\n0::/\n';

  it('a container may see only the root, which is its own group', () => {
    const files = {
      [OWN]: own,
      '/sys/fs/cgroup/memory/memory.limit_in_bytes': `${GIB}\n`,
      '/sys/fs/cgroup/cpu/cpu.cfs_quota_us': '50000\n',
      '/sys/fs/cgroup/cpu/cpu.cfs_period_us': '100000\n',
    };
    expect(limitsWith(files)).toEqual({ memoryBytes: GIB, cores: 0.5 });
  });

  it('-1 and huge numbers mean unlimited', () => {
    const files = {
      [OWN]: own,
      '/sys/fs/cgroup/memory/docker/abc/memory.limit_in_bytes': V1_UNLIMITED,
      '/sys/fs/cgroup/cpu/docker/abc/cpu.cfs_quota_us': '-1\n',
      '/sys/fs/cgroup/cpu/docker/abc/cpu.cfs_period_us': '100000\n',
    };
    const { memoryBytes, cores } = limitsWith(files);
    expect(memoryBytes).toBeGreaterThan(2 ** 60);
    expect(cores).toBe(Number.POSITIVE_INFINITY);
  });
});

it('other systems have no limits', () => expect(limitsWith({})).toEqual(NONE));
