/** Virtual time, machines that freeze, and ordered connections for the simulation of slot locks. */
import type { SetTimer } from '../../../src/coordinator/partition/locks/lock-protocol.js';
import { Random } from '../../support/random.js';
import { Timeline } from '../timeline.js';

/** Injected bugs. Each must be detected by some seed. */
export const LOCK_CANARIES = [
  'plain-writes-ignore-locks',
  'grant-before-earlier-writes',
  'followers-ignore-the-permit',
  'expiry-leaves-the-connection',
  'writes-follow-a-deposed-leader',
  'move-ignores-locks',
  'locks-while-a-move-settles',
  'no-validation',
  'no-escalation',
] as const;

export type LockCanary = (typeof LOCK_CANARIES)[number];

export const PERIOD_MS = 250;
export const TIMEOUT_MS = 5000;

export class World {
  readonly timeline = new Timeline();
  readonly random: Random;
  readonly canary: LockCanary | undefined;
  /** Describes a holder's write that has followed another client's. Its unit may have failed, so no history shows it. */
  intrusion: string | undefined;

  constructor(seed: number, canary: LockCanary | undefined) {
    this.random = new Random(seed);
    this.canary = canary;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.timeline.after(ms, resolve));
  }
}

export class Machine {
  readonly world: World;
  readonly name: string;
  /** What has become due while it is frozen. */
  #backlog: (() => void)[] | undefined;

  constructor(world: World, name: string) {
    this.world = world;
    this.name = name;
  }

  get isFrozen(): boolean {
    return this.#backlog !== undefined;
  }

  readonly setTimer: SetTimer = (ms, run) => {
    let isCancelled = false;
    const fire = () => isCancelled || run();
    this.world.timeline.after(ms, () => (this.#backlog === undefined ? fire() : this.#backlog.push(fire)));
    return () => {
      isCancelled = true;
    };
  };

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.setTimer(ms, resolve));
  }

  async freeze(ms: number): Promise<void> {
    const backlog: (() => void)[] = [];
    this.#backlog = backlog;
    await this.world.sleep(ms);
    // One event at a time, so that what each resolves runs before the next.
    for (let next = backlog.shift(); next !== undefined; next = backlog.shift()) {
      next();
      await this.world.sleep(0);
    }
    this.#backlog = undefined;
  }
}

/** One direction of a connection, or of the port between two threads. */
export class Pipe {
  readonly #to: Machine;
  readonly #longestMs: number;
  #lastAt = 0;

  constructor(to: Machine, longestMs: number) {
    this.#to = to;
    this.#longestMs = longestMs;
  }

  stall(ms: number): void {
    this.#lastAt = Math.max(this.#lastAt, this.#to.world.timeline.now + ms);
  }

  send(deliver: () => void): void {
    const { timeline, random } = this.#to.world;
    this.#lastAt = Math.max(this.#lastAt, timeline.now + random.between(0, this.#longestMs));
    this.#to.setTimer(this.#lastAt - timeline.now, deliver);
  }
}
