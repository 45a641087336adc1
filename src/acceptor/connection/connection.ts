/**
 * One client connection: its socket, open exchanges and pending input. Replies arrive from turn/reply-delivery.ts, or
 * from other groups through `deliverRemote` in turn/dispatcher.ts. They leave in request order, whichever lane each
 * request took. gather.ts merges the replies of several shards or groups.
 *
 * Only this class writes to the output, so it knows when a reply is partly sent. Pushes then wait for the rest.
 *
 * Next: output.ts.
 */

import { debugAssert } from '../../base/assert.js';
import { isAfter } from '../../base/serial-number.js';
import type { ClientSocket } from '../../base/socket/client-socket.js';
import type { Command } from '../../config/commands/table.js';
import { CONN_LEADERLESS } from '../../engine/layout/connection.js';
import type { Failure } from '../../rings/messages/value.js';
import type { User } from '../acl/user.js';
import { type Reference, releaseReferences } from '../shards/reference.js';
import type { CommandQueue } from './command-queue.js';
import { chunksOf, type Exchange, endsAmidReply, type Part } from './exchange.js';
import type { Gatherer } from './gather.js';
import { UnframedInput } from './input-queue.js';
import { Output, type OutputState } from './output.js';
import { CommandState, Forwarded, InFlight, LogState, ReplyMode } from './request-state.js';
import type { Text } from './slab.js';
import { WaitingPushes } from './waiting-pushes.js';
import type { WritePool } from './write-pool.js';

/** Stands in for an exchange id while the acceptor answers a command itself. */
const COMMAND = 'command';
export type Answering = number | typeof COMMAND;

/** The average size of a client's replies covers about this many, and never exceeds REPLY_BYTES_MAX. */
const AVERAGED = 16;
const REPLY_BYTES_MAX = 2 * 1024 ** 2;
/** After this many replies the average can be trusted (turn/reply-budget.ts). */
export const SAMPLE: number = 2 * AVERAGED;

/** Sees each request of a connection before it runs or is queued (lifecycle/faults/refusals.ts). */
export interface Screen {
  /** Whether the calls of scripts must keep to slots, as in Redis Cluster. */
  readonly hasSlotRules: boolean;
  refusal(connection: Connection, command: Command, args: readonly Uint8Array[]): Failure | undefined;
}

/** Why none of a client's further requests begins. The code that ends a wait defines its reason. */
export interface WaitReason {
  /** CLIENT LIST shows it. docs/reference/server.md explains each. */
  readonly name: string;
  /** Whether that code still has cause to end this connection's wait. It is asserted between turns. */
  readonly willEnd: (connection: Connection) => boolean;
}

const hasExchanges = ({ exchanges }: Connection): boolean => exchanges.length !== 0;

export const RUNNING_COMMAND: WaitReason = { name: 'command', willEnd: ({ command }) => command.isRunning };
/** Backpressure, until all requests in flight are answered. */
const ALL_REPLIES: WaitReason = {
  name: 'replies',
  willEnd: (one) => hasExchanges(one) || one.staged !== 0 || one.isInLog,
};
const EARLIER_REQUESTS: WaitReason = { name: 'earlier-requests', willEnd: hasExchanges };
const NEXT_TURN: WaitReason = { name: 'next-turn', willEnd: () => true };
/** It lasts until the socket has closed. */
export const CLOSING: WaitReason = { name: 'closing', willEnd: () => true };

/** What a connection needs of the acceptor (turn/acceptor.ts). */
export interface ConnectionHost {
  /** Monotonic milliseconds, as of the last periodic check. */
  readonly time: number;
  exchangeEnded(connection: Connection, exchange: Exchange): void;
  /** A shard has answered an exchange that cannot end yet, while batches are `deferred`. */
  readAnswered(connection: Connection): void;
  /** The connection's last wait has ended. */
  resume(connection: Connection): void;
  /** Its command has begun to wait for a key, with input behind it. */
  fellAsleep(connection: Connection): void;
  /** Whether it speaks memcached's binary protocol, which the framer finds out. */
  isBinary(connection: Connection): boolean;
}

