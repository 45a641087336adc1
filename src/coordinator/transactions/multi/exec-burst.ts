/**
 * The fast path for transactions that arrive whole: those of one read run as one unit, or become one transaction in the
 * log. The engine frames them (engine/wire/burst-framer.ts) and sorts their commands by shard, so the replies are put
 * back in order afterwards (split-replies.ts). Only the order of key events could tell the difference, so there are no
 * bursts while anybody listens to those.
 *
 * Next: scheduler/units.ts; with a log, logged/requests.ts.
 */

import type { Client } from '../../../acceptor/clients/client.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import { TRANSACTION_BURST } from '../../../acceptor/connection/special-states.js';
import { OOM } from '../../../acceptor/scheduling/gate.js';
import { runWork, type Work } from '../../../acceptor/scheduling/work.js';
import { releaseReferences } from '../../../acceptor/shards/reference.js';
import type { AcceptorReply } from '../../../acceptor/turn/acceptor-requests.js';
import type { ReplySlot } from '../../../acceptor/turn/unit-replies.js';
import { ShardSet } from '../../../base/shard-set.js';
import { type Command, commandById, commandByName } from '../../../config/commands/table.js';
import { FRAME_COMMAND, FRAME_SIZE } from '../../../engine/layout/batch.js';
import {
  BURST_FRAMES,
  BURST_FRAMES_END,
  BURST_INPUT_END,
  BURST_LENGTHS,
  BURST_NEEDS_MEMORY,
  BURST_RANKS,
  BURST_SHARDS,
  BURST_TRANSACTIONS,
} from '../../../engine/layout/burst.js';
import { Failure } from '../../../rings/messages/value.js';
import { copyOf } from '../../../shards/wasm/copy.js';
import { encodeAnswer } from '../../request/measure.js';
import { isPlain } from '../logged/admit.js';
import { hasResults } from '../logged/outcome.js';
import { awaitsFrames } from '../scheduler/disk-waits.js';
import { ExecReplies } from '../scheduler/exec-replies.js';
import type { Execution } from '../scheduler/execution.js';
import { AGAIN, DONE, type Progress, type Unit } from '../scheduler/unit.js';
import { routeOf } from '../session/routes.js';
import type { TransactionParts } from './parts.js';
import { SplitReplies } from './split-replies.js';
import { execAbort } from './state.js';
import { hasRoom, runFrames } from './transaction.js';

const MULTI = commandByName('multi') as Command;
const SET = commandByName('set') as Command;
const EXEC = commandByName('exec') as Command;
/**
 * By a transaction's number of commands: the replies to MULTI and to the queued commands, and the head of EXEC's array.
 */
const HEADS: Buffer[] = [];

const confirmations = (commands: number): string => `+OK\r\n${'+QUEUED\r\n'.repeat(commands)}`;

/**
 * Starts the whole transactions at the start of the input, from address `at` to `end`. Returns where the rest begins,
 * which is left to the framer.
 */
export function takeBursts(server: TransactionParts, connection: Connection, at: number, end: number): number {
  if (!server.acceptor.states.allow(TRANSACTION_BURST, connection)) return at;
  const hasLog = server.replication() !== undefined;
  const database = server.acceptor.records.database(connection);
  // With a log, a burst is not checked for waiters that it wakes, or against the gate.
  if (hasLog && (server.blocking.hasWaiters || server.gate.refusal(SET, database) !== undefined)) return at;
  const client = server.clients.of(connection);
  const { engine, units } = server.acceptor;
  while (at < end && client.watcher === undefined) {
    const address = engine.exports.frameBurst(connection.id, at, end, MULTI.id, EXEC.id) >>> 0;
    if (address === 0) break;
    const next = engine.wordAt(address + BURST_INPUT_END) >>> 0;
    const burst = new Burst(server, client, address);
    if (!hasLog) server.units.submit(burst);
    else if (!burst.log()) break;
    at = next;
    if (!burst.hasEnded) burst.slot = units.open(connection);
  }
  return at;
}

function hasWrite(frames: Buffer): boolean {
  for (let at = 0; at < frames.length; at += frames.readUInt32LE(at + FRAME_SIZE)) {
    if (routeOf(commandById(frames.readUInt16LE(at + FRAME_COMMAND)) as Command).writes) return true;
  }
  return false;
}

