/** Polls a directory's claim files to find out whether another process is using it. */
import { claimsIn, readClaim } from './claims.js';
import type { LockClock } from './clock.js';
import { judge } from './judge.js';
import { nameOf, type Owner, parseOwner, sharesPidNamespace } from './owner.js';
import { isRunning } from './process.js';
import { reach } from './socket.js';

/** Heartbeat timeout: an owner that is silent for this long is presumed dead. Heartbeats come every second. */
export const HEARTBEAT_TIMEOUT_MS = 10_000;

/** A claim whose owner is dead or presumed dead. */
interface StaleClaim {
  readonly name: string;
  readonly text: string;
  /** '' if it had none. */
  readonly socket: string;
}

export interface View {
  readonly staleClaims: readonly StaleClaim[];
  /** A claim is stale only by timeout. Its owner may merely be stopped, and resume later. */
  readonly hasTimedOut: boolean;
  /** The current owner, or undefined if the directory is free. */
  readonly other: CurrentOwner | undefined;
}

export interface CurrentOwner {
  readonly name: string;
  /** The owner is this very process. */
  readonly isOwn: boolean;
  /** When the owner was last known to be alive (monotonic clock). Undefined if it has not been seen alive. */
  readonly seenAt: number | undefined;
}

interface Heartbeat {
  readonly text: string;
  readonly at: number;
  /** The claim has changed since the first poll. */
  readonly hasChanged: boolean;
}

export class ClaimWatcher {
  readonly #directory: string;
  readonly #here: Owner;
  readonly #clock: LockClock;
  readonly #heartbeats = new Map<string, Heartbeat>();

  constructor(directory: string, here: Owner, clock: LockClock) {
    this.#directory = directory;
    this.#here = here;
    this.#clock = clock;
  }

  async poll(): Promise<View> {
    const staleClaims: StaleClaim[] = [];
    let hasTimedOut = false;
    let other: CurrentOwner | undefined;
    for (const name of claimsIn(this.#directory)) {
      const text = readClaim(this.#directory, name);
      if (text === undefined) continue;
      const owner = parseOwner(text);
      const found = await this.#judge(name, text, owner);
      if (typeof found === 'object') other = found;
      else staleClaims.push({ name, text, socket: owner?.socket ?? '' });
      hasTimedOut ||= found === 'silent';
    }
    return { staleClaims, hasTimedOut, other };
  }

  async #judge(name: string, text: string, owner: Owner | undefined): Promise<CurrentOwner | 'ended' | 'silent'> {
    const socket = owner?.socket ?? '';
    const reached = socket === '' ? 'unknown' : await reach(this.#directory, socket);
    const verdict = judge(owner, this.#here, reached, isRunning);
    if (verdict === 'ended') return verdict;
    const now = this.#clock.monotonic();
    const { at, hasChanged } = this.#trackHeartbeat(name, text, now);
    if (verdict === 'unknown' && now - at >= HEARTBEAT_TIMEOUT_MS) return 'silent';
    const seenAt = hasChanged ? at : undefined;
    return {
      name: nameOf(owner, this.#here),
      isOwn: owner !== undefined && sharesPidNamespace(owner, this.#here) && owner.pid === this.#here.pid,
      seenAt: verdict === 'runs' ? now : seenAt,
    };
  }

  /** Records when the claim last changed. Uses the local clock, so clock skew between machines does not matter. */
  #trackHeartbeat(name: string, text: string, now: number): Heartbeat {
    const before = this.#heartbeats.get(name);
    if (before?.text === text) return before;
    const heartbeat = { text, at: now, hasChanged: before !== undefined };
    this.#heartbeats.set(name, heartbeat);
    return heartbeat;
  }
}
