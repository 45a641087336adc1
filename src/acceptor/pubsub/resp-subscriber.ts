/**
 * A RESP connection as a subscriber. It queues each message, encoded by delivery.ts, in the connection's outbox.
 *
 * Next: posts.ts, which decides when to flush.
 */
import type { Connection } from '../connection/connection.js';
import type { Delivery, Name } from './delivery.js';
import type { Posts } from './posts.js';
import { type Subscriber, Subscriptions } from './registry.js';

/** Output during the client's EXEC. Confirmations belong inside its reply, and messages after it. */
interface Held {
  readonly confirmations: Buffer[];
  readonly messages: Buffer[];
}

export class RespSubscriber implements Subscriber {
  readonly subscriptions = new Subscriptions();
  readonly takesSeveral = true;
  readonly #connection: Connection;
  readonly #posts: Posts;
  /** In RESP3, messages are pushes. */
  isResp3 = false;
  #held: Held | undefined;

  constructor(connection: Connection, posts: Posts) {
    this.#connection = connection;
    this.#posts = posts;
  }

  take(delivery: Delivery): void {
    const text = delivery.text(this.isResp3);
    if (this.#held === undefined) this.#connection.post(text, this.#posts);
    else this.#held.messages.push(Buffer.from(text.bytes.subarray(text.start, text.end)));
  }

  /** Keeps all output back until `resume`. */
  hold(): Held {
    this.#held ??= { confirmations: [], messages: [] };
    return this.#held;
  }

  /** Returns the messages that were kept back. */
  resume(): Buffer[] {
    const messages = this.#held?.messages ?? [];
    this.#held = undefined;
    return messages;
  }

  /** Confirms a subscribe or unsubscribe. `name` is null if there was no subscription to end. */
  confirm(event: string, name: Name | null, count: number): void {
    const mark = this.isResp3 ? '>' : '*';
    const none = this.isResp3 ? '_' : '$-1';
    const encodedName = name === null ? none : `$${name.length}\r\n${name}`;
    // V8 caches the strings of plain number conversions, and so they would pile up in its old generation.
    const text = `${mark}3\r\n$${event.length}\r\n${event}\r\n${encodedName}\r\n:${count.toFixed()}\r\n`;
    if (this.#held !== undefined) {
      this.#held.confirmations.push(Buffer.from(text, 'latin1'));
      return;
    }
    const slab = (this.isResp3 ? this.#posts.resp3 : this.#posts.resp2).begin(text.length);
    slab.bytes.write(text, slab.start, 'latin1');
    this.#connection.post(slab, this.#posts);
    this.#posts.hurry();
  }
}
