/** Deciding whether a lock's owner is alive. */
import { expect, it } from 'vitest';
import { judge, type Reach, type Verdict } from '../../../../../src/base/files/lock/judge.js';
import type { Owner } from '../../../../../src/base/files/lock/owner.js';

const HERE: Owner = {
  id: 'here',
  pid: 1,
  host: 'a',
  began: 'boot-a 500',
  system: 'boot-a',
  numbers: 'boot-a pid:[1]',
  device: 7,
  isLocal: true,
  socket: 'lock-000000000000.socket',
};
const REMOTE = { system: 'boot-b', numbers: 'boot-b pid:[1]' };
const CONTAINER = { numbers: 'boot-a pid:[2]' };

interface Case {
  readonly name: string;
  readonly owner: Partial<Owner>;
  readonly here?: Partial<Owner>;
  readonly reach: Reach;
  readonly runs?: boolean;
  readonly verdict: Verdict;
}

it.each<Case>([
  { name: 'a container that listens', owner: CONTAINER, reach: 'yes', verdict: 'runs' },
  { name: 'a container that was killed', owner: CONTAINER, reach: 'no', verdict: 'ended' },
  { name: 'this machine before a reboot', owner: REMOTE, reach: 'no', verdict: 'ended' },
  {
    name: 'another machine on a shared volume',
    owner: { ...REMOTE, isLocal: false },
    here: { isLocal: false },
    reach: 'no',
    verdict: 'unknown',
  },
  {
    name: 'a machine that has the volume as its own disk, seen from one that has it over the network',
    owner: REMOTE,
    here: { isLocal: false },
    reach: 'no',
    verdict: 'unknown',
  },
  {
    name: 'a container that was killed, on a network volume',
    owner: { ...CONTAINER, isLocal: false },
    here: { isLocal: false },
    reach: 'no',
    verdict: 'ended',
  },
  {
    name: 'a container that has its own mount of the volume',
    owner: { ...CONTAINER, isLocal: false, device: 8 },
    here: { isLocal: false },
    reach: 'no',
    verdict: 'unknown',
  },
  { name: 'a container without a socket', owner: { ...CONTAINER, socket: '' }, reach: 'unknown', verdict: 'unknown' },
  { name: 'a process without a socket', owner: { socket: '' }, reach: 'unknown', runs: true, verdict: 'unknown' },
  { name: 'an ended process without a socket', owner: { socket: '' }, reach: 'unknown', runs: false, verdict: 'ended' },
  {
    name: 'a process in an unknown PID namespace',
    owner: { numbers: '', socket: '' },
    here: { numbers: '' },
    reach: 'unknown',
    runs: false,
    verdict: 'unknown',
  },
])('$name: $verdict', ({ owner, here, reach, runs = false, verdict }) => {
  expect(judge({ ...HERE, ...owner }, { ...HERE, ...here }, reach, () => runs)).toBe(verdict);
});

it('an unreadable claim: unknown', () => {
  expect(judge(undefined, HERE, 'unknown', () => false)).toBe('unknown');
});