class Burst implements Unit {
  readonly server: TransactionParts;
  readonly client: Client;
  readonly shards = new ShardSet();
  readonly reply: ExecReplies;
  /** The burst in the acceptor's heap (engine/layout/burst.ts). `end` frees it. */
  readonly #address: number;
  /** The replies' place in the connection's order. It is opened only if the burst does not end at once. */
  slot: ReplySlot | undefined;
  hasEnded = false;
  /** Commands may have run, so an error is no EXECABORT. */
  #hasBegun = false;

  constructor(server: TransactionParts, client: Client, address: number) {
    const { engine } = server.acceptor;
    this.server = server;
    this.client = client;
    this.reply = new ExecReplies(server.ports);
    this.#address = address;
    this.shards.low = engine.wordAt(address + BURST_SHARDS);
    this.shards.high = engine.wordAt(address + BURST_SHARDS + 4);
  }

  run(execution: Execution): Progress | Promise<Progress> {
    const { engine } = this.server.acceptor;
    const start = this.#address + BURST_FRAMES;
    const end = engine.wordAt(this.#address + BURST_FRAMES_END) >>> 0;
    if (!execution.mayRun(engine, start, end) || awaitsFrames(execution, engine, start, end)) return AGAIN;
    this.#hasBegun = this.#byte(BURST_NEEDS_MEMORY) === 0 || hasRoom(this, execution);
    return this.#hasBegun ? runWork(this.#run(execution, start, end)) : DONE;
  }

  /**
   * Logs all frames as one transaction. If they only read, or may store more than their arguments, it frees the burst
   * and returns false.
   */
  log(): boolean {
    const { server, client } = this;
    const { engine, records } = server.acceptor;
    const start = this.#address + BURST_FRAMES;
    const frames = copyOf(engine.bytes, start, engine.wordAt(this.#address + BURST_FRAMES_END) >>> 0);
    const part = {
      database: records.database(client.connection),
      protocol: records.protocol(client.connection),
      frames,
    };
    if (!hasWrite(frames) || !isPlain(part)) {
      engine.exports.giveRoom(this.#address);
      return false;
    }
    this.#hasBegun = true;
    void server.loggedUnits.requests.transact({ client, parts: [part], watcher: undefined }).then(async (outcome) => {
      const arranging = hasResults(outcome) ? runWork(this.#arrange(outcome[0] as AcceptorReply)) : undefined;
      if (arranging instanceof Promise) await arranging;
      client.replyBytes = 0;
      this.end(outcome instanceof Failure ? outcome.text : undefined, 0);
    });
    return true;
  }

  end(error: string | undefined, micros: number): void {
    const { stats, acceptor } = this.server;
    const { connection } = this.client;
    const count = this.#byte(BURST_TRANSACTIONS);
    if (!this.#hasBegun) this.#failAll(execAbort(error ?? OOM));
    else if (error !== undefined) this.#failAll(new Failure(error));
    stats.note(MULTI, 0, false, count);
    stats.note(EXEC, micros / count, !this.#hasBegun || error !== undefined, count);
    acceptor.engine.exports.giveRoom(this.#address);
    this.hasEnded = true;
    this.reply.send(acceptor.units, connection, this.slot);
    if (this.slot === undefined) acceptor.units.letWait(micros / 1000);
  }

  *#run(execution: Execution, start: number, end: number): Work<Progress> {
    yield* runFrames(this, execution, start, end);
    yield* this.#arrange(this.reply.take());
    return DONE;
  }

  /** Adds the commands' replies, which come sorted by shard, in the client's order and with each transaction's head. */
  *#arrange(pieces: AcceptorReply): Work<void> {
    const replies = new SplitReplies(pieces);
    yield* replies.index();
    for (let i = 0, command = 0; i < this.#byte(BURST_TRANSACTIONS); i++) {
      const length = this.#byte(BURST_LENGTHS + i);
      HEADS[length] ??= Buffer.from(`${confirmations(length)}*${length}\r\n`);
      this.reply.add(HEADS[length]);
      for (let left = length; left > 0; left--) replies.move(this.#byte(BURST_RANKS + command++), this.reply);
    }
  }

  #failAll(failure: Failure): void {
    const { server, client, reply } = this;
    releaseReferences(reply.take());
    for (let i = 0; i < this.#byte(BURST_TRANSACTIONS); i++) {
      reply.writeText(confirmations(this.#byte(BURST_LENGTHS + i)));
      for (const piece of encodeAnswer(server, client.connection, failure)) reply.add(piece);
    }
  }

  #byte(offset: number): number {
    const at = this.#address + offset;
    return this.server.acceptor.engine.viewsUpTo(at + 1).bytes[at] as number;
  }
}
