/** Virtual time, randomness and an unreliable network for the simulation of a partitioned cluster. */
import { Random } from '../../support/random.js';
import { Timeline } from '../timeline.js';

/** Injected bugs. Each must be detected by some seed. */
export const GROUP_CANARIES = [
  'source-writes-after-seal',
  'accept-before-the-last-chunk',
  'reopen-without-refusal',
  'confirm-before-stored',
  'target-forgets-its-refusal',
  'target-takes-old-chunks',
  'target-keeps-old-keys',
  'ownership-from-a-stale-map',
] as const;

export type GroupCanary = (typeof GROUP_CANARIES)[number];

/** Keys are numbers, and key `k` is in bin `k % USED_BINS`. */
export const USED_BINS = 4;
export const KEYS = 16;

const TIMEOUT_MS = 100;

export class World {
  readonly timeline = new Timeline();
  readonly random: Random;
  readonly canary: GroupCanary | undefined;
  /** The probabilities that a message is lost, and that it arrives after its sender has given up. */
  loss = 0;
  lateness = 0;

  constructor(seed: number, canary: GroupCanary | undefined) {
    this.random = new Random(seed);
    this.canary = canary;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.timeline.after(ms, resolve));
  }

  send(deliver: () => void): void {
    const { random } = this;
    if (random.chance(this.loss)) return;
    const ms = random.chance(this.lateness) ? random.between(TIMEOUT_MS / 2, 5 * TIMEOUT_MS) : random.between(1, 4);
    this.timeline.after(ms, deliver);
  }

  /** Rejects after a timeout, whatever `start` does later. */
  timed<T>(start: (resolve: (value: T) => void, reject: (error: unknown) => void) => void): Promise<T> {
    return new Promise((resolve, reject) => {
      this.timeline.after(TIMEOUT_MS, () => reject(NO_ANSWER));
      start(resolve, reject);
    });
  }

  /** A request and its reply, either of which may be lost or late. */
  call<T>(serve: () => Promise<T>): Promise<T> {
    return this.timed((resolve, reject) =>
      this.send(() =>
        serve().then(
          (value) => this.send(() => resolve(value)),
          (error) => this.send(() => reject(error)),
        ),
      ),
    );
  }
}

/** Shared, because a stack trace for each would dominate the run. */
const NO_ANSWER = new Error('no answer');
