/**
 * Gathers the batches of one connection's pipeline, so that they get into one cohort. Meanwhile their slots are
 * pending, and the connection's requests for other slots go on.
 *
 * Next: cohort.ts.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Answer } from '../../../acceptor/clients/handler.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import { slotOf } from '../../../base/slots.js';
import { awaitsForwarded, waitAtLimit, waitForReplies } from '../../partition/routing/send-window.js';
import { settleRequests } from '../../partition/routing/settle.js';
import { type Batch, Load, runBatches } from './cohort.js';
import { dialectOf, type Sender } from './unit.js';

const GATHERING = new WeakMap<Connection, Gathering>();

/** Whether the connection has an earlier batch for the slot of one of these keys. */
export function followsBatch(connection: Connection, keys: readonly Uint8Array[]): boolean {
  const batches = GATHERING.get(connection)?.batches;
  if (batches === undefined) return false;
  const wanted = new Set(keys.map((key) => slotOf(key)));
  return batches.some(({ slots }) => slots.some((slot) => wanted.has(slot)));
}

export async function runBatch(sender: Sender, batch: Batch): Promise<Answer> {
  const { server, connection } = sender;
  server.routing.crossSlot.splitUnits++;
  if (connection.onProposed !== undefined && connection.isDoneHere && !awaitsForwarded(connection))
    return GATHERING.getOrInsertComputed(connection, () => new Gathering(sender)).add(batch);
  await server.routing.runAlone(connection);
  connection.command.setDiverted(true);
  return (await runBatches(sender, dialectOf(sender), [batch]))[0] as Answer;
}

class Gathering {
  readonly #sender: Sender;
  readonly batches: Batch[] = [];
  readonly #load = new Load();
  readonly #answers: Promise<Answer[]>;

  constructor(sender: Sender) {
    const dialect = dialectOf(sender);
    this.#sender = sender;
    // The framer first goes on with what it has read.
    this.#answers = Promise.resolve()
      .then(() => this.#gather())
      .then(() => runBatches(sender, dialect, this.batches));
  }

  /** Lets the connection's next request begin. */
  async add(batch: Batch): Promise<Answer> {
    const { server, connection } = this.#sender;
    const { forwarded } = connection;
    const index = this.batches.push(batch) - 1;
    forwarded.beginPending();
    for (const slot of batch.slots) forwarded.markPending(slot);
    this.#load.add(batch);
    if (this.#load.isFull) waitForReplies(connection);
    else waitAtLimit(connection);
    connection.onProposed?.(true);
    try {
      return (await this.#answers)[index] as Answer;
    } finally {
      forwarded.endPending();
      server.routing.singles.relays.releaseSender(connection);
    }
  }

  /** Resolves when no further batch comes, and the connection's other requests can no longer be overtaken. */
  async #gather(): Promise<void> {
    const { server, connection } = this.#sender;
    const { batches } = this;
    const hasMore = (): boolean => connection.unframed.head !== undefined || connection.command.isRunning;
    for (let count = 0; count !== batches.length && hasMore();) {
      count = batches.length;
      if (!connection.isDoneHere) await settleRequests(server, [connection]);
      await nextTurn();
    }
    GATHERING.delete(connection);
    waitForReplies(connection);
    if (connection.forwarded.count !== batches.length) await connection.forwarded.fallsTo(batches.length);
  }
}
