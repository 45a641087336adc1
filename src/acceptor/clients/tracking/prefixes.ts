/** Broadcast-mode tracking: for each prefix, the watching clients and the keys changed in this turn. */

import { mayRead } from '../../acl/check.js';
import type { Name } from '../../pubsub/delivery.js';
import type { Client } from '../client.js';

interface Prefix {
  readonly clients: Set<Client>;
  /** Maps each changed key to the client that changed it last, or to undefined if no client did. */
  readonly keys: Map<Name, Client | undefined>;
}

export class Prefixes {
  readonly #prefixes = new Map<Name, Prefix>();
  /** The tracking clients that have changed one of those keys. */
  readonly #writers = new Set<Client>();

  get size(): number {
    return this.#prefixes.size;
  }

  add(name: Name, client: Client): void {
    const prefix = this.#prefixes.getOrInsertComputed(name, () => ({ clients: new Set(), keys: new Map() }));
    prefix.clients.add(client);
  }

  remove(name: Name, client: Client): void {
    const prefix = this.#prefixes.get(name);
    prefix?.clients.delete(client);
    if (prefix?.clients.size === 0) this.#prefixes.delete(name);
  }

  /** Records a changed key. Returns whether any prefix matches it. */
  note(key: Name, by: Client | undefined): boolean {
    let any = false;
    for (const [name, { keys }] of this.#prefixes) {
      if (!key.startsWith(name)) continue;
      keys.set(key, by);
      any = true;
    }
    if (any && by?.tracking !== undefined) this.#writers.add(by);
    return any;
  }

  /**
   * Calls `notify` with the changed keys for each client of each prefix, then clears them. A client hears only of keys
   * that its user may read. `isOwn` says that the client may have changed one of them itself.
   */
  flush(notify: (client: Client, keys: readonly Name[], isOwn: boolean) => void): void {
    for (const { clients, keys } of this.#prefixes.values()) {
      if (keys.size === 0) continue;
      const all = [...keys.keys()];
      for (const client of clients) {
        const includesOwn = client.tracking?.noLoop !== true;
        const { user } = client.connection;
        const readable = user === undefined || user.isUnrestricted ? all : all.filter((key) => mayRead(user, key));
        const changed = includesOwn ? readable : readable.filter((key) => keys.get(key) !== client);
        if (changed.length !== 0) notify(client, changed, includesOwn && this.#writers.has(client));
      }
      keys.clear();
    }
    this.#writers.clear();
  }
}
