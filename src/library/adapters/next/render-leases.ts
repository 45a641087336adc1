/**
 * Lets one process render a missing page while the others wait. A lease has a key of its own, since the page's key may
 * hold an entry that only the journal shows to have expired.
 */
import { subscribe } from 'node:diagnostics_channel';
import { setTimeout as after } from 'node:timers/promises';
import { type Entry, LoadWaiter } from '../../../base/leases.js';
import type { Guard } from '../guard.js';

interface Held {
  readonly token: string;
  readonly timer: ReturnType<typeof setTimeout>;
}

/** For so long, nobody waits for a page whose last rendering has stored nothing. */
const PASS_MS = 10_000;

/** By a request's headers, which are all that a handler gets of it. */
let endings: WeakMap<object, (() => void)[]> | undefined;

/** Next.js does not tell a handler when a rendering fails, or a miss leads to none. */
function whenAnswered(headers: object, task: () => void): void {
  if (endings === undefined) {
    endings = new WeakMap();
    subscribe('http.server.response.finish', (message) => {
      for (const ending of endings?.get((message as { request: { headers: object } }).request.headers) ?? []) ending();
    });
  }
  endings.getOrInsert(headers, []).push(task);
}

export class RenderLeases {
  readonly #guard: Guard;
  readonly #prefix: string;
  readonly #leaseMs: number;
  readonly #held = new Map<string, Held>();
  readonly #waiter = new LoadWaiter(after);

  constructor(guard: Guard, prefix: string, leaseMs: number) {
    this.#guard = guard;
    this.#prefix = prefix;
    this.#leaseMs = leaseMs;
  }

  /**
   * Takes the lease, or waits for its end. Returns whether the page may have been stored meanwhile. A waiter takes no
   * lease afterwards, so waiters do not fail one by one.
   */
  async takeOrWait(name: string, requestHeaders: object | undefined): Promise<boolean> {
    // Next.js joins the renderings of one process, and a request may read its page twice.
    if (this.#held.has(name)) return false;
    const key = this.#prefix + name;
    try {
      const words = ['CACHE.LEASE', key, String(this.#leaseMs)];
      const [state, , token] = (await this.#guard.send(words)) as Entry<string>;
      if (token !== null) this.#hold(name, token, requestHeaders);
      else if (state === 'loading' && !this.#held.has(name)) await this.#wait(key);
      return state !== 'fresh';
    } catch {
      return false;
    }
  }

  async release(name: string): Promise<void> {
    const token = this.#drop(name);
    if (token !== undefined) await this.#guard.release(this.#prefix + name, token);
  }

  #hold(name: string, token: string, requestHeaders: object | undefined): void {
    this.#drop(name);
    this.#held.set(name, { token, timer: setTimeout(() => this.#drop(name), this.#leaseMs).unref() });
    if (requestHeaders === undefined) return;
    whenAnswered(requestHeaders, () => {
      if (this.#held.get(name)?.token !== token) return;
      this.#drop(name);
      const key = this.#prefix + name;
      const words = ['CACHE.SET', key, 'pass', 'PX', String(PASS_MS), 'LEASE', token];
      this.#guard.send(words).catch(() => this.#guard.release(key, token));
    });
  }

  #drop(name: string): string | undefined {
    const held = this.#held.get(name);
    clearTimeout(held?.timer);
    this.#held.delete(name);
    return held?.token;
  }

  async #wait(key: string): Promise<void> {
    const read = (): Promise<Entry<string>> => this.#guard.send(['CACHE.GET', key]) as Promise<Entry<string>>;
    await this.#waiter.wait({ id: key, read, lease: read }, after(this.#leaseMs, undefined, { ref: false }));
  }
}
