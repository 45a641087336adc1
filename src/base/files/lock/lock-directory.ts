/**
 * An exclusive directory lock that also works across containers and across machines that share a volume. Node has no
 * lock that the kernel releases on exit, such as flock(2), so three mechanisms replace it:
 *
 * - A claim file names the owner. Only one process can create the next one (claims.ts).
 * - The owner listens on a Unix socket in the directory: an instant liveness check on the same machine (socket.ts).
 * - The owner rewrites its claim every second: a heartbeat for other machines (hold.ts).
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { ClaimWatcher, type CurrentOwner, HEARTBEAT_TIMEOUT_MS, type View } from './claim-watcher.js';
import { claimsIn, makeClaim, nextClaim, readClaim, removeClaim } from './claims.js';
import { type LockClock, SYSTEM_CLOCK } from './clock.js';
import { DirectoryLock } from './hold.js';
import { DirectoryInUse } from './in-use.js';
import { type Owner, ownerHere } from './owner.js';
import { listen } from './socket.js';

const POLL_MS = 100;
/** Delay before `onWait` is called. A killed process may take this long to disappear. */
const QUIET_MS = 300;
/** How long to wait for a live owner: a little more than Kubernetes's termination grace period. */
const WAIT_MS = 35_000;
/** How long to wait for another server in this process, which may be about to be closed. */
const WAIT_OWN_MS = 3000;
/** Pause after a takeover by timeout. An old owner that is still alive notices the loss within this time (LATE_MS). */
const GRACE_MS = 3000;

export interface LockOptions {
  /** Called once, with a line that names the owner and the time limit. */
  readonly onWait?: (message: string) => void;
  /** Called if another process takes the directory over. Nothing may be written after that. */
  readonly onLost?: (error: DirectoryInUse) => void;
  /** For tests: overrides this process's identity. */
  readonly here?: Partial<Owner>;
  readonly clock?: LockClock;
}

/** Acquires the lock. Rejects with `DirectoryInUse` if the current owner does not release it in time. */
export async function lockDirectory(directory: string, options: LockOptions = {}): Promise<DirectoryLock> {
  const { onWait = () => {}, clock = SYSTEM_CLOCK } = options;
  const here = { ...ownerHere(directory), ...options.here };
  const watcher = new ClaimWatcher(directory, here, clock);
  const began = clock.monotonic();
  let isReported = false;
  for (;;) {
    const view = await watcher.poll();
    const { other } = view;
    if (other === undefined) {
      const hold = await tryAcquire(directory, here, view, options);
      if (hold !== undefined) return hold;
      // Random backoff, so that contenders do not collide again.
      await clock.pause(POLL_MS * Math.random());
      continue;
    }
    const waitMs = other.isOwn ? WAIT_OWN_MS : WAIT_MS;
    if (other.seenAt !== undefined && other.seenAt - began >= waitMs)
      throw new DirectoryInUse(`${directory}: the directory is in use by ${other.name}`);
    if (!isReported && clock.monotonic() - began >= QUIET_MS) {
      isReported = true;
      onWait(`${directory}: ${waitingText(other, waitMs)}`);
    }
    await clock.pause(POLL_MS);
  }
}

function waitingText({ name, seenAt }: CurrentOwner, waitMs: number): string {
  return seenAt === undefined
    ? `the directory was in use by ${name}, which may still run: waiting ${HEARTBEAT_TIMEOUT_MS / 1000} s for a sign of it`
    : `the directory is in use by ${name}: waiting for its end, at most ${waitMs / 1000} s. Stop it, or choose another 'dir'`;
}

/** Returns undefined if another process won the race. */
async function tryAcquire(
  directory: string,
  here: Owner,
  { staleClaims, hasTimedOut }: View,
  { onLost = () => {}, clock = SYSTEM_CLOCK }: LockOptions,
): Promise<DirectoryLock | undefined> {
  const socket = await listen(directory);
  const name = nextClaim(staleClaims.map((claim) => claim.name));
  const text = `${JSON.stringify({ ...here, socket: socket?.name ?? '' })}\n`;
  if (!makeClaim(directory, name, text)) {
    socket?.close();
    return undefined;
  }
  // Check for a rival claim: numbering restarts at 1 if all locks were released since the last poll.
  const known = new Map([[name, text], ...staleClaims.map((claim) => [claim.name, claim.text] as const)]);
  if (claimsIn(directory).some((each) => known.get(each) !== readClaim(directory, each))) {
    removeClaim(directory, name);
    socket?.close();
    return undefined;
  }
  const isCertain = here.isLocal && socket !== undefined;
  const hold = new DirectoryLock({ directory, name, text, socket, isCertain, clock, onLost });
  for (const claim of staleClaims) {
    removeClaim(directory, claim.name);
    if (claim.socket !== '') rmSync(join(directory, claim.socket), { force: true });
  }
  if (hasTimedOut) await clock.pause(GRACE_MS);
  hold.guard();
  return hold;
}