/** pubsub/posts.ts */
interface Flusher {
  note(connection: Connection): void;
}

/** The hints and listeners, which any code may set. A hint costs time if it is wrong, and changes no result. */
type Settable =
  | 'publishes'
  | 'transacts'
  | 'runsScripts'
  | 'onProposed'
  | 'beforeSend'
  | 'onActive'
  | 'onTraffic'
  | 'onAnswered'
  | 'afterRequest';

/** A connection as other files see it. They change it through its methods, and those of its parts. */
export type Connection = Readonly<Omit<ClientConnection, Settable>> & Pick<ClientConnection, Settable>;

/** What an ordinary request uses is on this object, because each further one would cost it a cache miss. */
class ClientConnection {
  readonly id: number;
  readonly socket: ClientSocket;
  readonly output: OutputState;
  readonly #output: Output;
  readonly #host: ConnectionHost | undefined;

  /** Bytes that have been received and not framed. Later bytes must queue behind them. */
  readonly unframed: Readonly<UnframedInput> = new UnframedInput();
  readonly command: Readonly<CommandState> = new CommandState();
  readonly log: Readonly<LogState> = new LogState();
  readonly replyMode: Readonly<ReplyMode> = new ReplyMode();
  /** The slots among `exchanges`. Each is the place of the reply to a transaction, a script or a passed command. */
  readonly units: Readonly<InFlight> = new InFlight();
  /** The requests that have been forwarded to other groups. */
  readonly forwarded: Readonly<Forwarded> = new Forwarded();

  // Requests on their way in.

  closed = false;
  /** The client has closed its sending side. Its requests are still answered. */
  ended = false;
  /** When the client last sent data, in monotonic milliseconds. */
  lastActive: number;
  /** The same moment, as the acceptor's count of reads. */
  lastRead = 0;
  /** Request bytes framed since the connection last had no open exchange. */
  unanswered = 0;
  /** Exchanges that are staged and not yet dispatched, and whether any of them changes data. */
  staged = 0;
  hasStagedWrites = false;
  /** Whether the requests that were staged last, in any turn, change data. Undefined before the first. */
  hasWritten: boolean | undefined;
  /** The commands since MULTI. Undefined outside a transaction. */
  queue: CommandQueue | undefined;

  // Replies on their way out.

  /** Exchanges that have not ended, oldest first. */
  readonly exchanges: Exchange[] = [];
  /** How many of `exchanges` go through the log. */
  logged = 0;
  /** The replies that `exchanges` expect from shards and other groups, and the average size of recent ones. */
  dueReplies = 0;
  replyBytes = 0;
  /** How many replies that average has seen since it was last in doubt (turn/reply-budget.ts). */
  sampled = 0;
  /** Id of the last exchange that has ended. All earlier ones have ended too. */
  delivered = -1;
  /** Replies that have been sent for the exchange after `delivered`, if it is partly answered. */
  deliveredPart = 0;
  /** The connection closes once its pending output is sent. */
  endsAfterReply = false;
  /** Oldest first. A reason may occur more than once. */
  readonly #waits: WaitReason[] = [];
  /** Whether there is any wait. The socket is then paused, unless it is watched for a disconnect. */
  isWaiting = false;
  /** When that began, on the host's clock. */
  waitingSince = 0;
  #watches = 0;
  #ending = false;
  /** All further output is discarded. */
  #isSilent = false;
  /** The output so far ends inside a reply. Only `send` and `sendPieces` may continue it. */
  isAmidReply = false;
  /** Set only while pushes wait for the rest of a reply. */
  #pushes: WaitingPushes | undefined;
  #onDoneHere: (() => void) | undefined;
  #onIdle: (() => void) | undefined;
  #onSlot: ((connection: Connection) => void) | undefined;

