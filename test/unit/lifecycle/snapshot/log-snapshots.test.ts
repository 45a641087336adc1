/** A node that has left its group ends its log while snapshots, digests, loads and reads may be under way. */
import { expect, it } from 'vitest';
import { LogSnapshots } from '../../../../src/lifecycle/snapshot/log-snapshots.js';
import { parkedReads } from '../../../support/parked-reads.js';
import { sleep } from '../../../support/wait.js';

function setUp() {
  const posted = [];
  let release = () => {};
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  const take = async ({ path, cut }) => {
    await released;
    if (path !== undefined) await cut([]);
    return { digest: 'of no keys', unfound: 0 };
  };
  const log = new LogSnapshots({
    server: { replication: () => undefined },
    holdMemories: () => released,
    post: (message) => posted.push(message.type),
    snapshots: { take },
  } as never);
  return { log, posted, release };
}

it('reports a digest only while the data follows from the log', async () => {
  for (const isClosed of [false, true]) {
    const { log, posted, release } = setUp();
    log.take({ type: 'snapshot-wanted', number: 1, path: '' });
    if (isClosed) log.close();
    release();
    await sleep(0);
    expect(posted).toEqual(isClosed ? [] : ['snapshot-done']);
  }
});

it('asks an ended consensus thread for no cut', async () => {
  const { log, posted, release } = setUp();
  log.take({ type: 'snapshot-wanted', number: 1, path: 'snapshot' });
  log.close();
  release();
  await sleep(0);
  expect([posted, log.isIdle]).toEqual([[], true]);
});

it('is not idle while it loads, and begins no load after the end', async () => {
  const { log, release } = setUp();
  const load = { type: 'load', number: 1, path: '', grade: 'any', bytesPerSecond: 0 } as const;
  log.take(load);
  log.close();
  expect(log.isIdle).toBe(false);
  release();
  await sleep(0);
  log.take(load);
  expect(log.isIdle).toBe(true);
});

it('fails the reads that wait for an ended consensus thread', async () => {
  const reads = parkedReads();
  const early = reads.wait();
  reads.close('LOADING');
  await expect(early).rejects.toThrow('LOADING');
  await expect(reads.wait()).rejects.toThrow('LOADING');
  expect(reads.isEmpty).toBe(true);
});
