/**
 * The entry to blocking commands. The whole way of a BLPOP:
 *
 *   1. The framer stops at it, as it does at a write to a key that a client waits for (engine/wait/route.ts).
 *      handlers/blocking.ts makes it a *call* (call.ts), and passes that to `start`.
 *   2. The call joins the line of each of its keys (waited-keys.ts), and gets a lock round of their shards.
 *   3. In the round, call-order.ts gives it an *attempt*: one run of the command that does not wait (attempts.ts).
 *   4. If that finds nothing, the call sleeps (sleepers.ts) until its timeout, or until a shard *signals* that one of
 *      its keys has changed (`signal`). The key's waiters then get their next attempts, longest waiter first.
 *   5. After the round, `#send` hands the answer back to the handler.
 *
 * With a log, an attempt that takes something is proposed like any write. Other nodes know nothing of the waiters.
 *
 * Next: acceptor/internal/locking/lock-scheduler.ts locks the shards and calls `useRound`, which runs call-order.ts.
 */

import type { CommandQueue } from '../../acceptor/connection/command-queue.js';
import type { Connection, WaitReason } from '../../acceptor/connection/connection.js';
import type { LockUser } from '../../acceptor/internal/locking/lock-scheduler.js';
import type { Replication } from '../../acceptor/replication/replication.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import type { ShardPort } from '../../acceptor/shards/shard-port.js';
import { debugAssert } from '../../base/assert.js';
import { blocks, elementsPushedBy, feeds, wakes } from '../../config/commands/blocking.js';
import { type Command, commandById } from '../../config/commands/table.js';
import { FRAME_ARGC } from '../../engine/layout/batch.js';
import { WAITS } from '../../engine/layout/memory.js';
import {
  DIVERTED_WRITES,
  DIVERTS_ALL,
  DIVERTS_NONE,
  DIVERTS_WAKING,
  HASHES_PER_STEP,
  NOTE_ALL_READY,
} from '../../engine/layout/wait.js';
import { readFrame } from '../../rings/messages/frames.js';
import { Failure } from '../../rings/messages/value.js';
import type { Call, WaitedKey } from './call.js';
import { CallOrder, type CallParts, REPLIES_PER_SLICE } from './call-order.js';
import { mayPopBlindly } from './key-choice.js';
import { WaitedKeys } from './waited-keys.js';

export interface BlockingParts {
  readonly blocking: Blocking;
}

export class Blocking implements LockUser {
  readonly sliceMs = 0.2;
  readonly keys: WaitedKeys;
  readonly #server: CallParts;
  readonly #order: CallOrder;
  /** By shard: the unanswered calls that need it. A lock round includes the shards that have any. */
  readonly #calls: Int32Array;
  #isSendScheduled = false;
  /** Whether the shards have been asked to wake the acceptor for their signals. */
  #isListening = false;
  /** Long units and `signalAll`s that are still sending their signals, and the callers of `whenServed` meanwhile. */
  #signalling = 0;
  readonly #afterSignals: (() => void)[] = [];

  constructor(server: CallParts) {
    this.#server = server;
    this.#calls = new Int32Array(server.ports.length);
    this.keys = new WaitedKeys(server.acceptor.engine, server.ports);
    this.#order = new CallOrder(server, this.keys, this.#schedule);
    server.acceptor.engine.mayWake = (id, command, low, high) => {
      const { lastRead } = server.acceptor.connections[id] as Connection;
      return wakes(commandById(command) as Command) && this.#isAwaited(this.keys.find(low, high), lastRead);
    };
  }