  // Hints, each set by its fast path.

  /** The client has sent PUBLISH, so the framer looks for consecutive messages to one channel. */
  publishes = false;
  /** The client has sent MULTI, so the framer looks for whole transactions. */
  transacts = false;
  /** The client's last request was a script, so its input is tried as a burst of scripts. */
  runsScripts = false;

  // Settings.

  /** The mask of special-states.ts. */
  states = 0;
  /** The ACL user. A connection without one is unrestricted. */
  user: User | undefined;
  screen: Screen | undefined;
  isMemcached: boolean;
  /** For a link from another node: how many nodes have forwarded its requests. */
  hops = 0;
  /** The client accepts stale reads. */
  readsStale = false;

  // Callbacks. Each has room for one listener, which the comment names.

  /**
   * turn/acceptor-requests.ts, or whoever has stopped the input: all requests so far have been proposed. With
   * `isForwarded`, the last waits only for other groups, which a command may also say in a second call.
   */
  onProposed: ((isForwarded?: boolean) => void) | undefined;
  /** turn/unit-replies.ts: output is about to be sent, which the collected replies of units must precede. */
  beforeSend: (() => void) | undefined;
  /** clients/clients.ts: there is input or output. Called once. */
  onActive: ((connection: Connection) => void) | undefined;
  /** Client tracking: there is input, or output is about to be sent. */
  onTraffic: ((isOutput: boolean) => void) | undefined;
  /** Client tracking: an acceptor command or an exchange has been answered. */
  onAnswered: (() => void) | undefined;
  /** CLIENT CACHING: a request has been framed, or an acceptor command has ended. Requires CONN_SINGLE. */
  afterRequest: (() => void) | undefined;

  constructor(id: number, socket: ClientSocket, pool: WritePool, isMemcached = false, host?: ConnectionHost) {
    this.#host = host;
    this.isMemcached = isMemcached;
    this.id = id;
    this.socket = socket;
    this.#output = new Output(socket, pool);
    this.output = this.#output;
    this.lastActive = host?.time ?? 0;
  }

  /** For `ConnectionRecords.setFlag`, which also tells the framer. */
  setState(state: number, on: boolean): void {
    this.states = on ? this.states | state : this.states & ~state;
  }

  /** Whether the selected database is the leaderless one. */
  get isLeaderless(): boolean {
    return (this.states & CONN_LEADERLESS) !== 0;
  }

  setUser(user: User | undefined): void {
    this.user = user;
  }

  setReadsStale(readsStale: boolean): void {
    this.readsStale = readsStale;
  }

  setScreen(screen: Screen | undefined): void {
    this.screen = screen;
  }

  setQueue(queue: CommandQueue | undefined): void {
    this.queue = queue;
  }

  /** GROUP LINK: the connection carries requests that another node forwards. */
  becomeLink(hops: number, isMemcached: boolean): void {
    this.hops = hops;
    this.isMemcached = isMemcached;
  }

  /** Call for each read. `number` is the acceptor's count of reads, and `time` its clock. */
  noteRead(time: number, number: number): void {
    this.lastActive = time;
    this.lastRead = number;
    this.noteActivity();
  }

  /** Gives its pending input a later place in the order of arrival. */
  renumberRead(number: number): void {
    this.lastRead = number;
  }

  noteActivity(isOutput = false): void {
    this.onTraffic?.(isOutput);
    const { onActive } = this;
    if (onActive === undefined) return;
    this.onActive = undefined;
    onActive(this);
  }

  /** Counts request bytes that have been framed. */
  noteFramed(bytes: number): void {
    this.unanswered += bytes;
  }

  noteStaged(changes: boolean): void {
    this.staged++;
    this.hasWritten = changes;
    this.hasStagedWrites ||= changes;
  }

