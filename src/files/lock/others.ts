/** Polls a directory's claim files to find out whether another process is using it. */
import { claimsIn, readClaim } from './claims.js';
import type { LockClock } from './clock.js';
import { judge } from './judge.js';
import { nameOf, type Owner, parseOwner, sharesNumbers } from './owner.js';
import { isRunning } from './process.js';
import { releasedOwner } from './released.js';
import { reach } from './socket.js';

/** Heartbeat timeout: an owner that is silent for this long is presumed dead. Heartbeats come every second. */
export const SILENT_MS = 10_000;

/** A claim whose owner is dead or presumed dead. */
interface Rest {
  readonly name: string;
  readonly text: string;
  /** '' if it had none. */
  readonly socket: string;
}

export interface View {
  readonly rests: readonly Rest[];
  /** A claim is stale only by timeout. Its owner may merely be stopped, and resume later. */
  readonly isGuess: boolean;
  /** The current owner, or undefined if the directory is free. */
  readonly other: Other | undefined;
}

export interface Other {
  readonly name: string;
  /** The owner is this very process. */
  readonly isOwn: boolean;
  /** When the owner was last known to be alive (monotonic clock). Undefined if it has not been seen alive. */
  readonly seenAt: number | undefined;
}

interface Heard {
  readonly text: string;
  readonly at: number;
  /** The claim has changed since the first poll. */
  readonly hasChanged: boolean;
}

export class Others {
  readonly #directory: string;
  readonly #here: Owner;
  readonly #clock: LockClock;
  readonly #heard = new Map<string, Heard>();

  constructor(directory: string, here: Owner, clock: LockClock) {
    this.#directory = directory;
    this.#here = here;
    this.#clock = clock;
  }

  async look(): Promise<View> {
    const released = releasedOwner(this.#directory);
    const rests: Rest[] = [];
    let isGuess = false;
    let other: Other | undefined;
    if (released !== undefined) {
      other = { name: `process ${released}`, isOwn: false, seenAt: this.#clock.monotonic() };
    }
    for (const name of claimsIn(this.#directory)) {
      const text = readClaim(this.#directory, name);
      if (text === undefined) continue;
      const owner = parseOwner(text);
      const found = await this.#judge(name, text, owner);
      if (typeof found === 'object') other = found;
      else rests.push({ name, text, socket: owner?.socket ?? '' });
      isGuess ||= found === 'silent';
    }
    return { rests, isGuess, other };
  }

  async #judge(name: string, text: string, owner: Owner | undefined): Promise<Other | 'ended' | 'silent'> {
    const socket = owner?.socket ?? '';
    const reached = socket === '' ? 'unknown' : await reach(this.#directory, socket);
    const verdict = judge(owner, this.#here, reached, isRunning);
    if (verdict === 'ended') return verdict;
    const now = this.#clock.monotonic();
    const { at, hasChanged } = this.#listen(name, text, now);
    if (verdict === 'unknown' && now - at >= SILENT_MS) return 'silent';
    const seenAt = hasChanged ? at : undefined;
    return {
      name: nameOf(owner, this.#here),
      isOwn: owner !== undefined && sharesNumbers(owner, this.#here) && owner.pid === this.#here.pid,
      seenAt: verdict === 'runs' ? now : seenAt,
    };
  }

  /** Records when the claim last changed. Uses the local clock, so clock skew between machines does not matter. */
  #listen(name: string, text: string, now: number): Heard {
    const before = this.#heard.get(name);
    if (before?.text === text) return before;
    const heard = { text, at: now, hasChanged: before !== undefined };
    this.#heard.set(name, heard);
    return heard;
  }
}
