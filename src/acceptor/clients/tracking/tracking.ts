/**
 * Client-side caching: sends invalidations for keys that clients may have cached. The engine reports reads and changes
 * in execution order per shard (engine/notify.ts).
 *
 * An invalidation must not overtake a reply that may contain the old value. It is therefore queued until all requests
 * that the client had in flight at the time are answered.
 *
 * Nor may it trail the reply to the client's own write, or the client could read the old value from its cache. So a
 * tracking client's output is held, and leaves in one write at the end of the turn. It is not known which reply is that
 * of the client's write. So while such an invalidation is queued behind later requests, each turn's output ends with a
 * copy of it. Output that the client may not get in one read also begins with a copy.
 */

import { bulk } from '../../../base/bulk.js';
import { toLatin1 } from '../../../base/system/bytes.js';
import { CLASS_CHANGES, CLASS_TRACKING, NOTE_ALL_OUTDATED, NOTE_READ } from '../../../engine/layout/note.js';
import type { KeyNote } from '../../../rings/messages/notes.js';
import type { Connection } from '../../connection/connection.js';
import type { BlockAllocator } from '../../connection/long-text.js';
import { wholeOf } from '../../connection/slab.js';
import type { Name } from '../../pubsub/delivery.js';
import type { NoteReader } from '../../pubsub/key-events/key-notes.js';
import type { Posts } from '../../pubsub/posts.js';
import type { Steps } from '../../scheduling/slices.js';
import type { Client } from '../client.js';
import type { TrackingMode, TrackingState } from '../tracking-state.js';
import { Prefixes } from './prefixes.js';
import { InvalidationQueue, OWN_BYTES_MAX } from './queue.js';
import { TrackingTable } from './table.js';

const PUSH_HEAD = `>2\r\n${bulk('invalidate')}`;
const MESSAGE_HEAD = `*3\r\n${bulk('message')}${bulk('__redis__:invalidate')}`;

/** Encodes an invalidation as latin1: a push in RESP3, and in RESP2 a pub/sub message for a redirect target. */
export function invalidationText(keys: Keys, isResp3: boolean): string {
  const head = isResp3 ? PUSH_HEAD : MESSAGE_HEAD;
  const none = isResp3 ? '_\r\n' : '$-1\r\n';
  const list = keys === null ? none : `*${keys.length}\r\n${keys.map(bulk).join('')}`;
  return head + list;
}

/** Invalidations that are too many to repeat become one for all keys. */
function repeated(invalidations: string): string {
  return invalidations.length > OWN_BYTES_MAX ? invalidationText(null, true) : invalidations;
}

function brokenRedirectText(client: number): string {
  return `>2\r\n${bulk('tracking-redir-broken')}:${client}\r\n`;
}

/** Invalidated keys; null means all keys. */
type Keys = readonly Name[] | null;

export interface TrackingOptions {
  readonly posts: Posts;
  readonly allocator: BlockAllocator;
  readonly clientOf: (connection: Connection | undefined) => Client | undefined;
  readonly connection: (id: number) => Connection | undefined;
  readonly clientById: (id: number) => Client | undefined;
  readonly isResp3: (client: Client) => boolean;
  /** Maximum number of tracked keys; 0 means KEYS_MAX. */
  readonly maxKeys: () => number;
  /** Called when `classes` may have changed. */
  readonly onClasses: () => void;
}

/** A client's output of the current turn. */
interface Held {
  /** Where its first whole reply begins, as a value of `output.pieces`. Undefined while there is none. */
  start: number | undefined;
  /** The bytes of its invalidations. */
  pushed: number;
  /** The text of the invalidations that the client's own writes caused. It stops growing above OWN_BYTES_MAX. */
  own: string;
}

/** A client gets this many bytes in one read: they fit into one TLS record, and into TCP's initial window. */
const ONE_READ_BYTES = 8 * 1024;
/** About 1 GB. */
const KEYS_MAX = 16_000_000;
const KEYS_PER_STEP = 64;
const SHORT_KEY = 32;

