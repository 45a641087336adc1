/**
 * Long work on the main thread, done a little at a time. In each round of the event loop some of it goes on for a quarter of a
 * millisecond, one piece after the other; what has just come has as much time of its own, so that short work need not wait.
 */
import { performance } from 'node:perf_hooks';

/** Work that may be left alone for a while wherever it yields: every some ten microseconds. */
export type Steps<T> = Generator<void, T, void>;

/** Is told for how many milliseconds the work was left alone. */
export interface Waiting {
  waited?: number;
}

const SLICE_MS = 0.25;

/** Work that has been left alone. */
interface Piece {
  readonly steps: Steps<unknown>;
  readonly waiting: Waiting;
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
  since: number;
}

export class Slices {
  /** First come, first served; what is not done by then comes last again. */
  readonly #pieces: Piece[] = [];
  /** Milliseconds that have gone to what had just come. Counted until they are too many for a round. */
  #taken = 0;
  #isScheduled = false;

  /** Does the work: at once if it is short, else in turns. */
  run<T>(steps: Steps<T>, waiting: Waiting = {}): T | Promise<T> {
    if (this.#taken < SLICE_MS) {
      const since = performance.now();
      const result = advance(steps, since + SLICE_MS - this.#taken);
      this.#taken += performance.now() - since;
      if (this.#taken >= SLICE_MS) this.#schedule();
      if (result !== undefined) return result.value;
    }
    return new Promise<T>((resolve, reject) => {
      this.#pieces.push({
        steps,
        waiting,
        resolve: resolve as Piece['resolve'],
        reject,
        since: performance.now(),
      });
      this.#schedule();
    });
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(this.#goOn);
  }

  readonly #goOn = (): void => {
    this.#isScheduled = false;
    this.#taken = 0;
    const until = performance.now() + SLICE_MS;
    for (let piece = this.#pieces.shift(); piece !== undefined; piece = this.#pieces.shift()) {
      if (!goOnWith(piece, until)) this.#pieces.push(piece);
      if (performance.now() >= until) break;
    }
    if (this.#pieces.length !== 0) this.#schedule();
  };
}

/** Whether it is done, or has failed. */
function goOnWith(piece: Piece, until: number): boolean {
  const { steps, waiting, resolve, reject, since } = piece;
  waiting.waited = (waiting.waited ?? 0) + performance.now() - since;
  try {
    const result = advance(steps, until);
    piece.since = performance.now();
    if (result === undefined) return false;
    resolve(result.value);
  } catch (error) {
    reject(error);
  }
  return true;
}

/** Does some of the work; undefined if there is more. */
function advance<T>(steps: Steps<T>, until: number): IteratorReturnResult<T> | undefined {
  do {
    const result = steps.next();
    if (result.done === true) return result;
  } while (performance.now() < until);
  return undefined;
}

/** Does all of the work without a pause: before there are clients, or where nobody may come between. */
export function atOnce<T>(steps: Steps<T>): T {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
  }
}
