/** Logs of earlier versions, whose memberships lack the newer fields, are still readable. */
import { expect, it } from 'vitest';
import { RaftNode } from '../../../../src/consensus/raft/node.js';
import { RAFT_DEFAULTS } from '../../../../src/consensus/raft/options.js';
import { diskAtOnce, opened } from '../../../support/simulated-disk/at-once.js';

/** A segment from before nominees existed: node b is added (entry 1), a snapshot is marked (2), b is promoted (3). */
const SEGMENT = [
  'UklOR1NMT0cBAAAA3LnfwQEAAAAAAAAAAQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAABAAAAAAAAAB0ZXN0AAAAAAAAAAAAAAAAAAAAAAAAAAAA',
  'AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAADcw5ottiElrQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAIgAA',
  'AABalsOlDxKXvCwutu9QAAAAAAAAAAAAAAAAAAAAAAAAAAAAAIh7InZvdGVycyI6WyJhIl0sIm91dGdvaW5nIjpbXSwibGVhcm5lcnMiOltd',
  'LCJsZWFybmVyc05leHQiOltdLCJhdXRvTGVhdmUiOmZhbHNlfQAAAABalsOla6untpOBZLEBAAAAIAEAAAIAAAAAAAEAAAAAAAAAACJhAAAA',
  'WpbDpXcirJZRQqvTcQAAACABAAABAAAAAAABAAAAAAACAAAReyJ2b3RlcnMiOlsiYSJdLCJvdXRnb2luZyI6W10sImxlYXJuZXJzIjpbImIi',
  'XSwibGVhcm5lcnNOZXh0IjpbXSwiYXV0b0xlYXZlIjpmYWxzZSwiYWRkcmVzc2VzIjp7ImIiOiJob3N0OjcwMDEifX0AAABalsOlKQYp46zF',
  'oPcDAAAAIAEAAAIAAAAAAAEAAAAAAAEAABFTRVQAWpbDpf51z7hRQqvTcQAAAAgCAAACAAAAAAABAAAAAAAAAACIeyJ2b3RlcnMiOlsiYSJd',
  'LCJvdXRnb2luZyI6W10sImxlYXJuZXJzIjpbImIiXSwibGVhcm5lcnNOZXh0IjpbXSwiYXV0b0xlYXZlIjpmYWxzZSwiYWRkcmVzc2VzIjp7',
  'ImIiOiJob3N0OjcwMDEifX0AAABalsOlWbm9K+4USn10AAAAoAIAAAMAAAAAAAEAAAAAAAIAABF7InZvdGVycyI6WyJhIiwiYiJdLCJvdXRn',
  'b2luZyI6WyJhIl0sImxlYXJuZXJzIjpbXSwibGVhcm5lcnNOZXh0IjpbXSwiYXV0b0xlYXZlIjp0cnVlLCJhZGRyZXNzZXMiOnsiYiI6Imhv',
  'c3Q6NzAwMSJ9fVqWw6U=',
].join('');
const SEGMENT_BYTES = 4096;

it('a membership without nominees, in entries and in a snapshot', async () => {
  const bytes = Buffer.alloc(SEGMENT_BYTES);
  bytes.write(SEGMENT, 'base64');
  const log = await opened(diskAtOnce(new Map([['000000000001.log', bytes]])));
  const learning = {
    voters: ['a'],
    outgoing: [],
    learners: ['b'],
    learnersNext: [],
    autoLeave: false,
    addresses: { b: 'host:7001' },
  };
  expect(log.snapshot).toEqual({ index: 2, term: 1, membership: learning });
  const { hardState } = log;
  const node = new RaftNode({ ...RAFT_DEFAULTS, id: 'a', log, hardState, applied: 2, random: () => 0 });
  expect(node.status.membership).toEqual({
    ...learning,
    voters: ['a', 'b'],
    outgoing: ['a'],
    learners: [],
    autoLeave: true,
  });
});
