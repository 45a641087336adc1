import { describe, expect, it } from 'vitest';
import { Receiver } from '../../../../src/consensus/compaction/receiver.js';
import { INCOMING, SnapshotStore } from '../../../../src/consensus/compaction/snapshot-store.js';
import { NO_MEMBERS } from '../../../../src/consensus/raft/membership.js';
import { Random } from '../../../support/random.js';
import { SimulatedDisk } from '../../../support/simulated-disk/simulated-disk.js';

const CHUNKS = ['one.', 'two.', 'end.'];

function receiving(isValid = true) {
  const calls: (() => void)[] = [];
  const disk = new SimulatedDisk(new Random(1), (_, run) => calls.push(run));
  const store = new SnapshotStore(disk);
  const core = { bytes: 0, errors: [] as string[] };
  const receiver = new Receiver({
    store,
    name: INCOMING,
    checksum: () => ({ add: () => {}, isValid: () => isValid }),
    known: () => core.bytes,
    step: ({ data }) => {
      core.bytes += data.byteLength;
    },
    failed: (_, error) => {
      core.bytes = 0;
      core.errors.push(error);
    },
  });
  const meta = { index: 7, term: 1, membership: NO_MEMBERS };
  const send = (i: number) => {
    const data = Buffer.from(CHUNKS[i] as string);
    receiver.take({ type: 'snapshot', from: 'a', to: 'b', term: 1, meta, offset: 4 * i, data, isLast: i === 2 });
  };
  const settle = () => {
    while (calls.length !== 0) calls.shift()?.();
  };
  const sendAll = () => {
    for (const i of CHUNKS.keys()) {
      send(i);
      settle();
    }
  };
  const stored = () => disk.files.get(store.at(7)?.name ?? '')?.toString();
  return { disk, calls, core, send, settle, sendAll, stored };
}

describe('a received snapshot', () => {
  it('is acknowledged one chunk ahead of the disk, and at its end only when it is synced', () => {
    const { calls, core, send, settle, stored } = receiving();
    send(0);
    send(1);
    expect(core.bytes).toBe(4);
    settle();
    send(2);
    calls.shift()?.();
    expect([core.bytes, stored()]).toEqual([8, undefined]);
    settle();
    expect([core.bytes, stored()]).toEqual([12, CHUNKS.join('')]);
  });

  it('starts over when an acknowledged chunk fails to be written', () => {
    const { disk, core, send, settle, sendAll, stored } = receiving();
    send(0);
    settle();
    disk.writeFault = 'ENOSPC';
    send(1);
    expect(core.bytes).toBe(8);
    settle();
    expect(core).toEqual({ bytes: 0, errors: ['ENOSPC: simulated'] });
    disk.writeFault = undefined;
    sendAll();
    expect(stored()).toBe(CHUNKS.join(''));
  });

  it('is not replaced by another while its file is being written', () => {
    const { core, send, settle, sendAll, stored } = receiving();
    send(0);
    core.bytes = 0;
    send(0);
    settle();
    expect(core.bytes).toBe(0);
    sendAll();
    expect(stored()).toBe(CHUNKS.join(''));
  });

  it('is not kept with a wrong checksum', () => {
    const { core, sendAll, stored } = receiving(false);
    sendAll();
    expect([core.errors, stored()]).toEqual([['its checksum is wrong'], undefined]);
  });
});
