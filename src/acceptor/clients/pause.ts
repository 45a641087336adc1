/**
 * CLIENT PAUSE: for a while no request is taken from any client, or no write is made.
 *
 *   all     nothing is read from clients: their connections are held (acceptor.ts)
 *   write   the framer gives write commands back (engine/wire/route.ts), and the router lets them wait here
 *
 * A server that ends lets writes wait in the same way, whatever clients say (shutdown.ts).
 */
import { TIMER_MAX_MS } from '../../base/timer.js';
import type { Blocked } from './blocked.js';
import type { Client } from './client.js';

export type PauseMode = 'write' | 'all';

export interface PauseOptions {
  readonly blocked: Blocked;
  /** Milliseconds of a clock that nobody sets. */
  readonly now: () => number;
  /** Told when the mode changes; undefined: no pause. */
  readonly onChange: (mode: PauseMode | undefined) => void;
}

export class Pause {
  readonly #options: PauseOptions;
  #asked: PauseMode | undefined;
  #isHeld = false;
  #until = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: PauseOptions) {
    this.#options = options;
  }

  get mode(): PauseMode | undefined {
    return this.#asked ?? (this.#isHeld ? 'write' : undefined);
  }

  /** Begins a pause of `ms` milliseconds. One that is on already becomes no shorter and no milder. */
  start(mode: PauseMode, ms: number): void {
    if (ms <= 0) return;
    this.#until = Math.max(this.#until, this.#options.now() + ms);
    this.#change(this.#asked === 'all' ? 'all' : mode, this.#isHeld);
    this.#schedule();
  }

  #schedule(): void {
    clearTimeout(this.#timer);
    const left = this.#until - this.#options.now();
    if (left <= 0) this.end();
    else this.#timer = setTimeout(() => this.#schedule(), Math.min(left, TIMER_MAX_MS)).unref();
  }

  end(): void {
    clearTimeout(this.#timer);
    this.#until = 0;
    this.#change(undefined, this.#isHeld);
  }

  /** Lets writes wait, whatever clients say, until it is called with false. */
  hold(on: boolean): void {
    this.#change(this.#asked, on);
  }

  #change(asked: PauseMode | undefined, isHeld: boolean): void {
    const before = this.mode;
    this.#asked = asked;
    this.#isHeld = isHeld;
    const { mode } = this;
    if (mode !== before) this.#options.onChange(mode);
    if (mode === undefined) this.#options.blocked.endAll('pause');
  }

  /** Waits until writes may be made; false if the client has gone meanwhile. */
  async over(client: Client): Promise<boolean> {
    while (this.mode !== undefined) {
      if ((await this.#options.blocked.wait(client, 'pause')) === 'closed') return false;
    }
    return true;
  }
}
