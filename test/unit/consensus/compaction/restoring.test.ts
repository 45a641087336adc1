/** Choosing a snapshot at startup. If none is usable, no file that an operator may need is removed. */
import { beforeEach, expect, it } from 'vitest';
import { writeSharedState } from '../../../../src/consensus/apply/shared-state.js';
import type { Jobs } from '../../../../src/consensus/compaction/jobs.js';
import { Restoring, type RestoringParts } from '../../../../src/consensus/compaction/restoring.js';
import { SnapshotStore } from '../../../../src/consensus/compaction/snapshot-store.js';
import type { FromConsensus } from '../../../../src/rings/messages/consensus.js';
import { diskAtOnce } from '../../../support/simulated-disk/at-once.js';

const OLDER = '0000000000000100-2.rdb';
const NEWER = '0000000000000200-2.rdb';

interface Log {
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** The term of the hard state and of all entries. */
  readonly term: number;
}

let disk: ReturnType<typeof diskAtOnce>;
let events: string[];
/** The snapshots can be loaded but have duplicate keys. */
let isDoubtful: boolean;

beforeEach(() => {
  disk = diskAtOnce(new Map([OLDER, NEWER].map((name) => [name, Buffer.from(name)])));
  events = [];
  isDoubtful = false;
});

function stateOf(index: number): string {
  const genesis = { clusterId: 'c', hashKey: [1n, 2n], shards: 1, databases: 16, level: 1 } as const;
  const membership = { voters: ['a'], outgoing: [], learners: [], learnersNext: [], autoLeave: false };
  return writeSharedState({ index, term: 2, membership, timeMs: 0, genesis, origins: new Map() });
}

/** Starts node `a`. Its snapshots fail to load, unless `isDoubtful`. */
function start(voters: readonly string[], { firstIndex, lastIndex, term }: Log): Restoring {
  const parts = {
    id: 'a',
    disk,
    store: new SnapshotStore(disk),
    log: {
      firstIndex,
      lastIndex,
      hardState: { term },
      term: (index: number) => (index >= firstIndex - 1 && index <= lastIndex ? term : -1),
    },
    raft: { status: { leader: '', membership: { voters } }, campaign: () => {}, skipTo: () => {} },
    applier: { hold: () => {}, isQuiet: true, restored: () => events.push('restored') },
    origins: { restore: () => {} },
    restored: () => {},
    done: () => {},
    jobs: {
      isFree: true,
      load: (({ path, grade }, loaded) => {
        const name = path.slice(path.lastIndexOf('/') + 1);
        events.push(`${isDoubtful ? grade : 'load'} ${name}`);
        if (isDoubtful && (name === '' || grade === 'any')) {
          loaded({ state: name === '' ? '' : stateOf(Number(name.slice(0, 16))), error: '', isDoubtful: false });
          return;
        }
        if (isDoubtful) {
          loaded({ state: '', error: 'it has 7 keys twice', isDoubtful });
          return;
        }
        loaded({ state: '', error: 'there is not enough memory for it', isDoubtful: false });
      }) as Jobs['load'],
    },
    transport: { control: () => true },
    post: (message: FromConsensus) => {
      if (message.type === 'fatal') events.push(message.reason);
      if (message.type === 'log' && message.message.includes('log is gone')) events.push(message.message);
    },
    damaged: () => {},
    wake: () => {},
  };
  return new Restoring(parts as unknown as RestoringParts);
}

const files = () => disk.list().sort();

it('keeps all snapshots if none can be loaded', () => {
  const restoring = start(['a'], { firstIndex: 50, lastIndex: 300, term: 2 });
  for (let now = 0; now < 5; now++) restoring.work(now);
  expect(events).toEqual([
    `load ${NEWER}`,
    `load ${OLDER}`,
    '/simulated: there is no snapshot of the data that could be used, and the log begins behind it',
  ]);
  expect(files()).toEqual([OLDER, NEWER]);
});

it('keeps the snapshots of a single node if none matches its log', () => {
  const restoring = start(['a'], { firstIndex: 50, lastIndex: 90, term: 2 });
  for (let now = 0; now < 5; now++) restoring.work(now);
  expect(events).toHaveLength(1);
  expect(files()).toEqual([OLDER, NEWER]);
});

// In a cluster, the node can get its data from the others (group/blank.ts).
it.each([['a'], ['a', 'b', 'c']])('keeps the snapshots if the log is gone: %s', (...voters) => {
  const restoring = start(voters, { firstIndex: 1, lastIndex: 0, term: 0 });
  expect(events).toEqual([expect.stringContaining('there are snapshots of the data, but the log is gone')]);
  expect([restoring.isOn, files()]).toEqual([voters.length === 1, [OLDER, NEWER]]);
});

it('removes snapshots received just before a crash', () => {
  const restoring = start(['a', 'b', 'c'], { firstIndex: 1, lastIndex: 0, term: 2 });
  expect([events, restoring.isOn, files()]).toEqual([[], false, []]);
});

it.each([
  // The log is complete, so no doubtful snapshot is needed.
  [1, ['sure NEWER', 'sure OLDER', 'sure ', 'restored'], ['damaged.rdb']],
  // Otherwise the newest is better than none.
  [50, ['single NEWER', 'single OLDER', 'any NEWER', 'restored'], [OLDER, NEWER]],
])('uses snapshots with duplicate keys only as a last resort (log from entry %i)', (firstIndex, steps, left) => {
  isDoubtful = true;
  const restoring = start(['a'], { firstIndex, lastIndex: 300, term: 2 });
  for (let now = 0; now < 6; now++) restoring.work(now);
  expect(events).toEqual(steps.map((step) => step.replace('NEWER', NEWER).replace('OLDER', OLDER)));
  expect(files()).toEqual(left);
});
