/**
 * What shards still have to say, and how the acceptor is woken for it: they ring as long as something is awaited. So does the
 * consensus thread when it has brought them something that the acceptor may run.
 */
import { Doorbell } from '../../ring/doorbell.js';
import { DOORBELL } from '../../ring/shard-rings.js';
import type { Engine } from '../../wasm/engine.js';

/** What may come by itself. */
type Unasked = 'key notes' | 'log';

export interface AwaitedRepliesOptions {
  /** The acceptor's. */
  readonly engine: Engine;
  /** Whether there is something for the acceptor to look at. */
  readonly hasNews: () => boolean;
  /** Some have come. Not called by `arm` itself. */
  readonly rung: () => void;
  /** The same, when they were there before anybody had to ring. */
  readonly found: () => void;
}

export class AwaitedReplies {
  readonly #options: AwaitedRepliesOptions;
  readonly #bell: Doorbell;
  /** Exchanges and internal requests that shards still owe replies for. */
  count = 0;
  readonly #listensFor = new Set<Unasked>();
  #isArmed = false;

  constructor(options: AwaitedRepliesOptions) {
    this.#options = options;
    this.#bell = new Doorbell(options.engine.words, DOORBELL);
  }

  /** Whether there may be something in the rings. */
  get mayCome(): boolean {
    return this.count !== 0 || this.#listensFor.size !== 0;
  }

  /** Whether there may be something that nobody has asked for. */
  listen(what: Unasked, on = true): void {
    if (on) this.#listensFor.add(what);
    else this.#listensFor.delete(what);
    this.arm();
  }

  /** Has the shards ring when they have replies. To be called when something was sent, and when the rings have been read. */
  arm(): void {
    if (!this.mayCome || this.#isArmed) return;
    this.#bell.announce();
    if (this.#options.hasNews()) {
      this.#bell.cancel();
      this.#options.found();
      return;
    }
    this.#isArmed = true;
    this.#bell.waitAsync(this.#rung);
  }

  readonly #rung = (): void => {
    this.#isArmed = false;
    this.#options.rung();
  };
}
