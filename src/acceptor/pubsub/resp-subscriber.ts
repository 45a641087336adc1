/**
 * A RESP connection as a subscriber. It queues each message, encoded by delivery.ts, in the connection's outbox.
 *
 * Next: posts.ts, which decides when to flush.
 */
import type { Connection } from '../connection/connection.js';
import { wholeOf } from '../connection/slab.js';
import { WaitingPushes } from '../connection/waiting-pushes.js';
import type { Reference } from '../shards/reference.js';
import { bulkBytes, type Delivery, digitsOf, type Name, writeBulk, writeLength } from './delivery.js';
import type { Posts } from './posts.js';
import { type Subscriber, Subscriptions } from './registry.js';

const [ARRAY, INTEGER, PUSH] = [0x2a, 0x3a, 0x3e];
/** `*3` and a line end. */
const HEAD_BYTES = 4;

/** Output during the client's EXEC. Confirmations belong inside its reply, and messages after it. */
interface Held {
  readonly confirmations: Buffer[];
  readonly messages: WaitingPushes;
}

export class RespSubscriber implements Subscriber {
  readonly subscriptions = new Subscriptions();
  readonly takesSeveral = true;
  readonly #connection: Connection;
  readonly #posts: Posts;
  /** In RESP3, messages are pushes. */
  isResp3 = false;
  isClusterClient = false;
  #held: Held | undefined;

  constructor(connection: Connection, posts: Posts) {
    this.#connection = connection;
    this.#posts = posts;
  }

  take(delivery: Delivery): void {
    const text = delivery.text(this.isResp3);
    if (this.#held === undefined) this.#connection.push(text, this.#posts);
    else {
      this.#held.messages.add(text);
      // The flush checks the output limit.
      this.#posts.note(this.#connection);
    }
  }

  disconnect(): void {
    this.#connection.socket.destroy();
  }

  /** Whether a push would have to wait for the end of a reply. */
  get isAmidReply(): boolean {
    return this.#held !== undefined || this.#connection.isAmidReply;
  }

  /** Keeps all output back until `resume`. */
  hold(): Held {
    this.#held ??= { confirmations: [], messages: new WaitingPushes(this.#connection.output) };
    return this.#held;
  }

  /** Returns the messages that were kept back. */
  resume(): (Buffer | Reference)[] {
    const messages = this.#held?.messages.take() ?? [];
    this.#held = undefined;
    return messages;
  }

  /** Confirms a subscribe or unsubscribe. `name` is null if there was no subscription to end. */
  confirm(event: string, name: Name | null, count: number): void {
    const none = this.isResp3 ? '_\r\n' : '$-1\r\n';
    const size =
      HEAD_BYTES +
      bulkBytes(event.length) +
      (name === null ? none.length : bulkBytes(name.length)) +
      digitsOf(count) +
      3;
    const slab =
      this.#held === undefined
        ? (this.isResp3 ? this.#posts.resp3 : this.#posts.resp2).begin(size)
        : wholeOf(Buffer.allocUnsafe(size));
    const { bytes } = slab;
    let at = writeBulk(event, bytes, writeLength(3, bytes, slab.start, this.isResp3 ? PUSH : ARRAY));
    at = name === null ? at + bytes.write(none, at, 'latin1') : writeBulk(name, bytes, at);
    writeLength(count, bytes, at, INTEGER);
    if (this.#held !== undefined) {
      this.#held.confirmations.push(bytes);
      return;
    }
    this.#connection.push(slab, this.#posts);
    this.#posts.hurry();
  }
}
