/**
 * The embedded servers of a test file, one for each address that its clients are given. A scope belongs to a global
 * object. So it covers the whole process where the runner gives a file no sandbox or process of its own.
 */
import { startServer } from '../embed/create-server.js';
import { hasTestFileEnded, isTest } from '../embed/test-runner.js';
import { type Address, addressOf, textOf } from './address.js';
import { exemptClientsFromFakeTimers } from './fake-timers.js';
import { Hosted } from './hosted.js';
import { addressesIn } from './listed-addresses.js';
import { addressOfClient, awaitReturn, type KnownClient, sayStillAway } from './outage.js';
import { installRedirect, scopeOf, spareNodes } from './redirect.js';
import type { Redirection } from './scopes.js';
import { DropInSocket } from './socket.js';
import { Surprises } from './surprises.js';
import { WrongServer } from './wrong-server.js';

/** How often Jest is asked whether the test file has ended, since it does not tell. */
const END_CHECK_MS = 50;

class Scope implements Redirection {
  /** Host names that stand for ports of 127.0.0.1, for any socket. */
  readonly localPorts: Map<string, number> = new Map();
  /** The addresses of real servers that the tests want. */
  readonly allowed: Set<string> = new Set();
  /** See known-clients.ts. */
  readonly clients: Set<WeakRef<KnownClient>> = new Set();
  readonly surprises: Surprises = new Surprises();
  readonly wrongServer: WrongServer = new WrongServer();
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
    this.#allowKept();
    this.surprises.readEnvironment();
  }

  #allowKept(): void {
    for (const address of addressesIn(process.env.RINGSHARD_KEEP, process.env)) this.allowed.add(address);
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

  /** For a redirected client. */
  open(address: Address): DropInSocket {
    if (this.hostedAt(address) !== this.own && !this.hasEnded) this.surprises.note(address);
    return new DropInSocket(this, address, this.clusterNode ?? addressOf());
  }

  openForDropIn(address: Address): DropInSocket {
    this.surprises.mean(address);
    return new DropInSocket(this, address, address);
  }

  /** Starts a server if the address has none, or its last one was closed. */
  hostedAt(address: Address): Hosted {
    const found = this.#servers.get(textOf(address));
    if (found !== undefined && found.server?.isClosed !== true) return found;
    const starting = this.hasEnded
      ? new Promise<never>(() => {})
      : startServer({}, { hasNoPort: true, isForTests: true });
    return this.host(address, new Hosted(starting, this));
  }

  /** See outage.ts. */
  async awaitClientsOf(hosted: Hosted): Promise<void> {
    const addressOfOne = (client: KnownClient): Address => addressOfClient(client, this.clusterNode);
    const clients = new Map<KnownClient, WeakRef<KnownClient>>();
    for (const known of this.clients) {
      const client = known.deref();
      if (client === undefined) this.clients.delete(known);
      else if (this.#servers.get(textOf(addressOfOne(client))) === hosted) clients.set(client, known);
    }
    for (const client of await awaitReturn([...clients.keys()], () => hosted.isBusy)) {
      sayStillAway(addressOfOne(client));
      // It would hold up each later reset too.
      this.clients.delete(clients.get(client) as WeakRef<KnownClient>);
    }
  }

  host(address: Address, hosted: Hosted): Hosted {
    this.#servers.set(textOf(address), hosted);
    return hosted;
  }

  get #all(): Hosted[] {
    return [...new Set(this.#servers.values())];
  }

  /** The servers other than `own` to which clients have connected. */
  get #othersInUse(): Map<string, Hosted> {
    return new Map([...this.#servers].filter(([, hosted]) => hosted !== this.own && hosted.attempts !== 0));
  }

  /** Says what the author of the test file should know. */
  review(): void {
    this.surprises.tell();
    if (this.own === undefined) return;
    this.wrongServer.checkTest(this.own, this.#othersInUse);
    this.wrongServer.checkFile(this.own, this.#othersInUse);
  }

  async reset(): Promise<void> {
    if (this.own !== undefined) this.wrongServer.checkTest(this.own, this.#othersInUse);
    await Promise.all(this.#all.map((hosted) => hosted.reset()));
  }

  /** For a runner that goes on to another file in this scope. */
  forgetFile(): void {
    this.allowed.clear();
    this.#allowKept();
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
