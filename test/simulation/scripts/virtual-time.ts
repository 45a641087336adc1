/** The acceptor uses the process's clock, timers and random numbers. This replaces them until `end`. */
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers/promises';
import { monotonic } from '../../../src/base/system/clocks.js';
import type { Random } from '../../support/random.js';

export class VirtualTime {
  /** Milliseconds. */
  elapsed = 0;
  #timers: { readonly at: number; readonly run: () => void }[] = [];
  readonly #errors: unknown[] = [];
  readonly #undo: (() => void)[] = [];

  constructor(random: Random) {
    const { clearTimeout } = globalThis;
    let start = performance.now();
    this.#replace(performance, 'now', () => start + this.elapsed);
    // Whole milliseconds then begin at the same moments in every run.
    start += 1.5 - (monotonic() % 1);
    // A real wall clock would gain on a busy machine, which looks like a suspend.
    const date = Date.now();
    this.#replace(Date, 'now', () => date + Math.floor(this.elapsed));
    this.#replace(Math, 'random', () => random.word() / 2 ** 32);
    this.#replace(globalThis, 'setTimeout', (run: () => void, ms = 0) => this.#after(ms, run));
    this.#replace(globalThis, 'clearTimeout', (timer) => {
      this.#timers = this.#timers.filter((other) => other !== timer);
      clearTimeout(timer);
    });
    this.#replace(timers, 'setTimeout', (ms: number) => new Promise<void>((done) => this.#after(ms, done)));
    syncBuiltinESMExports();
    for (const event of ['uncaughtException', 'unhandledRejection'] as const) this.#catch(event);
  }

  #replace(target: object, name: string, value: unknown): void {
    const original = target[name];
    target[name] = value;
    this.#undo.push(() => {
      target[name] = original;
    });
  }

  /** What a callback throws ends the run at the next `advance`. */
  #catch(event: string): void {
    const listeners = process.listeners(event);
    process.removeAllListeners(event).on(event, (error) => this.#errors.push(error));
    this.#undo.push(() => {
      process.removeAllListeners(event);
      for (const listener of listeners) process.on(event, listener);
    });
  }

  #after(ms: number, run: () => void): object {
    const timer = { at: this.elapsed + ms, run, unref: () => timer };
    this.#timers.push(timer);
    return timer;
  }

  advance(ms: number): void {
    if (this.#errors.length !== 0) throw this.#errors[0];
    this.elapsed += ms;
    const due = this.#timers.filter(({ at }) => at <= this.elapsed);
    this.#timers = this.#timers.filter(({ at }) => at > this.elapsed);
    for (const { run } of due) run();
  }

  end(): void {
    for (const undo of this.#undo) undo();
    syncBuiltinESMExports();
  }
}
