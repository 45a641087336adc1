/**
 * The connections on which a split transaction or script holds its locks, and sends its steps: an in-process one if this
 * node leads the group, and else a relay. Neither is ever replaced, because the next one would not have the locks.
 */
import type { Client } from '../../../acceptor/clients/client.js';
import { Failure } from '../../../rings/messages/value.js';
import type { IncomingLinks } from '../links/incoming.js';
import { Call, encodeRequests, errorOf, groupRequest, Pipeline, type Received, type Words } from '../routing/call.js';
import { GROUP_DOWN } from '../routing/forwarded.js';
import type { OwnConnection } from '../routing/own-connection.js';
import type { BorrowedRelay } from '../routing/relays.js';
import type { ForwardingParts } from '../routing/single-forwarder.js';
import type { LockChannel, LockOutcome } from './lock-client.js';
import { encodeCall, LOCK_REPLIES, type LockCall, type LockReply } from './lock-protocol.js';

/** It has no reply. */
const UNLOCK = groupRequest('', [['group|unlock', []]], false).chunks;

/** The database and the RESP version of some requests. */
export interface Dialect {
  readonly database: number;
  readonly protocol: number;
}

/** Requests of which only the last reply matters, such as a transaction. */
export interface Placed {
  readonly channel: Channel;
  readonly requests: readonly Words[];
}

export interface Sending {
  readonly dialect: Dialect;
  readonly writes: boolean;
  /** The unit has all its locks and no further step, so each group may release its own as soon as it has answered. */
  readonly isLast?: boolean;
}

export interface Channel extends LockChannel {
  /** Sends the lists of requests in one pipeline, and resolves to the last reply of each. */
  ask(lists: readonly (readonly Words[])[], how: Sending): Promise<Received[]>;
}

/** Sends on all channels at once, and on each in this order. */
export async function askAll(all: readonly Placed[], how: Sending): Promise<Received[]> {
  const byChannel = new Map<Channel, (readonly Words[])[]>();
  for (const { channel, requests } of all) byChannel.getOrInsertComputed(channel, () => []).push(requests);
  const received = await Promise.all(byChannel.entries().map(([channel, lists]) => channel.ask(lists, how)));
  const replies = new Map(byChannel.keys().map((channel, i) => [channel, (received[i] as Received[]).reverse()]));
  return all.map(({ channel }) => replies.get(channel)?.pop() as Received);
}

export interface LocalLocks {
  lock(client: Client, call: LockCall): LockReply | Promise<LockReply>;
  unlock(client: Client): void;
}

export class LocalChannel implements Channel {
  readonly #own: OwnConnection;
  readonly #locks: LocalLocks;
  readonly #node: string;
  /** Resolves when its requests can no longer take effect. */
  readonly #ended: () => Promise<void>;

  constructor(own: OwnConnection, locks: LocalLocks, incoming: IncomingLinks, node: string) {
    this.#own = own;
    this.#locks = locks;
    this.#node = node;
    // As on a link, no script is split again, and no write follows this node into a later term.
    this.#own.client.isLink = true;
    const ticket = incoming.add(this.#own.client);
    this.#ended = () => incoming.end(ticket);
  }

  get isClosed(): boolean {
    return this.#own.client.isGone;
  }

  async lock(call: Omit<LockCall, 'node'>): Promise<LockOutcome> {
    return this.isClosed ? new Failure(GROUP_DOWN) : this.#locks.lock(this.#own.client, { ...call, node: this.#node });
  }

  async ask(lists: readonly (readonly Words[])[], { dialect }: Sending): Promise<Received[]> {
    const replies = await this.#own.ask(lists, dialect.database, dialect.protocol);
    if (this.isClosed) await this.#ended();
    return replies;
  }

  end(): void {
    this.#locks.unlock(this.#own.client);
    this.#own.close();
  }
}

export class RemoteChannel implements Channel {
  readonly #server: ForwardingParts;
  readonly #client: Client;
  readonly #borrowed: BorrowedRelay;
  readonly #node: string;
  #dialect: Dialect;
  /** The relay goes to the leader, and has the dialect that it was opened with. */
  #isReusable = true;
  #hasUnlocked = false;

  constructor(server: ForwardingParts, client: Client, borrowed: BorrowedRelay, dialect: Dialect, node: string) {
    this.#server = server;
    this.#client = client;
    this.#borrowed = borrowed;
    this.#dialect = dialect;
    this.#node = node;
    borrowed.relay.isPinned = true;
  }

  get isClosed(): boolean {
    return this.#borrowed.relay.isClosed;
  }

  async lock(call: Omit<LockCall, 'node'>): Promise<LockOutcome> {
    const { chunks } = groupRequest('', [['group|lock', encodeCall({ ...call, node: this.#node })]], false);
    const sent = new Call(this.#client.connection, chunks, { writes: false });
    this.#borrowed.relay.send(sent);
    const reply = await sent.reply;
    const error = errorOf(reply);
    const outcome = error === undefined ? lockReplyIn(reply as Buffer[]) : new Failure(error);
    this.#isReusable &&= outcome === 'granted' || outcome === 'busy';
    return outcome;
  }

  async ask(lists: readonly (readonly Words[])[], { dialect, writes, isLast }: Sending): Promise<Received[]> {
    const changes: Words[][] = [];
    if (dialect.database !== this.#dialect.database) changes.push([['select', [dialect.database]]]);
    if (dialect.protocol !== this.#dialect.protocol) changes.push([['hello', [dialect.protocol]]]);
    this.#isReusable &&= changes.length === 0;
    this.#dialect = dialect;
    const all = [...changes, ...lists];
    const chunks = await this.#server.slices.run(encodeRequests(all.flat()));
    const pipeline = new Pipeline(this.#client.connection, chunks, all, writes);
    this.#borrowed.relay.send(pipeline);
    if (isLast) this.#unlock();
    return (await pipeline.replies).slice(changes.length);
  }

  #unlock(): void {
    if (this.#hasUnlocked) return;
    this.#hasUnlocked = true;
    this.#borrowed.relay.send(new Call(this.#client.connection, UNLOCK, { writes: false, count: 0 }));
  }

  end(): void {
    const { relay, end } = this.#borrowed;
    if (!this.#isReusable || !relay.isIdle) {
      relay.close();
      return;
    }
    this.#unlock();
    relay.isPinned = false;
    end();
  }
}

function lockReplyIn(reply: readonly Buffer[]): LockReply {
  return LOCK_REPLIES[Number(Buffer.concat(reply).toString('latin1', 1))] ?? 'elsewhere';
}
