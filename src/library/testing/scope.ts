/**
 * The embedded servers of a test file, one for each address that its clients are given. A scope belongs to a global
 * object. So it covers the whole process where the runner gives a file no sandbox or process of its own.
 */
import { startServer } from '../embed/create-server.js';
import { hasTestFileEnded, isTest } from '../embed/test-runner.js';
import { type Address, addressOf, textOf } from './address.js';
import { exemptClientsFromFakeTimers } from './fake-timers.js';
import { Hosted } from './hosted.js';
import { installRedirect, scopeOf, spareNodes } from './redirect.js';
import type { Redirection } from './scopes.js';
import { DropInSocket } from './socket.js';

/** How often Jest is asked whether the test file has ended, since it does not tell. */
const END_CHECK_MS = 50;

class Scope implements Redirection {
  /** Host names that stand for ports of 127.0.0.1, for any socket. */
  readonly localPorts: Map<string, number> = new Map();
  /** The addresses of real servers that the tests want. */
  readonly allowed: Set<string> = new Set();
  /** The only node that a redirected cluster client is told of. Its socket does not show which others it knows. */
  clusterNode: Address | undefined;
  /** The server of a set-up module (runner.ts). */
  own: Hosted | undefined;
  /** Set by a set-up module. */
  isInTest: () => boolean = () => false;
  readonly #servers = new Map<string, Hosted>();
  readonly #endCheck = hasTestFileEnded && setInterval(() => this.hasEnded && this.end(), END_CHECK_MS).unref();
  #redirects: 'never' | 'in tests' | 'always' = 'never';
  #hasEnded = false;

  /** A program that is no test may use a drop-in client beside a real one. */
  redirect(when: 'in tests' | 'always'): void {
    if (this.#redirects === 'never') exemptClientsFromFakeTimers();
    if (this.#redirects !== 'always') this.#redirects = isTest() ? 'always' : when;
    installRedirect();
  }

  get isRedirecting(): boolean {
    return this.#redirects === 'always' || (this.#redirects === 'in tests' && isTest());
  }

  /** From then on its clients are told nothing, so that they neither run nor reconnect. */
  get hasEnded(): boolean {
    return this.#hasEnded || hasTestFileEnded?.() === true;
  }

  allows(address: Address): boolean {
    return this.allowed.has(textOf(address));
  }

  /** Whether it is that of `own`, and needs no socket. A connection without one would skip a password. */
  isOpenOwnServer(address: Address): boolean {
    const server = this.#servers.get(textOf(address)) === this.own ? this.own?.server : undefined;
    return server?.isClosed === false && server.parts.access.users.default.isOpen && !this.allows(address);
  }

  open(address: Address, clusterNode: Address = this.clusterNode ?? addressOf()): DropInSocket {
    return new DropInSocket(this, address, clusterNode);
  }

  /** Starts a server if the address has none, or its last one was closed. */
  hostedAt(address: Address): Hosted {
    const found = this.#servers.get(textOf(address));
    if (found !== undefined && found.server?.isClosed !== true) return found;
    return this.host(
      address,
      new Hosted(this.hasEnded ? new Promise(() => {}) : startServer({}, { hasNoPort: true, isForTests: true }), () =>
        this.isInTest(),
      ),
    );
  }

  host(address: Address, hosted: Hosted): Hosted {
    this.#servers.set(textOf(address), hosted);
    return hosted;
  }

  get #all(): Hosted[] {
    return [...new Set(this.#servers.values())];
  }

  async reset(): Promise<void> {
    await Promise.all(this.#all.map((hosted) => hosted.reset()));
  }

  /** For a runner that goes on to another file in this scope. */
  forgetFile(): void {
    this.allowed.clear();
    for (const { seeds, indexes } of this.#all) {
      seeds.length = 0;
      indexes.clear();
    }
  }

  end(): void {
    this.#hasEnded = true;
    clearInterval(this.#endCheck);
    for (const hosted of this.#all) {
      if (hosted === this.own && hosted.server !== undefined && hosted.isUnused)
        spareNodes.push(hosted.server.release());
      else hosted.started.then((server) => server.close()).catch(() => {});
    }
    this.#servers.clear();
  }
}

export function currentScope(): Scope {
  return scopeOf(Object.prototype, () => new Scope());
}
