/** Reads the rings of all I/O threads in one round, so that they share the acceptor's wake-up and its turn. */
import type { IoThread } from './io-thread.js';
import { listen, type Reader } from './listen.js';
import { Pace, type PaceOptions } from './pace.js';
import { AcceptorBells } from './records.js';

export class Inbox implements Reader {
  readonly bells = new AcceptorBells();
  readonly pace: Pace;
  #threads: IoThread[] = [];
  #stop: (() => void) | undefined;

  constructor(options: PaceOptions) {
    this.pace = new Pace(this.bells.countdown, options);
  }

  add(thread: IoThread): void {
    this.#threads.push(thread);
    this.#stop ??= listen(this.bells.doorbell, this);
  }

  /** The wait ends with the last thread, because it would keep a closed server from being collected. */
  remove(thread: IoThread): void {
    this.#threads = this.#threads.filter((other) => other !== thread);
    // The thread may have died while ringing, which would leave the doorbell off for the other threads.
    this.bells.doorbell.announce();
    this.bells.doorbell.ring();
    if (this.#threads.length !== 0) return;
    this.#stop?.();
    this.#stop = undefined;
  }

  hasMore(): boolean {
    return this.#threads.some((thread) => thread.hasInput);
  }

  read(): void {
    this.pace.beginRound();
    for (const thread of this.#threads) thread.read();
  }

  linger(): boolean {
    return this.pace.endRound();
  }
}
