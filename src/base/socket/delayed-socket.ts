/** Passes writes on to a socket late and in order. Like a slow network, it takes them from the writer at once. */
import { performance } from 'node:perf_hooks';
import { TIMER_MAX_MS } from '../timer.js';
import type { OutputSocket } from './client-socket.js';

export class DelayedSocket implements OutputSocket {
  readonly #socket: OutputSocket;
  readonly #delayMs: () => number;
  readonly #held: { readonly due: number; readonly send: () => void }[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(socket: OutputSocket, delayMs: () => number) {
    this.#socket = socket;
    this.#delayMs = delayMs;
  }

  get isHolding(): boolean {
    return this.#held.length !== 0;
  }

  get writableLength(): number {
    return this.#socket.writableLength;
  }

  get writableNeedDrain(): boolean {
    return this.#socket.writableNeedDrain;
  }

  write(bytes: Uint8Array, taken?: () => void): boolean {
    const copy = Buffer.from(bytes);
    this.#hold(() => this.#socket.write(copy));
    if (taken !== undefined) queueMicrotask(taken);
    return true;
  }

  end(taken?: () => void): void {
    this.#hold(() => this.#socket.end(taken));
  }

  cork(): void {
    this.#socket.cork?.();
  }

  uncork(): void {
    this.#socket.uncork?.();
  }

  destroy(): void {
    this.#socket.destroy();
  }

  destroySoon(): void {
    this.#socket.destroySoon();
  }

  /** Sends all that it holds, and returns the socket behind it. */
  release(): OutputSocket {
    this.#sendUntil(Number.POSITIVE_INFINITY);
    return this.#socket;
  }

  discard(): void {
    clearTimeout(this.#timer);
    this.#held.length = 0;
  }

  #hold(send: () => void): void {
    if (this.#held.push({ due: performance.now() + this.#delayMs(), send }) === 1) this.#schedule();
  }

  #sendUntil(time: number): void {
    const firstLater = this.#held.findIndex(({ due }) => due > time);
    for (const { send } of this.#held.splice(0, firstLater < 0 ? this.#held.length : firstLater)) send();
    this.#schedule();
  }

  #schedule(): void {
    clearTimeout(this.#timer);
    const [first] = this.#held;
    if (first === undefined) return;
    const ms = Math.min(Math.max(first.due - performance.now(), 1), TIMER_MAX_MS);
    this.#timer = setTimeout(() => this.#sendUntil(performance.now()), ms).unref();
  }
}
