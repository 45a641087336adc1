/** The directory lock, with owners that are local, in containers, remote, killed or stopped. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { SYSTEM_CLOCK } from '../../../../../src/base/files/lock/clock.js';
import type { DirectoryLock } from '../../../../../src/base/files/lock/hold.js';
import { type LockOptions, lockDirectory } from '../../../../../src/base/files/lock/lock-directory.js';
import type { Owner } from '../../../../../src/base/files/lock/owner.js';
import { LockProcess } from '../../../../support/lock/lock-process.js';
import { VirtualClock } from '../../../../support/lock/virtual-clock.js';
import { HAS_UNIX_SOCKETS } from '../../../../support/platform.js';

/** Each is PID 1 in its own container. */
const CONTAINER_A: Partial<Owner> = { pid: 1, numbers: 'a', host: 'pod-a' };
const CONTAINER_B: Partial<Owner> = { pid: 1, numbers: 'b', host: 'pod-b' };
/** Shares a volume with this machine. */
const REMOTE: Partial<Owner> = { pid: 1, numbers: 'r', host: 'far', system: 'r', isLocal: false };

/** The claim, and the socket. Without that only heartbeats show that an owner lives, and the virtual clock sends none. */
const FILES_PER_OWNER = HAS_UNIX_SOCKETS ? 2 : 1;

let directory = '';
let clock: VirtualClock;
let ended: (() => unknown)[] = [];

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'ringshard-lock-'));
  clock = new VirtualClock();
});
afterEach(async () => {
  for (const end of ended) await end();
  ended = [];
  rmSync(directory, { recursive: true, force: true });
});

async function lock(options: LockOptions = {}): Promise<DirectoryLock> {
  const hold = await lockDirectory(directory, { clock, ...options });
  ended.push(() => hold.release());
  return hold;
}

async function other(here?: Partial<Owner>): Promise<LockProcess> {
  const process = await LockProcess.start(directory, here);
  ended.push(() => process.kill());
  return process;
}

const lockFiles = () => readdirSync(directory);

it.runIf(HAS_UNIX_SOCKETS)('waits for an owner in another container, reports that once, and times out', async () => {
  await other(CONTAINER_A);
  const messages: string[] = [];
  const attempt = lock({ here: CONTAINER_B, onWait: (message) => messages.push(message) });
  await expect(attempt).rejects.toThrow(`${directory}: the directory is in use by process 1 of host pod-a`);
  expect(messages).toEqual([
    `${directory}: the directory is in use by process 1 of host pod-a: waiting for its end, at most 35 s. Stop it, or choose another 'dir'`,
  ]);
  expect(clock.monotonic()).toBeGreaterThanOrEqual(35_000);
});

it('acquires the lock once the owner releases it', async () => {
  const first = await lock({ here: CONTAINER_A });
  clock.onPause = (now) => now > 5000 && first.release();
  const second = await lock({ here: CONTAINER_B });
  expect(clock.monotonic()).toBeLessThan(6000);
  second.release();
  expect(readdirSync(directory)).toEqual([]);
});

it.each([
  ['on this machine', {}],
  ...(HAS_UNIX_SOCKETS ? [['in a container, always process 1', CONTAINER_A] as const] : []),
])('does not wait for an owner that was killed %s', async (_, here) => {
  const process = await other(here);
  await process.kill();
  await lock({ here: here === CONTAINER_A ? { ...CONTAINER_A, numbers: 'later' } : {} });
  expect(clock.monotonic()).toBe(0);
  // The old owner's files are removed.
  expect(lockFiles()).toHaveLength(FILES_PER_OWNER);
});

it.runIf(HAS_UNIX_SOCKETS)(
  'grants the lock to one of many contenders at a time, also after an owner was killed',
  async () => {
    await (await other(CONTAINER_A)).kill();
    let holders = 0;
    const most: number[] = [];
    const starts = Array.from({ length: 12 }, async (_, i) => {
      const time = new VirtualClock(0);
      const hold = await lock({ here: { ...CONTAINER_B, numbers: `b${i}` }, clock: time });
      most.push(++holders);
      await time.pause(0);
      holders--;
      hold.release();
    });
    await Promise.all(starts);
    expect(most).toEqual(starts.map(() => 1));
  },
);

it('a remote owner loses the lock after ten silent seconds, and notices before it writes', async () => {
  const lost: string[] = [];
  const first = await lock({ here: REMOTE, onLost: ({ message }) => lost.push(message) });
  first.guard();
  // Simulate another machine, of which only the claim file is usable here.
  for (const name of readdirSync(directory)) if (name.endsWith('.socket')) rmSync(join(directory, name));
  const second = await lock({ here: CONTAINER_B });
  expect(clock.monotonic()).toBeGreaterThanOrEqual(10_000);
  expect(() => first.guard()).toThrow('another process has taken the directory over');
  expect(lost).toHaveLength(1);
  first.release();
  second.guard();
  expect(lockFiles()).toHaveLength(FILES_PER_OWNER);
});

it('a remote owner that sends heartbeats keeps the lock, regardless of its clock', async () => {
  const path = join(directory, 'lock-1');
  const text = JSON.stringify({ ...CONTAINER_A, ...REMOTE, socket: '' });
  let heartbeats = 0;
  clock.onPause = () => writeFileSync(path, `${text}\n${++heartbeats}\n`);
  clock.onPause(0);
  await expect(lock({ here: CONTAINER_B })).rejects.toThrow('in use by process 1 of host far');
});

it('an owner keeps the lock through a long pause if there is no contender', async () => {
  const hold = await lock();
  await clock.pause(3_600_000);
  hold.guard();
  await hold.heartbeat();
  hold.guard();
});

it('does not mistake a new claim for a stale one with the same number', async () => {
  const text = (id: string) => `${JSON.stringify({ id, ...CONTAINER_A, began: 'x', system: 's', socket: '' })}\n`;
  writeFileSync(join(directory, 'lock-1'), text('old'));
  let isSwapped = false;
  // Just before the takeover by timeout, another process creates a claim with the same number.
  clock.onPause = (now) => {
    if (now < 10_000 || isSwapped) return;
    isSwapped = true;
    setImmediate(() => writeFileSync(join(directory, 'lock-1'), text('new')));
  };
  await lock({ here: CONTAINER_B });
  expect(clock.monotonic()).toBeGreaterThan(19_000);
});

/** Runs a process as PID 1, unable to see other processes or abstract sockets. */
const CONTAINER = ['unshare', '--pid', '--net', '--fork', '--mount-proc', '--kill-child'];

it.skipIf(spawnSync('unshare', [...CONTAINER.slice(1), 'true']).status !== 0)(
  'a process in its own namespaces holds the lock until it is killed',
  async () => {
    const process = await LockProcess.start(directory, {}, CONTAINER);
    ended.push(() => process.kill());
    await expect(lock()).rejects.toThrow(`in use by process 1 of host ${hostname()}`);
    await process.kill();
    // The inner process may exit a moment after `unshare`.
    await lock({ clock: SYSTEM_CLOCK });
  },
);

it.runIf(process.platform === 'linux')('works in a directory whose path is too long for a socket address', async () => {
  directory = join(directory, 'long-'.repeat(40));
  mkdirSync(directory);
  await other(CONTAINER_A);
  await expect(lock({ here: CONTAINER_B })).rejects.toThrow('in use by process 1 of host pod-a');
});

it.runIf(HAS_UNIX_SOCKETS)('waits only briefly for another server in this process', async () => {
  await lock();
  await expect(lock()).rejects.toThrow(`in use by process ${process.pid}`);
  expect(clock.monotonic()).toBeLessThan(4000);
});