  noteDispatched(): void {
    this.staged = 0;
    this.hasStagedWrites = false;
  }

  /** Forgets whether the client writes. With `isReader`, it is taken to read until it has staged a write. */
  resetWritten(isReader: boolean): void {
    this.hasWritten = isReader ? false : undefined;
  }

  /** Call for each reply record, with the replies that it completes and the bytes of its payload. */
  noteReplies(count: number, payload: number, references: readonly Reference[]): void {
    let bytes = payload;
    for (let i = 0; i < references.length; i++) bytes += (references[i] as Reference).length;
    if (this.sampled < SAMPLE) this.sampled += count;
    const mean = this.replyBytes;
    this.replyBytes = Math.min(mean + (bytes - mean * count) / Math.max(count, AVERAGED), REPLY_BYTES_MAX);
  }

  /** Resets the average size of replies to `bytes`, and restarts sampling. */
  doubtReplyBytes(bytes = this.replyBytes): void {
    this.sampled = 0;
    this.replyBytes = bytes;
  }

  /** Records the progress of an exchange that was never opened. */
  noteDelivered(exchange: number, count: number, last: boolean): void {
    if (last) this.delivered = exchange;
    this.deliveredPart = last ? 0 : this.deliveredPart + count;
  }

  /** Lets an exchange that is opened late take over that progress. */
  passProgress(exchange: Exchange): void {
    exchange.answered = this.deliveredPart;
    exchange.isAmidReply = this.isAmidReply && this.exchanges[0] === exchange;
    this.deliveredPart = 0;
  }

