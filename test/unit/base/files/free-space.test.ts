import { statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it } from 'vitest';
import { freeSpaceOf } from '../../../../src/base/files/free-space.js';

const MIB = 1024 ** 2;
const free = (counts: { blocks: number; frsize?: number }, path = tmpdir()) =>
  freeSpaceOf(path, () => ({ bavail: 10, bsize: MIB, ...counts }))();

it('counts in fragments', () => expect(free({ blocks: 100, frsize: 4096 })).toBe(40_960));

it('sets no limit on a file system without a size', () => expect(free({ blocks: 0 })).toBe(Number.POSITIVE_INFINITY));

it.runIf(process.platform === 'linux')('finds the unit where Node.js does not report it', () => {
  const { blocks, bsize } = statfsSync(tmpdir());
  expect(free({ blocks: (blocks * bsize) / 4096 })).toBe(40_960);
  expect(free({ blocks: (blocks * bsize) / MIB })).toBe(10 * MIB);
  expect(free({ blocks }, '/no/such/folder')).toBe(10 * MIB);
});
