/**
 * The entry to blocking commands (docs/blocking.md). The framer passes them to the acceptor, and the writes to keys
 * that clients wait for (engine/wait/route.ts). The calls of one turn share a loan of their shards, and are answered
 * after it.
 *
 * Next: scheduler.ts.
 */

import { blocks, feeds } from '../../commands/blocking.js';
import type { Command } from '../../commands/table.js';
import { WAITS } from '../../engine/layout/memory.js';
import { NOTE_ALL_READY, STAGES_WRITES } from '../../engine/layout/wait.js';
import { Failure } from '../../message/value.js';
import type { Borrower } from '../internal/lending/lender.js';
import type { Steps } from '../scheduling/slices.js';
import type { ShardPort } from '../shards/shard-port.js';
import type { Call } from './call.js';
import { REPLIES_PER_SLICE, Scheduler, type SchedulerParts } from './scheduler.js';
import { WaitedKeys } from './waited-keys.js';

export interface BlockingParts {
  readonly blocking: Blocking;
}

export class Blocking implements Borrower {
  readonly keys: WaitedKeys;
  readonly #server: SchedulerParts;
  readonly #scheduler: Scheduler;
  /** Unanswered calls, by shard. */
  readonly #calls: Int32Array;
  /** A loan is requested or in use. */
  #hasLoan = false;
  #isSendScheduled = false;
  #isListening = false;

  constructor(server: SchedulerParts) {
    this.#server = server;
    this.#calls = new Int32Array(server.ports.length);
    this.keys = new WaitedKeys(server.acceptor.engine, server.ports);
    this.#scheduler = new Scheduler(server, this.keys, this.#schedule);
  }

  get isBusy(): boolean {
    return this.#hasLoan || this.#isSendScheduled;
  }

  /** Whether waiters are about to be served. */
  get hasReadyKeys(): boolean {
    return this.#scheduler.hasReadyKeys;
  }

  /** Serves them before any other request, if their shards are idle. */
  serveNow(): void {
    if (this.hasReadyKeys && !this.#server.dispatcher.hasStaged) this.#server.lender.lendNow(this);
  }

  /** Whether a request that has reached the acceptor must become a call. */
  concerns(command: Command): boolean {
    return blocks(command) || (feeds(command) && !this.keys.isEmpty && this.#server.replication() === undefined);
  }

  /** `isUrgent`: more requests of its client wait, so it runs now if the shards are idle, and may end at once. */
  start(call: Call, isUrgent: boolean): void {
    const { replication, dispatcher, lender } = this.#server;
    this.#count(call, 1);
    const rest = call.mayWait ? this.keys.join(call) : undefined;
    // Unless it goes straight to the log, the first attempt reads this node's data.
    const log = call.writes && (call.readsGroup || !call.mayWait) ? undefined : replication();
    if (rest !== undefined || (log !== undefined && !(log.hasLease && log.lane.reads.isEmpty))) {
      void this.#startLater(call, rest);
      return;
    }
    this.#scheduler.add(call);
    if (isUrgent) {
      dispatcher.turn();
      if (lender.lendNow(this)) return;
    }
    this.#schedule();
  }

  async #startLater(call: Call, rest: Steps<void> | undefined): Promise<void> {
    if (rest !== undefined) await this.#server.slices.run(rest);
    try {
      await this.#server.replication()?.confirmed();
    } catch (error) {
      this.#scheduler.end(call, new Failure((error as Error).message));
      return;
    }
    this.#scheduler.add(call);
    this.#schedule();
  }

  /** See `OnSignal`. */
  signal(event: number, view: DataView, at: number): void {
    if (event === NOTE_ALL_READY) {
      this.signalAll();
      return;
    }
    const key = this.keys.find(view.getInt32(at, true), view.getInt32(at + 4, true));
    if (key !== undefined) this.#scheduler.signal(key);
  }

  /** Any key may have changed. */
  signalAll(): void {
    this.#updateFramer();
    if (!this.keys.isEmpty) void this.#server.slices.run(this.keys.forEach(this.#scheduler.signal));
  }

  readonly #schedule = (): void => {
    if (this.#hasLoan) return;
    if (this.#scheduler.hasWork) {
      this.#hasLoan = true;
      this.#server.lender.lendLater(this);
    } else if (this.#scheduler.finished.size !== 0 && !this.#isSendScheduled) {
      this.#isSendScheduled = true;
      setImmediate(() => {
        this.#isSendScheduled = false;
        this.#send();
      });
    }
  };

  beforeLoan(): readonly ShardPort[] {
    this.#updateFramer();
    this.#scheduler.admit();
    return this.#server.ports.filter(({ shard }) => this.#calls[shard] !== 0);
  }

  useLoan(): void {
    this.#hasLoan = true;
    this.#scheduler.run();
  }

  afterLoan(): void {
    this.#hasLoan = false;
    this.#send();
  }

  #send(): void {
    const { acceptor, dispatcher } = this.#server;
    const { finished } = this.#scheduler;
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

  /**
   * Not done when a call arrives: writes that are staged before its loan run before its first attempt anyway. So the
   * producers of a queue that is never empty keep the ordinary way.
   */
  #updateFramer(): void {
    const { acceptor, replication } = this.#server;
    acceptor.engine.unsigned[(WAITS + STAGES_WRITES) >> 2] = this.keys.isEmpty || replication() !== undefined ? 1 : 0;
  }

  #count({ frames }: Call, change: number): void {
    for (const { shard } of frames) this.#calls[shard] = (this.#calls[shard] as number) + change;
  }
}