  /** Begins none of the client's further requests until `endWait` has been called as often, with the same reason. */
  wait(reason: WaitReason): void {
    this.#waits.push(reason);
    if (this.isWaiting) return;
    this.isWaiting = true;
    this.waitingSince = this.#host?.time ?? 0;
    if (!this.closed && this.#watches === 0) this.socket.pause();
  }

  endWait(reason: WaitReason): void {
    const waits = this.#waits;
    const at = waits.lastIndexOf(reason);
    debugAssert(at >= 0, 'a wait ends once');
    if (at < 0) return;
    if (at !== waits.length - 1) waits.copyWithin(at, at + 1);
    waits.pop();
    if (waits.length !== 0) return;
    this.isWaiting = false;
    const mayBePaused = this.#watches === 0 || this.unframed.head !== undefined;
    if (mayBePaused && this.unframed.queue === undefined) this.readOn();
    this.#host?.resume(this);
  }

  /** Waits for a promise, which must not reject. `name` is that of the reason. */
  waitUntil(name: string, promise: Promise<unknown>): void {
    const reason = { name, willEnd: () => true };
    this.wait(reason);
    void promise.finally(() => this.endWait(reason));
  }

  waitsFor(reason: WaitReason): boolean {
    return this.isWaiting && this.#waits.includes(reason);
  }

  get waitReasons(): readonly WaitReason[] {
    return this.#waits;
  }

  /** Waits for the next iteration of the event loop, so that a long pipeline or request cannot starve others. */
  yieldToOthers(): void {
    this.wait(NEXT_TURN);
    setImmediate(() => this.endWait(NEXT_TURN));
  }

  get isWatched(): boolean {
    return this.#watches !== 0;
  }

  /**
   * Keeps reading while the connection waits, to detect a disconnect. The input is buffered. Calls nest: each `true`
   * needs a `false`. A connection with queued input is not resumed, or each watch would add a read to it without bound.
   */
  watch(on: boolean): void {
    this.#watches += on ? 1 : -1;
    debugAssert(this.#watches >= 0, 'each end of a watch follows its start');
    if (!this.isWaiting || this.closed || this.#ending) return;
    if (this.#watches === 0) this.socket.pause();
    else if (this.unframed.queue === undefined) this.socket.resume();
  }

  /** Whether its command waits for a key. */
  setAsleep(isAsleep: boolean): void {
    this.command.setAsleep(isAsleep);
    // While its head is being framed, only the queue shows that there is more input.
    if (isAsleep && this.unframed.bytes !== 0) this.#host?.fellAsleep(this);
  }

  /** Resumes a watched connection that was paused because of its pending input. */
  readOn(): void {
    if (!this.closed && !this.#ending) this.socket.resume();
  }

  /** Calls `run` once all open exchanges have ended. The connection waits until then. */
  whenIdle(run: () => void): void {
    if (this.exchanges.length === 0) {
      run();
      return;
    }
    this.wait(EARLIER_REQUESTS);
    this.onceIdle(() => {
      run();
      this.endWait(EARLIER_REQUESTS);
    });
  }

  /** Calls `run` when the requests in flight have ended. Only closing the connection may replace an earlier listener. */
  onceIdle(run: () => void): void {
    debugAssert(this.#onIdle === undefined || this.closed, 'one listener waits for an idle connection');
    this.#onIdle = run;
  }

  /** Whether its open exchanges wait only for other groups. */
  get isDoneHere(): boolean {
    return this.exchanges.every((exchange) => exchange.isDoneHere);
  }

  /** Waits until `isDoneHere`, which must be false now. Then calls `run`, unless it has closed. */
  whenDoneHere(run: () => void): void {
    debugAssert(this.#onDoneHere === undefined, 'one request waits at a time');
    this.wait(EARLIER_REQUESTS);
    this.#onDoneHere = run;
  }

  /** Call when this node has done its part of an exchange. */
  checkDoneHere(): void {
    const run = this.#onDoneHere;
    if (run === undefined || !this.isDoneHere) return;
    this.#onDoneHere = undefined;
    if (!this.closed) run();
    this.endWait(EARLIER_REQUESTS);
  }

  /** Waits until all requests in flight are answered. There must be one. */
  awaitAnswers(): void {
    if (!this.waitsFor(ALL_REPLIES)) this.wait(ALL_REPLIES);
  }

  /** Call when the last exchange has ended. */
  noteAllAnswered(): void {
    this.unanswered = 0;
    if (this.waitsFor(ALL_REPLIES)) this.endWait(ALL_REPLIES);
  }

  /** Whether the shards still have reads of it outside the log. Other groups' keys need no order with these. */
  get isReading(): boolean {
    const { exchanges } = this;
    return (
      exchanges.length > this.logged + this.units.count &&
      exchanges.some((one) => !one.isLogged && !one.isSlot && !one.isDoneHere)
    );
  }

  /** Whether a new unit or proposal is sure to run after the connection's earlier batches. */
  get isInOrder(): boolean {
    return this.staged === 0 && this.log.deferred.length === 0 && !this.isReading;
  }

  /** Whether its next request must go through the log to follow the earlier ones. */
  get isInLog(): boolean {
    return this.logged !== 0 || this.log.passed !== 0;
  }

  /** Waits until its units have been proposed, or all its exchanges have ended. */
  awaitProposals(): void {
    this.wait(EARLIER_REQUESTS);
    this.onProposed = () => {
      this.onProposed = undefined;
      // Closing has replaced the listener.
      if (!this.closed) this.#onIdle = undefined;
      this.endWait(EARLIER_REQUESTS);
    };
    this.onceIdle(this.onProposed);
  }

  /** Stops reading. Requests already read are still answered. */
  stopReading(): void {
    this.#ending = true;
    this.socket.pause();
  }

  /** Undoes `stopReading`. */
  startReading(): void {
    this.#ending = false;
    if (!this.closed && (!this.isWaiting || this.#watches !== 0)) this.socket.resume();
  }

  /** Whether a remote client has closed its sending side. It may be gone, so no blocking pop may take an element for it. */
  get hasHungUp(): boolean {
    return this.ended && this.socket.inProcess !== true;
  }

  /** Whether there are unanswered requests or unsent replies. */
  get isBusy(): boolean {
    return this.exchanges.length !== 0 || this.unframed.head !== undefined || this.#output.pending !== 0;
  }

  /** Whether all its requests have been answered, and the socket has passed on all output. */
  get isSettled(): boolean {
    const isWorking = this.isBusy || this.isWaiting || this.command.isRunning || this.staged !== 0;
    return !isWorking && this.beforeSend === undefined && !this.#output.isLate;
  }

  /** Bytes of replies that wait for earlier ones, or for those of other shards. */
  get heldBytes(): number {
    let bytes = 0;
    for (const exchange of this.exchanges) bytes += exchange.heldBytes;
    return bytes;
  }

  /** The newest work in flight: an exchange id, `COMMAND`, or undefined when idle. */
  get answering(): Answering | undefined {
    return this.command.isRunning && !this.command.isAsleep ? COMMAND : this.exchanges.at(-1)?.id;
  }

  /** Whether an earlier value of `answering` has been fully answered. */
  hasAnswered(what: Answering): boolean {
    return what === COMMAND ? !this.command.isRunning || this.command.isAsleep : this.hasDelivered(what);
  }

  find(id: number): Exchange | undefined {
    const first = this.exchanges[0];
    return first?.id === id ? first : this.exchanges.find((exchange) => exchange.id === id);
  }

  /** Accepts a record with `count` replies. `last` marks the shard's final record for this exchange. */
  deliver(exchange: Exchange, part: Part, count: number, last: boolean, gatherer: Gatherer): void {
    exchange.answered += count;
    exchange.isAmidReply = endsAmidReply(count, last);
    if (exchange.parts !== undefined || this.exchanges[0] !== exchange) exchange.heldBytes += part.end - part.start;
    if (exchange.parts !== undefined) gatherer.add(exchange, part);
    else if (this.exchanges[0] === exchange) this.send(part, exchange.isAmidReply, exchange.muted);
    else exchange.ready.push(...chunksOf(part));
    if (!last) return;
    exchange.finishShard(part.shard);
    if (exchange.isComplete && this.exchanges[0] === exchange) this.endExchanges(gatherer);
    else if (this.log.deferred.length !== 0) this.#host?.readAnswered(this);
    this.checkDoneHere();
  }

  /** Inserts an exchange in id order. */
  open(exchange: Exchange): void {
    this.dueReplies += exchange.count;
    if (exchange.isLogged) {
      this.logged++;
      exchange.startTimer();
    }
    let at = this.exchanges.length;
    while (at > 0 && isAfter((this.exchanges[at - 1] as Exchange).id, exchange.id)) at--;
    if (at === this.exchanges.length) this.exchanges.push(exchange);
    else this.exchanges.splice(at, 0, exchange);
  }

  /** Whether an exchange has been answered. Also works for one that was never opened. */
  hasDelivered(id: number): boolean {
    return !isAfter(id, this.delivered);
  }

  /** Replaces a shard's outstanding replies with an error, in all exchanges or in exchange `only`. */
  failShard(shard: number, error: Buffer, gatherer: Gatherer, only?: number): void {
    for (const exchange of this.exchanges) {
      if (!exchange.isWaitingFor(shard) || (only !== undefined && exchange.id !== only)) continue;
      exchange.failure = this.isMemcached ? memcachedError(error) : error;
      exchange.finishShard(shard);
      if (exchange.parts === undefined && !exchange.hasArrays && !exchange.isAmidReply) {
        for (let i = exchange.answered; i < exchange.count; i++) exchange.ready.push(error);
      }
    }
    this.endExchanges(gatherer);
    if (this.log.deferred.length !== 0) this.#host?.readAnswered(this);
    this.checkDoneHere();
  }

  /** Ends the exchanges at the head of the queue that are complete, and sends what the next one has ready. */
  endExchanges(gatherer: Gatherer): void {
    while (this.exchanges.length !== 0) {
      const first = this.exchanges[0] as Exchange;
      if (first.isSlot) {
        this.#onSlot?.(this);
        return;
      }
      if (first.ready.length !== 0) {
        this.sendPieces(first.ready, first.isAmidReply, first.muted);
        first.ready = [];
        first.heldBytes = 0;
      }
      if (!first.isComplete) return;
      this.#sendParts(first, gatherer);
      this.exchanges.shift();
      this.dueReplies -= first.count;
      if (first.isLogged) this.logged--;
      this.delivered = first.id;
      this.#host?.exchangeEnded(this, first);
    }
    this.#becomeIdle();
  }

  #sendParts(exchange: Exchange, gatherer: Gatherer): void {
    if (exchange.failure !== undefined && (exchange.hasArrays || this.isAmidReply)) this.#abort(exchange.failure);
    if (this.#isSilent) {
      gatherer.drop(exchange);
    } else if (exchange.parts === undefined) {
      this.#expectWholeReplies();
    } else {
      const pieces = gatherer.finish(exchange, this.#beginReplies() && !exchange.muted ? this.#output : undefined);
      if (pieces !== undefined) this.reply(pieces, exchange.muted);
    }
  }

  /** Takes a unit's place among the replies. `onFirst` is called whenever a slot has become the oldest exchange. */
  openUnit(slot: Exchange, onFirst: (connection: Connection) => void): void {
    this.units.add(1);
    this.#onSlot = onFirst;
    this.exchanges.push(slot);
  }

  /** Ends the oldest unit, whose reply has been sent. */
  endUnit(): void {
    const slot = this.exchanges.shift() as Exchange;
    debugAssert(slot.isSlot, 'the oldest exchange is that of a unit');
    this.units.add(-1);
    this.delivered = slot.id;
    this.#host?.exchangeEnded(this, slot);
    if (this.exchanges.length === 0) this.#becomeIdle();
  }

  /** Marks the current acceptor command as answered. */
  endCommand(): void {
    this.command.end();
    this.afterRequest?.();
    this.onAnswered?.();
    if (this.exchanges.length === 0) this.#becomeIdle();
  }

  #becomeIdle(): void {
    debugAssert(
      this.logged === 0 && this.units.count === 0 && this.dueReplies === 0,
      'an idle connection has nothing in flight',
    );
    const onIdle = this.#onIdle;
    this.#onIdle = undefined;
    onIdle?.();
  }

  /** Sends an error in place of incomplete replies, and closes the connection. */
  #abort(error?: Buffer): void {
    // A binary reply needs its request's opcode and opaque field. Inside a reply, the error would be taken for data.
    if (error !== undefined && this.#host?.isBinary(this) !== true && !this.isAmidReply) this.reply([error], false);
    this.#isSilent = true;
    this.endAfterReply();
  }

  /** Call before whole replies are written. Returns false if they are to be discarded. */
  #beginReplies(): boolean {
    this.noteActivity(true);
    this.beforeSend?.();
    return !this.#isSilent && this.#expectWholeReplies();
  }

  /** In production a violation ends only this connection, whose client would take further bytes for the reply's rest. */
  #expectWholeReplies(): boolean {
    if (!this.isAmidReply) return true;
    debugAssert(false, 'no reply begins inside another');
    this.#abort();
    return false;
  }

  /** Sends a copy of whole replies. */
  sendBytes(from: Uint8Array, start: number, end: number): void {
    if (this.#beginReplies()) this.#output.write(from, start, end - start);
  }

  /** Queues whole replies until pubsub/posts.ts flushes them, or until the next ordinary write. */
  post(text: Text, posts: Flusher): void {
    if (this.#beginReplies() && this.#output.post(text)) posts.note(this);
  }

  /** Sends an immutable reply, the last of this turn. Returns false without sending if output is pending. */
  answerAtOnce(reply: Buffer): boolean {
    return !this.#beginReplies() || this.#output.sendAtOnce(reply);
  }

  flushPosts(): boolean {
    return this.#output.flushPosts();
  }

  /** Sends whole replies. */
  reply(pieces: readonly (Buffer | Reference)[], muted = this.replyMode.muted): void {
    if (muted || pieces.length === 0) this.noteActivity();
    else if (this.#beginReplies()) {
      this.#output.writeAll(pieces);
      return;
    }
    releaseReferences(pieces);
  }

  /** Sends a payload and the values it references. It may begin inside a reply, and with `isUnfinished` ends in one. */
  send(part: Part, isUnfinished: boolean, muted = this.replyMode.muted): void {
    if (muted || this.#isSilent) {
      releaseReferences(part.references);
      return;
    }
    this.noteActivity(true);
    this.beforeSend?.();
    if (part.references.length === 0) this.#output.write(part.from, part.start, part.end - part.start);
    else this.#output.writePart(part);
    this.#setAmidReply(isUnfinished);
  }

  /** Like `send`, for chunks that do not change. */
  sendPieces(pieces: readonly (Buffer | Reference)[], isUnfinished: boolean, muted = this.replyMode.muted): void {
    this.noteActivity(true);
    if (muted || this.#isSilent) {
      releaseReferences(pieces);
      return;
    }
    this.beforeSend?.();
    this.#output.writeAll(pieces);
    this.#setAmidReply(isUnfinished);
  }

  #setAmidReply(isAmidReply: boolean): void {
    this.isAmidReply = isAmidReply;
    const pushes = this.#pushes;
    if (pushes === undefined || isAmidReply) return;
    this.#pushes = undefined;
    this.#output.writeAll(pushes.take());
  }

  /** Like `post`, for output that answers no request. It waits for the end of a reply that is partly sent. */
  push(text: Text, posts: Flusher): void {
    if (!this.isAmidReply || this.#isSilent) {
      this.post(text, posts);
      return;
    }
    this.#pushes ??= new WaitingPushes(this.#output);
    this.#pushes.add(text);
    // The flush checks the output limit.
    posts.note(this);
  }

  /** Like `push`, for chunks that do not change. Many of them are written over several event-loop iterations. */
  pushPieces(pieces: readonly (Buffer | Reference)[]): void {
    if (!this.isAmidReply || this.#isSilent) {
      this.reply(pieces, false);
      return;
    }
    this.#pushes ??= new WaitingPushes(this.#output);
    for (const piece of pieces) this.#pushes.addPiece(piece);
  }

  /** Adds a push to held output, at a place where no reply was partly sent. See `Output.insert`. */
  insertPush(at: number, push: Buffer): void {
    this.#output.insert(at, push);
  }

  /** Ends `output.hold`. */
  releaseOutput(): void {
    this.#output.release();
  }

  /**
   * Closes the connection once the current reply is sent. Further input is read and discarded, because the client may
   * take no reply before it has written all.
   */
  endAfterReply(): void {
    this.endsAfterReply = true;
    this.wait(CLOSING);
    this.watch(true);
    this.unframed.drop();
    setImmediate(() => this.#output.end());
  }

  /** The client has closed its sending side. */
  noteEnded(): void {
    this.ended = true;
  }

  /** Releases all pending input and unsent output after a disconnect. */
  noteClosed(): void {
    this.closed = true;
    this.#isSilent = true;
    this.unframed.drop();
    this.#pushes?.drop();
    this.#output.abandon();
  }
}

export const Connection: new (...args: ConstructorParameters<typeof ClientConnection>) => Connection = ClientConnection;

/** Converts a RESP error to memcached's format. */
export function memcachedError(error: Buffer): Buffer {
  return Buffer.from(error.toString('latin1').replace(/^-(ERR )?/, 'SERVER_ERROR '), 'latin1');
}
