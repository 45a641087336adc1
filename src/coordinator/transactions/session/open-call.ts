/**
 * Runs one handler of the engine with arguments of any size, on one shard or several, and steps its job to the end.
 * The engine's side is that of cross-shard commands, but nothing waits or holds keys: the shards stay locked.
 *
 * Next: engine/unit/open-call.ts.
 */

import type { Command } from '../../../config/commands/table.js';
import { TEXTS } from '../../../config/commands/texts.js';
import { HOME_STAYS } from '../../../engine/layout/cross-shard.js';
import { DIRECT_IN, DIRECT_OUT, UNIT } from '../../../engine/layout/memory.js';
import { CONTEXT_CROSS_SHARD, UNIT_PART } from '../../../engine/layout/unit.js';
import { isLastRecord, payloadEnd } from '../../../rings/messages/reply-records.js';
import { copyAcross, type Growing } from '../../../shards/wasm/copy.js';
import type { ShardLinks } from '../../../shards/wasm/cross-shard.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import { CallReply, PAYLOAD } from './call-reply.js';
import type { Steps } from './contract.js';
import type { Share } from './routes.js';
import type { UnitShards } from './unit-shards.js';
import { openLongFrame, writeShortFrame } from './write-frame.js';

const PART = UNIT + UNIT_PART;

export class OpenCall implements ShardLinks {
  readonly unit: UnitShards;
  readonly reply: CallReply;
  /** Array elements that KEYS has written. Its caller resets this. */
  elements = 0;
  /** The FRAME_BOUND of the frame from which the command has been decoded. Its caller resets this too. */
  bound = 0;
  /** The shards of the command, and the one that runs the handler. */
  #shards: number[] = [];
  #home = 0;
  /** An earlier step has written a part of the reply. */
  #hasReplied = false;

  constructor(unit: UnitShards) {
    this.unit = unit;
    this.reply = new CallReply(unit.engines);
  }

  /** Appends the command's reply. The first share is the home's. `flags` are CONTEXT_... */
  *run(command: Command, shares: Share[], flags: number): Steps {
    const { unit } = this;
    this.#hasReplied = false;
    this.#shards = [];
    for (const { shard, args } of shares) {
      const engine = unit.use(shard);
      const end = writeShortFrame(engine, command.id, args, 0, args.length);
      this.#shards.push(shard);
      if (end !== 0) {
        engine.exports.openCall(end - DIRECT_IN);
      } else if (!(yield* openLongFrame(engine, command.id, args))) {
        this.#close();
        unit.abortForMemory(shard);
        return this.refuse(command, shard);
      }
      if (this.bound !== 0) engine.exports.boundCall(this.bound);
      if (command.spec.keyPatterns !== true || engine.exports.callHasPatterns() === 0) continue;
      // A SORT may read any key. The loop goes on with the added shares.
      for (const other of unit.engines.keys()) {
        if (!shares.some((share) => share.shard === other)) shares.push({ shard: other, args });
      }
    }
    this.#prepare(flags);
    // Many short commands are jobs of one step.
    if (!this.#step()) while (!this.#step()) yield;
  }

  /** Finishes the job that `runCalls` has left. */
  *resume(shard: number): Steps {
    this.#hasReplied = false;
    this.#shards = [shard];
    this.#home = shard;
    while (!this.#step()) yield;
  }

  /** Replies with the out-of-memory error. */
  refuse(command: Command, shard: number): void {
    this.unit.use(shard).exports.refuseCall(command.id);
    this.reply.fail(TEXTS.OUT_OF_MEMORY);
  }

  #prepare(flags: number): void {
    const { unit } = this;
    const context = unit.context | flags | (this.#shards.length > 1 ? CONTEXT_CROSS_SHARD : 0);
    this.#home = this.#shards[0] as number;
    for (const shard of this.#shards) {
      const engine = unit.use(shard);
      engine.links = this;
      if (engine.exports.prepareCall(context, unit.sequence) === 0) unit.host.held(shard);
      engine.exports.countOpenCall(context, shard === this.#home);
    }
  }

  /** Returns true when the command has ended. */
  #step(): boolean {
    const engine = this.unit.use(this.#home);
    const { exports } = engine;
    const nextHome = exports.runPart(PART, this.unit.nowMs);
    if (nextHome !== HOME_STAYS) {
      this.#home = nextHome;
      return this.#step();
    }
    this.elements += exports.callElements();
    this.reply.addRecord(this.#home, this.#hasReplied);
    this.#hasReplied ||= payloadEnd(engine, DIRECT_OUT) !== PAYLOAD;
    const isLast = isLastRecord(engine, DIRECT_OUT);
    if (isLast) this.#close();
    for (const shard of this.#shards) this.unit.checkJournal(shard);
    return isLast;
  }

  #close(): void {
    for (const shard of this.#shards) this.unit.use(shard).exports.closeCall(false);
  }

  /** A shard that has no share answers 0. */
  callShard(shard: number, task: number, a: number, b: number, c: number): number {
    if (!this.#shards.includes(shard)) return 0;
    return this.unit.use(shard).exports.serveCall(PART, this.unit.nowMs, task, a, b, c);
  }

  copyFrom(target: Growing, to: number, shard: number, from: number, bytes: number): void {
    copyAcross(target, to >>> 0, this.unit.engines[shard] as Engine, from >>> 0, bytes);
  }
}