export class Tracking implements NoteReader {
  readonly #options: TrackingOptions;
  /** Tracking clients by id. */
  readonly #clients = new Map<number, Client>();
  readonly #queues = new Map<Client, InvalidationQueue>();
  readonly #table = new TrackingTable();
  readonly #prefixes = new Prefixes();
  #scheduled = false;
  /** The clients with traffic in this turn. */
  readonly #held = new Map<Client, Held>();
  #isReleaseDue = false;

  constructor(options: TrackingOptions) {
    this.#options = options;
  }

  get classes(): number {
    return this.#clients.size === 0 ? 0 : CLASS_CHANGES | CLASS_TRACKING;
  }

  get clients(): number {
    return this.#clients.size;
  }

  /** Counts of tracked keys, (key, client) pairs and prefixes. */
  get counts(): { readonly keys: number; readonly items: number; readonly prefixes: number } {
    return { keys: this.#table.size, items: this.#table.items, prefixes: this.#prefixes.size };
  }

  /** Turns tracking on or changes its options. In broadcast mode, existing prefixes are kept. */
  enable(client: Client, mode: TrackingMode, prefixes: readonly Name[]): void {
    const own = client.tracking?.prefixes ?? new Set<Name>();
    const queue = this.#queues.getOrInsertComputed(
      client,
      () => new InvalidationQueue(client.connection, this.#options.allocator),
    );
    client.tracking = { ...mode, prefixes: own, caching: false, isBroken: false };
    for (const prefix of mode.broadcast && prefixes.length === 0 ? [''] : prefixes) {
      own.add(prefix);
      this.#prefixes.add(prefix, client);
    }
    this.#clients.set(client.id, client);
    client.connection.onAnswered = () => this.#sendQueued(client, queue);
    client.connection.onTraffic = (isOutput) => this.#hold(client, isOutput);
    this.#options.onClasses();
  }

  disable(client: Client): void {
    if (client.tracking === undefined) return;
    for (const prefix of client.tracking.prefixes) this.#prefixes.remove(prefix, client);
    client.tracking = undefined;
    client.connection.onAnswered = undefined;
    client.connection.onTraffic = undefined;
    this.#clients.delete(client.id);
    this.#queues.get(client)?.drop();
    this.#queues.delete(client);
    this.#options.onClasses();
  }

  #hold(client: Client, isOutput: boolean): void {
    const { connection } = client;
    let held = this.#held.get(client);
    if (held === undefined) {
      if (!this.#isReleaseDue) setImmediate(this.#release);
      this.#isReleaseDue = true;
      held = { start: undefined, pushed: 0, own: '' };
      this.#held.set(client, held);
      connection.output.hold();
    }
    if (isOutput && !connection.isAmidReply) held.start ??= connection.output.pieces;
  }

  /** The posts go first, since some are for the target of a redirect. */
  readonly #release = (): void => {
    this.#isReleaseDue = false;
    this.#options.posts.flush();
    // A release may cause further output, which belongs to the next turn.
    for (const [client, held] of [...this.#held]) {
      this.#copyOwn(client, held);
      this.#held.delete(client);
      client.connection.releaseOutput();
    }
  };

  #copyOwn(client: Client, { start, pushed, own }: Held): void {
    const { connection } = client;
    const queued = this.#queues.get(client)?.own;
    if (start === undefined || queued === undefined || !this.#options.isResp3(client)) return;
    const { isAmidReply, endsAfterReply, output } = connection;
    const isLong = isAmidReply || output.pending - pushed > ONE_READ_BYTES;
    if (isLong && own + queued !== '') connection.insertPush(start, Buffer.from(repeated(own + queued), 'latin1'));
    if (queued !== '' && !isAmidReply && !endsAfterReply) this.#push(client, repeated(queued));
  }

  note({ event, connection, key }: KeyNote): void {
    const by = connection === 0 ? undefined : this.#options.clientOf(this.#options.connection(connection));
    if (key === undefined || event === NOTE_ALL_OUTDATED) {
      if (event !== NOTE_READ) this.invalidateAll();
      return;
    }
    const name = nameOf(key);
    if (event !== NOTE_READ) this.#changed(name, by);
    else if (by?.tracking !== undefined) this.remember(by, name);
  }

  /** Records that a client has read a key or is about to. */
  remember(client: Client, key: Name): void {
    this.#table.add(key, client.id);
    this.#evictOne();
  }

  /** Evicts keys down to a lowered limit. */
  *trim(): Steps<void> {
    for (let keys = 1; this.#evictOne(); keys++) if (keys % KEYS_PER_STEP === 0) yield;
  }

  /** If the table is over its limit, invalidates the oldest key as if it had changed, and returns true. */
  #evictOne(): boolean {
    if (this.#table.size <= Math.min(this.#options.maxKeys() || KEYS_MAX, KEYS_MAX)) return false;
    this.#invalidate(this.#table.oldest() as Name, undefined);
    return true;
  }

  #changed(key: Name, by: Client | undefined): void {
    if (this.#prefixes.size !== 0 && this.#prefixes.note(key, by)) this.#broadcastLater();
    this.#invalidate(key, by);
  }

  #invalidate(key: Name, by: Client | undefined): void {
    for (const id of this.#table.take(key)) {
      const client = this.#clients.get(id);
      if (client?.tracking === undefined || client.tracking.broadcast) continue;
      if (client !== by || !client.tracking.noLoop) this.notify(client, [key], client === by);
    }
  }

  /** Defers broadcast invalidations, so that the changes of one turn share a message. */
  #broadcastLater(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    queueMicrotask(() => {
      this.#scheduled = false;
      this.#prefixes.flush((client, keys, isOwn) => this.notify(client, keys, isOwn));
    });
  }

  /** Invalidates all keys for every client. Any of them may be the cause. */
  invalidateAll(): void {
    this.#table.clear();
    for (const client of this.#clients.values()) this.notify(client, null, true);
  }

  /** Tells a tracking client to drop these keys, or all for null. With `isOwn`, it may have changed them itself. */
  notify(client: Client, keys: Keys, isOwn = false): void {
    const state = client.tracking as TrackingState;
    const behind = client.connection.answering;
    if (state.redirect !== 0) this.#sendToRedirect(client, state, keys);
    else if (behind !== undefined) this.#queues.get(client)?.add(invalidationText(keys, true), behind, isOwn);
    else this.#sendToSelf(client, keys, isOwn);
  }

  #sendQueued(client: Client, queue: InvalidationQueue): void {
    const { connection } = client;
    for (let run = queue.takeDue(); run !== undefined; run = queue.takeDue()) {
      if (!this.#options.isResp3(client) || connection.endsAfterReply) {
        run.chunks?.drop();
        continue;
      }
      if (run.chunks !== undefined) connection.pushPieces(run.chunks.end());
      this.#push(client, run.recent);
      this.#notePushed(client, run.bytes, run.own);
    }
  }

  /** RESP2 has no push messages, so a RESP2 client gets nothing. */
  #sendToSelf(client: Client, keys: Keys, isOwn: boolean): void {
    if (!this.#options.isResp3(client)) return;
    const text = invalidationText(keys, true);
    this.#push(client, text);
    this.#notePushed(client, text.length, isOwn ? text : '');
  }

  #notePushed(client: Client, bytes: number, own: string): void {
    const held = this.#held.get(client);
    if (held === undefined) return;
    held.pushed += bytes;
    if (held.own.length <= OWN_BYTES_MAX) held.own += own;
  }

  #sendToRedirect(client: Client, state: TrackingState, keys: Keys): void {
    const target = this.#options.clientById(state.redirect);
    if (target === undefined || target.connection.endsAfterReply) {
      state.isBroken = true;
      if (this.#options.isResp3(client)) this.#push(client, brokenRedirectText(state.redirect));
      return;
    }
    const isResp3 = this.#options.isResp3(target);
    if (isResp3 || target.isSubscribed) this.#push(target, invalidationText(keys, isResp3));
  }

  #push({ connection }: Client, text: string): void {
    connection.push(wholeOf(Buffer.from(text, 'latin1')), this.#options.posts);
  }
}

export function nameOf(key: Uint8Array): Name {
  // A view and a native call cost more than a short key's characters.
  if (key.length <= SHORT_KEY) return Reflect.apply(String.fromCharCode, undefined, key);
  return toLatin1(key);
}
