/**
 * Tells when the waiters that were woken up to some moment have been served. Under load, there is always some waiter
 * being served. So the work is divided into *waves*: a request to be told closes the current one, and later signals
 * begin the next.
 */
import { debugAssert } from '../../base/assert.js';
import { Fifo } from '../../base/fifo.js';

export interface Wave {
  readonly number: number;
  /** Ready keys and unfinished attempts that belong to it. */
  open: number;
  /**
   * The serial of the last place that the wave may serve. So it ends even if BLMOVEs pass elements round in a circle.
   */
  lastPlace: number;
  onEnd: (() => void) | undefined;
}

const newWave = (number: number): Wave => ({ number, open: 0, lastPlace: Number.POSITIVE_INFINITY, onEnd: undefined });

export class Waves {
  current = newWave(0);
  readonly #closed = new Fifo<Wave>();

  get isIdle(): boolean {
    return this.current.open === 0 && this.#closed.size === 0;
  }

  /** `onEnd` is called in a microtask, once the current wave and all earlier ones have ended. */
  close(lastPlace: number, onEnd: () => void): void {
    const wave = this.current;
    wave.lastPlace = lastPlace;
    wave.onEnd = onEnd;
    this.#closed.push(wave);
    this.current = newWave(wave.number + 1);
    this.#report();
  }

  enter(wave: Wave): Wave {
    wave.open++;
    return wave;
  }

  leave(wave: Wave): void {
    debugAssert(wave.open > 0, 'work leaves a wave that it has entered');
    if (--wave.open === 0) this.#report();
  }

  #report(): void {
    while (this.#closed.first?.open === 0) queueMicrotask(this.#closed.shift()?.onEnd as () => void);
  }
}
