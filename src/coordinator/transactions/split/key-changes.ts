/**
 * Tells this node's blocked clients when a key may have changed, whichever group has it. Each key has one connection,
 * which watches it and waits with GROUP AWAIT.
 */
import { setTimeout as after } from 'node:timers/promises';
import type { Client } from '../../../acceptor/clients/client.js';
import { latin1 } from '../../../config/commands/ascii.js';
import { errorOf, type Received, transaction, type Words } from '../../partition/routing/call.js';
import { OwnConnection } from '../../partition/routing/own-connection.js';
import type { UnitParts } from './unit.js';

/** A watch misses some changes, such as a snapshot from a leader. So each round ends as if there had been one. */
const ROUND_MS = 2000;
/** The pause after an error. */
const RETRY_MS = 100;
/** Unlike UNWATCH, it leaves the relay to the key's group fit for the next round. */
const END_WATCH = transaction([]);

export interface Round {
  /** Resolves once the key is watched. */
  readonly begun: Promise<void>;
  /** Resolves at the first change after that. */
  readonly ended: Promise<void>;
}

export class KeyChanges {
  readonly #server: UnitParts;
  readonly #rounds = new Map<string, Round>();

  constructor(server: UnitParts) {
    this.#server = server;
  }

  /** The key's present round, or a new one. */
  roundOf(client: Client, database: number, key: Uint8Array): Round {
    const name = `${database} ${latin1(key)}`;
    return this.#rounds.getOrInsertComputed(name, () => {
      const own = new OwnConnection(this.#server, client, false);
      const ask = async (...requests: Words[]): Promise<boolean> =>
        errorOf((await own.ask([requests], database, 2))[0] as Received) === undefined;
      const watched = ask(['watch', [Buffer.from(key)]]);
      const ended = watched.then(async (isWatched) => {
        if (!isWatched || !(await ask(['group|await', [ROUND_MS]]))) await after(RETRY_MS, undefined, { ref: false });
        this.#rounds.delete(name);
        void ask(...END_WATCH).then(() => own.close());
      });
      return { begun: watched.then(() => {}), ended };
    });
  }
}
