/**
 * Counts outstanding replies and wakes the acceptor for them. While any are expected, the acceptor's doorbell is armed.
 * Shards ring it for replies, and the consensus thread for committed batches that the acceptor may apply.
 */
import { Doorbell } from '../../rings/doorbell.js';
import { DOORBELL } from '../../rings/shard-rings.js';
import type { Engine } from '../../shards/wasm/engine.js';

/** Events that arrive without a request. */
type UnsolicitedEvent = 'key notes' | 'log' | 'waited keys' | 'watched keys';

export interface AwaitedRepliesOptions {
  /** The acceptor's engine. */
  readonly engine: Engine;
  /** Whether the rings have work for the acceptor. */
  readonly hasWork: () => boolean;
  /** Called asynchronously when the doorbell rings. */
  readonly rung: () => void;
  /** Called synchronously by `arm` if work is already waiting. */
  readonly found: () => void;
}

export class AwaitedReplies {
  readonly #options: AwaitedRepliesOptions;
  readonly #bell: Doorbell;
  /** Number of exchanges and internal requests with outstanding replies. */
  count = 0;
  readonly #listensFor = new Set<UnsolicitedEvent>();
  /** The size of that set. While it and `count` are 0, the rings are empty. */
  sources = 0;
  /** Called when `hasListeners` may have changed. */
  onListeners: (() => void) | undefined;
  #isArmed = false;
  #isClosed = false;

  constructor(options: AwaitedRepliesOptions) {
    this.#options = options;
    const { engine } = options;
    this.#bell = new Doorbell(engine.low.words, DOORBELL);
    engine.follow(() => {
      // This ends a wait in the old memory. The turn that follows arms the doorbell in the new one.
      if (this.#isArmed) this.#bell.ring();
      this.#bell.moveTo(engine.low.words);
    });
  }

  /** Whether shards may send key notes. */
  get expectsNotes(): boolean {
    return this.#listensFor.has('key notes');
  }

  /** Whether clients wait to hear of other clients' writes. */
  get hasListeners(): boolean {
    return this.expectsNotes || this.#listensFor.has('waited keys');
  }

  /** Keeps the doorbell armed for an event source, even with no replies outstanding. */
  listen(what: UnsolicitedEvent, on = true): void {
    if (on) this.#listensFor.add(what);
    else this.#listensFor.delete(what);
    this.sources = this.#listensFor.size;
    this.onListeners?.();
    this.arm();
  }

  /** Arms the doorbell. Call it after sending requests and after draining the rings. */
  arm(): void {
    if (this.count + this.sources === 0 || this.#isArmed || this.#isClosed) return;
    this.#bell.announce();
    if (this.#options.hasWork()) {
      this.#bell.cancel();
      this.#options.found();
      return;
    }
    this.#isArmed = true;
    this.#bell.waitAsync(this.#rung);
  }

  /** Ends the wait, which would keep the whole server and its memories from being collected. */
  close(): void {
    this.#isClosed = true;
    this.#bell.announce();
    this.#bell.ring();
  }

  readonly #rung = (): void => {
    this.#isArmed = false;
    if (!this.#isClosed) this.#options.rung();
  };
}
