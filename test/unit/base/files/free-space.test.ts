import { expect, it } from 'vitest';
import { freeSpaceOf } from '../../../../src/base/files/free-space.js';

const MIB = 1024 ** 2;
const free = (counts: { blocks: number; frsize?: number }) =>
  freeSpaceOf('.', () => ({ bavail: 10, bsize: MIB, ...counts }));

it('counts in fragments', () => expect(free({ blocks: 100, frsize: 4096 })).toBe(40_960));

it('sets no limit on a file system without a size', () => expect(free({ blocks: 0 })).toBe(Number.POSITIVE_INFINITY));
