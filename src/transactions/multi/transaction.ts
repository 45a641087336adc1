/**
 * A transaction from EXEC to its reply, as a unit. It cannot be undone, so all that could stop it is
 * checked before its first command. quick.ts and mixed.ts run the commands.
 */

import type { CommandQueue } from '../../acceptor/connection/command-queue.js';
import { OOM } from '../../acceptor/scheduling/gate.js';
import { runWork, type Work } from '../../acceptor/scheduling/work.js';
import type { ShardSet } from '../../base/shard-set.js';
import type { Client } from '../../clients/client.js';
import type { Watcher } from '../../clients/watcher.js';
import { PROTOCOL_RESP3 } from '../../engine/layout/batch.js';
import { COMMAND_DENY_OOM } from '../../engine/layout/command.js';
import { Failure } from '../../message/value.js';
import { ReplyBuilder } from '../scheduler/exec-replies.js';
import type { Execution } from '../scheduler/execution.js';
import { AGAIN, DONE, type Progress, type Unit } from '../scheduler/unit.js';
import { WATCHES_PER_STEP } from '../watches.js';
import { hasHolds, hasRoom } from './frames.js';
import type { TransactionParts } from './parts.js';
import { detachQueue, execAbort } from './state.js';

export abstract class Transaction<Parts extends TransactionParts = TransactionParts> implements Unit {
  readonly server: Parts;
  readonly client: Client;
  readonly queue: CommandQueue;
  readonly watcher: Watcher | undefined;
  readonly shards: ShardSet;
  readonly reply: ReplyBuilder;
  /** Replaces the reply. */
  failure: Failure | undefined;
  #hasBegun = false;

  /** Takes over the client's queue and watches. */
  constructor(server: Parts, client: Client, queue: CommandQueue) {
    this.server = server;
    this.client = client;
    this.queue = queue;
    this.watcher = client.watcher;
    this.shards = queue.shards();
    if (this.watcher !== undefined) this.shards.addAll(this.watcher.shards);
    this.reply = new ReplyBuilder(server.ports, client);
    client.watcher = undefined;
    detachQueue(server, client.connection);
  }

  run(execution: Execution): Progress | Promise<Progress> {
    return runWork(this.#run(execution));
  }

  end(error: string | undefined, micros: number): void {
    if (error !== undefined) this.failure = this.#hasBegun ? new Failure(error) : execAbort(error);
    if (this.watcher !== undefined) this.server.watches.clear(this.watcher);
    this.ended(micros);
  }

  /** The shards are no longer needed. The subclass must free the queue. */
  protected abstract ended(micros: number): void;

  protected abstract runCommands(execution: Execution): Work<void>;

  replyHeader(): void {
    // Replies from the log are counted again as they are added.
    this.client.replyBytes = 0;
    this.reply.writeText(`*${this.queue.length}\r\n`);
  }

  replyNull(): void {
    const protocol = this.server.acceptor.records.protocol(this.client.connection);
    this.reply.writeText(protocol === PROTOCOL_RESP3 ? '_\r\n' : '*-1\r\n');
  }

  *#run(execution: Execution): Work<Progress> {
    if (hasHolds(this) && !(yield* this.avoidsHolds(execution))) return AGAIN;
    if (this.queue.has(COMMAND_DENY_OOM) && !hasRoom(this, execution)) {
      this.failure = execAbort(OOM);
      return DONE;
    }
    const stop = this.watcher && (yield* this.#checkWatches(this.watcher, execution));
    if (stop !== undefined) return stop;
    this.#hasBegun = true;
    this.replyHeader();
    yield* this.runCommands(execution);
    return DONE;
  }

  /** Whether the commands need none of the keys that unfinished commands of other clients hold. */
  protected *avoidsHolds({ session, ports }: Execution): Work<boolean> {
    const { queue, server } = this;
    for (let segment = queue.segment(); segment !== undefined; segment = queue.segment(segment)) {
      const { start, end } = segment;
      if (!ports.every(({ shard }) => session.mayRun(shard, server.acceptor.engine, start, end))) return false;
      yield;
    }
    return true;
  }

  /** Returns undefined if the transaction may run. */
  *#checkWatches({ keys, isWritten }: Watcher, { session }: Execution): Work<Progress | undefined> {
    const { watches } = this.server;
    let hasChanged = isWritten;
    let checked = 0;
    for (const watch of keys) {
      hasChanged ||= watches.hasChanged(watch, session.nowMs);
      if (hasChanged) break;
      if (watches.isUnsettled(watch)) return AGAIN;
      if (++checked % WATCHES_PER_STEP === 0) yield;
    }
    if (!hasChanged) return undefined;
    this.replyNull();
    return DONE;
  }
}