  /** With a log: whether a write to the key must keep its order with calls. `read` is its `Connection.lastRead`. */
  #isAwaited(key: WaitedKey | undefined, read: number): boolean {
    if (key === undefined) return false;
    key.mayBeFed = true;
    return key.hasWaiterSince(read);
  }

  /** Whether a client of this node waits for any key, or is about to. */
  get hasWaiters(): boolean {
    return !this.keys.isEmpty;
  }

  /** Whether waiters have been woken and not yet been served. With a log, that lasts until their pops are applied. */
  get isServing(): boolean {
    return this.#order.isServing || this.#signalling !== 0;
  }

  /**
   * Calls back when the waiters that have been woken so far are served, along chains of BLMOVE too. Later writes do not
   * delay that. The call comes in a microtask, so no shard is locked then.
   */
  whenServed(callback: () => void): void {
    if (this.#signalling === 0) this.#order.whenServed(callback);
    else this.#afterSignals.push(callback);
  }

  /** Passes on the answer to a write when the waiters that it may have woken are served. */
  readonly afterServing = <T>(answer: T): T | Promise<T> =>
    this.isServing ? new Promise((resolve) => this.whenServed(() => resolve(answer))) : answer;

  readonly #serving: WaitReason = { name: 'woken-clients', willEnd: () => this.isServing };

  /** Keeps the next request of a client whose unit has woken waiters from overtaking them. */
  waitWhileServing(connection: Connection | undefined): void {
    if (connection === undefined || !this.isServing) return;
    connection.watch(true);
    connection.wait(this.#serving);
    this.whenServed(() => {
      connection.endWait(this.#serving);
      connection.watch(false);
    });
  }

  /**
   * Call when a unit with a long lock ends: it passes on its signals after its reply, in slices. Call the result when
   * its shards are free. Until then nobody is served, or the waiters on those shards would be passed over and lose
   * their order.
   */
  expectSignals(sender: Connection | undefined): () => void {
    if (!this.hasWaiters) return () => {};
    this.#signalling++;
    this.#order.isPaused = true;
    this.waitWhileServing(sender);
    return () => this.#signalled();
  }

  #signalled(): void {
    debugAssert(this.#signalling > 0, 'signals end once');
    if (--this.#signalling !== 0) return;
    this.#order.isPaused = false;
    for (const callback of this.#afterSignals.splice(0)) this.whenServed(callback);
    this.serveNow();
    this.#schedule();
  }

  /** Whether a short transaction may wake a client that was waiting before it arrived. */
  mayBeWokenBy(queue: CommandQueue, { lastRead }: Connection): boolean {
    if (this.keys.isEmpty) return false;
    for (const frame of queue.frames()) {
      const command = queue.commandOf(frame);
      if (command.name === 'swapdb') return true;
      if (wakes(command) && this.keys.of(frame).some((key) => this.#isAwaited(key, lastRead))) return true;
    }
    return false;
  }

  /** The waited keys among those of a script. */
  waitedAmong(names: readonly string[]): WaitedKey[] {
    const waited: WaitedKey[] = [];
    for (const name of names) {
      const hash = this.#server.internal.hashOf(Buffer.from(name, 'latin1'));
      const key = this.keys.find(Number(BigInt.asIntN(32, hash)), Number(BigInt.asIntN(32, hash >> 32n)));
      if (key === undefined) continue;
      key.mayBeFed = true;
      waited.push(key);
    }
    return waited;
  }

  /**
   * Proposes a pop behind a script that may push to these keys, which saves a commit if it does. Resolves when that has
   * ended. With several keys to take from, only the signals tell which waiter is first.
   */
  popAhead(keys: readonly WaitedKey[], database: number): Promise<unknown> {
    const [key, ...others] = new Set(keys.filter(({ hasTakers }) => hasTakers));
    const pops: Promise<void>[] = [];
    if (key !== undefined && others.length === 0) this.#order.popAhead(key, database, 1, pops, true);
    return Promise.all(pops);
  }

  /**
   * Call when a write has been proposed. If it is a push, the pops for its elements follow it, and their ends are added
   * to `pops`. Returns whether its client's next request can overtake no waiter now.
   */
  followWithPops(call: Call, isInRound: boolean, pops: Promise<void>[]): boolean {
    const { bytes, unsigned } = this.#server.acceptor.engine;
    const args = unsigned[(call.frame + FRAME_ARGC) >>> 2] as number;
    const [key] = this.keys.of(call.frame);
    if (key === undefined) return args <= HASHES_PER_STEP;
    // Only a short push is proposed within its lock round, where its key can be looked at. It must not fail.
    const count = isInRound ? elementsPushedBy(call.command, args) : undefined;
    if (count === undefined || (key.typeIn(call.database) || call.type) !== call.type) return false;
    if (call.command.name === 'zadd' && !hasPlainScore(bytes, call.frame)) return false;
    return key.first?.call.type === call.type && this.#order.popAhead(key, call.database, count, pops);
  }

  /** Whether a lock round or the sending of replies is still to come. */
  get isBusy(): boolean {
    return this.#server.locks.hasRoundFor(this) || this.#isSendScheduled;
  }

  /** Whether waiters are about to be served. */
  get hasReadyKeys(): boolean {
    return this.#order.hasReadyKeys;
  }

  /**
   * Serves the waiters that a unit has just woken, before any later request. If there are many, only the next
   * request of `sender`, the unit's client, waits for them all.
   */
  serveNow(sender?: Connection): void {
    if (!this.hasReadyKeys) return;
    const { dispatcher, locks } = this.#server;
    if (dispatcher.hasStaged || !locks.runNow(this)) {
      dispatcher.order.enter(this);
      locks.runLater(this);
    }
    this.waitWhileServing(sender);
  }

  /** Whether a request that has reached the acceptor must become a call. */
  concerns(command: Command): boolean {
    if (blocks(command)) return true;
    return !this.keys.isEmpty && (this.#server.replication() === undefined ? feeds(command) : wakes(command));
  }

  /**
   * Starts a call. Its `onEnd` is called once, with the answer. With `mayRunNow`, which is only for the framer, it runs
   * now if the shards are idle, and may end before this returns. Otherwise later requests wait for its first attempt.
   */
  start(call: Call, mayRunNow: boolean): void {
    const { replication, dispatcher, locks } = this.#server;
    this.#count(call, 1);
    const rest = call.mayWait ? this.keys.join(call) : undefined;
    // Unless it goes straight to the log, the first attempt reads this node's data.
    const log = call.writes && (call.readsGroup || !call.mayWait) ? undefined : replication();
    if (rest !== undefined) {
      void this.#startLater(call, rest);
      return;
    }
    if (mayRunNow) dispatcher.turn();
    if (log !== undefined && this.#delays(call, log)) return;
    this.#order.add(call);
    dispatcher.order.enter(call);
    if (!mayRunNow || !locks.runNow(this)) this.#schedule();
  }

  /** Decides how a call gets the writes that this node may lack. Returns true if it waits for them. */
  #delays(call: Call, log: Replication): boolean {
    const mayRead = log.mayRead(call.sender);
    const followsWrites = call.writes && log.lane.proposals.hasUnsettled();
    if (mayRead && !followsWrites) return false;
    // A leader only has to apply its committed entries. A round trip or a commit is too long for all others to wait,
    // except for a reader of `$`, which would never get the entry of a write that has overtaken it.
    const isBrief = log.status?.role === 'leader' && log.lane.readBarrier() === 'acknowledged';
    call.isDelayed = true;
    call.popsBlindly = call.writes && (followsWrites || !isBrief) && mayPopBlindly(call);
    if (mayRead || call.popsBlindly) return false;
    void this.#startLater(call, undefined);
    if (isBrief || call.readsFromEnd) this.#server.dispatcher.order.enter(call);
    return true;
  }

  /** Queues a call once it has joined the lines of all its keys (`rest`), and this node has all acknowledged writes. */
  async #startLater(call: Call, rest: Steps<void> | undefined): Promise<void> {
    this.#updateFramer();
    if (rest !== undefined) await this.#server.slices.run(rest);
    try {
      await this.#server.replication()?.readable();
    } catch (error) {
      this.#order.end(call, new Failure((error as Error).message));
      return;
    }
    this.#order.add(call);
    this.#server.dispatcher.order.enter(call);
    this.#schedule();
  }

  /** Takes a shard's signal: a waited key has changed, whose hash is at offset `at`. See `OnSignal`. */
  signal(event: number, view: DataView, at: number): void {
    if (event === NOTE_ALL_READY) {
      this.signalAll();
      return;
    }
    const key = this.keys.find(view.getInt32(at, true), view.getInt32(at + 4, true));
    if (key !== undefined) this.#order.signal(key);
  }

  /** Gives all waiters an attempt, because any key may have changed. */
  signalAll(): void {
    this.#updateFramer();
    const steps = this.keys.forEach(this.#order.signal);
    // The first step ignores the slice. It makes keys ready, which tells a unit that its client must wait.
    if (steps.next().done === true) return;
    const rest = this.#server.slices.run(steps);
    if (rest === undefined) return;
    this.#signalling++;
    void rest.then(() => this.#signalled());
  }

  /**
   * Asks for a lock round if a call can run, or else for the sending of finished calls. After a round, `#send` does
   * this again.
   */
  readonly #schedule = (): void => {
    const { locks } = this.#server;
    if (locks.hasRoundFor(this)) return;
    if (this.#order.hasWork) {
      locks.runLater(this);
    } else if (this.#order.finished.size !== 0 && !this.#isSendScheduled) {
      this.#isSendScheduled = true;
      setImmediate(() => {
        this.#isSendScheduled = false;
        this.#send();
      });
    }
  };

  beforeRound(): readonly ShardPort[] {
    this.#updateFramer();
    return this.#server.ports.filter(({ shard }) => this.#calls[shard] !== 0);
  }

  useRound(_ports: readonly ShardPort[], until: number): void {
    this.#server.dispatcher.order.leave(this);
    this.#order.run(until);
  }

  afterRound(): void {
    this.#send();
  }

  #send(): void {
    const { acceptor, dispatcher } = this.#server;
    const { finished } = this.#order;
    for (let sent = 0; sent < 2 * REPLIES_PER_SLICE && finished.size !== 0; sent++) {
      const call = finished.shift() as Call;
      this.#count(call, -1);
      if (call.frame !== call.request) acceptor.engine.exports.giveRoom(call.frame);
      call.onEnd(call);
    }
    this.#updateFramer();
    if (this.#isListening === this.keys.isEmpty) {
      this.#isListening = !this.#isListening;
      dispatcher.awaited.listen('waited keys', this.#isListening);
    }
    this.#schedule();
  }

  /** Tells the framer which writes must become calls. */
  #updateFramer(): void {
    const { acceptor, replication } = this.#server;
    const diverted = replication() === undefined ? DIVERTS_ALL : DIVERTS_WAKING;
    acceptor.engine.low.unsigned[(WAITS + DIVERTED_WRITES) >> 2] = this.keys.isEmpty ? DIVERTS_NONE : diverted;
  }

  #count({ frames }: Call, change: number): void {
    for (const { shard } of frames) this.#calls[shard] = (this.#calls[shard] as number) + change;
  }
}

/** Whether the score of a ZADD with one member is certainly valid. */
function hasPlainScore(bytes: Uint8Array, frame: number): boolean {
  return /^-?\d{1,30}(\.\d{1,30})?$/.test(
    Buffer.from(readFrame(bytes, frame).args[1] as Uint8Array).toString('latin1'),
  );
}
