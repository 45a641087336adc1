/**
 * Keeps this group's key events for the nodes that fetch them with GROUP EVENTS (event-feeds.ts). A link's queue begins with
 * its first request, and ends when it closes.
 */
import type { Client } from '../../../acceptor/clients/client.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { KeyNotes, NoteReader } from '../../../acceptor/pubsub/key-events/key-notes.js';
import type { KeyNote } from '../../../rings/messages/notes.js';

/** A request waits this long for an event. */
export const POLL_MS = 500;
/** An event is its number, its database and the length of its key as u32, and the key. */
const HEAD_BYTES = 12;
/** A reply ends with the event that reaches this size. */
const REPLY_BYTES = 64 * 1024;
/** With more than this waiting for a node, its link is closed, and so are its subscribers. */
const BACKLOG_BYTES = 32 * 1024 ** 2;

class Queue implements NoteReader {
  classes = 0;
  readonly #onOverflow: () => void;
  /** The batches that are complete, and the one that grows. One byte per character. */
  readonly #batches: string[] = [];
  #last = '';
  #wake: (() => void) | undefined;

  constructor(onOverflow: () => void) {
    this.#onOverflow = onOverflow;
  }

  note({ event, database, key }: KeyNote): void {
    if (key === undefined) return;
    if (this.#batches.length * REPLY_BYTES >= BACKLOG_BYTES) {
      this.#onOverflow();
      return;
    }
    const bytes = Buffer.allocUnsafe(HEAD_BYTES + key.length);
    bytes.writeUInt32LE(key.length, bytes.writeUInt32LE(database, bytes.writeUInt32LE(event)));
    bytes.set(key, HEAD_BYTES);
    this.#last += bytes.toString('latin1');
    if (this.#last.length >= REPLY_BYTES) this.#batches.push(this.#takeLast());
    this.#wake?.();
  }

  #takeLast(): string {
    const last = this.#last;
    this.#last = '';
    return last;
  }

  async take(): Promise<Buffer> {
    if (this.#batches.length === 0 && this.#last === '') {
      let timer: NodeJS.Timeout | undefined;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
        timer = setTimeout(resolve, POLL_MS).unref();
      });
      clearTimeout(timer);
      this.#wake = undefined;
    }
    return Buffer.from(this.#batches.shift() ?? this.#takeLast(), 'latin1');
  }
}

export class EventQueues {
  readonly #log: Environment['log'];
  readonly #notes: KeyNotes;
  readonly #queues = new Map<Client, Queue>();

  constructor(log: Environment['log'], notes: KeyNotes) {
    this.#log = log;
    this.#notes = notes;
  }

  /** Resolves to the link's next events. From now on it gets those of `classes`. */
  take(link: Client, classes: number): Promise<Buffer> {
    const queue = this.#queues.get(link) ?? this.#begin(link);
    queue.classes = classes;
    this.#notes.update();
    return queue.take();
  }

  #begin(link: Client): Queue {
    let hasWarned = false;
    const queue = new Queue(() => {
      if (hasWarned) return;
      hasWarned = true;
      link.connection.socket.destroy();
      this.#log.warning("a node is too slow for this group's key events, so its subscribers are closed", {
        address: link.address,
        action: "choose fewer events in 'notify-keyspace-events', or check that node's load and network",
      });
    });
    this.#queues.set(link, queue);
    this.#notes.add(queue);
    return queue;
  }

  /** Call for each client that closes. */
  end(client: Client): void {
    const queue = this.#queues.get(client);
    if (queue === undefined) return;
    this.#queues.delete(client);
    this.#notes.remove(queue);
  }
}

export function* unpackEvents(batch: Buffer): Generator<KeyNote, void> {
  for (let at = 0; at < batch.length;) {
    const end = at + HEAD_BYTES + batch.readUInt32LE(at + 8);
    const key = batch.subarray(at + HEAD_BYTES, end);
    yield { event: batch.readUInt32LE(at), database: batch.readUInt32LE(at + 4), connection: 0, key };
    at = end;
  }
}
