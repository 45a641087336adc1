/**
 * Runs the commands of one unit at a time, synchronously and at one frozen time, on shards that this thread owns. A
 * unit is a transaction or a script run:
 *
 *   begin, then any of: runFrames | call | openJournal, call..., commit or rollback; then end
 *
 * After an exception, `rollback` must precede `end`. Blocking commands do not block.
 */
import type { Command } from '../commands/table.js';
import { DIRECT_IN } from '../engine/layout/memory.js';
import { CALLS_COMPLEX, CALLS_DONE, CALLS_HELD, CALLS_JOB } from '../engine/layout/unit.js';
import type { KeyNote } from '../message/notes.js';
import type { MemoryViews } from '../wasm/copy.js';
import { runCommand } from './any-command.js';
import { FrameRunner } from './frame-runner.js';
import { OpenCall } from './open-call.js';
import { PAYLOAD, payloadEnd, referenceCount } from './reply-builder.js';
import { routeOf, shardOf } from './routes.js';
import type { Argument, Reply, ReplySink, Steps } from './types.js';
import { UnitShards } from './unit-shards.js';
import { writeShortFrame } from './write-frame.js';

export { recoverShard } from './unit-shards.js';

const NO_BYTES: Buffer = Buffer.alloc(0);

export class Session extends UnitShards {
  readonly #call = new OpenCall(this);
  readonly #frames = new FrameRunner(this.#call);
  readonly #reply = { bytes: NO_BYTES, start: PAYLOAD, end: 0 };

  /** Runs an engine command or subcommand with `args` from index `first` on. The caller has checked `command.arity`. */
  call(command: Command, args: readonly Argument[], first: number): Reply {
    const { keyAt, hasPairs, grows, writes } = routeOf(command);
    if (keyAt < 0 || (hasPairs && (args.length - first) % 2 !== 0)) return this.#callInSteps(command, args, first);
    const shard = shardOf(args[first + keyAt] as Argument, this.engines.length);
    const engine = this.use(shard);
    if (grows && !this.allowsOom && !this.hasRoom(shard)) {
      this.#call.refuse(command, shard);
      return this.#takeReply();
    }
    if (writes) this.allowsOom = true;
    const end = writeShortFrame(engine, command.id, args, first, args.length);
    const result = end === 0 ? CALLS_COMPLEX : engine.exports.runCalls(DIRECT_IN, end, this.context, this.sequence, 1);
    if (result === CALLS_COMPLEX) return this.#callInSteps(command, args, first);
    if (result !== CALLS_DONE || referenceCount(engine) !== 0) return this.#finishCall(shard, result);
    this.sequence++;
    const reply = this.#reply;
    reply.bytes = engine.fixed;
    reply.end = payloadEnd(engine);
    return reply;
  }

  #finishCall(shard: number, result: number): Reply {
    if (result === CALLS_HELD) this.host.held(shard);
    if (result === CALLS_JOB) this.#complete(this.#call.resume(shard));
    else this.#call.reply.addRecord(shard);
    this.checkJournal(shard);
    return this.#takeReply();
  }

  #callInSteps(command: Command, args: readonly Argument[], first: number): Reply {
    const { grows, writes } = routeOf(command);
    this.#complete(runCommand(this.#call, command, args.slice(first), grows && !this.allowsOom));
    if (writes && !this.#call.reply.hasFailed) this.allowsOom = true;
    return this.#takeReply();
  }

  #takeReply(): Reply {
    this.sequence++;
    return this.#complete(this.#call.reply.join());
  }

  #complete<T>(steps: Steps<T>): T {
    for (;;) {
      const step = steps.next();
      if (step.done === true) return step.value;
      this.host.step();
    }
  }

  /**
   * Does one step of consecutive frames of engine commands, or of containers that name an engine subcommand. Returns
   * the first unfinished frame: call again until that is `end`. Check `mayRun` and `hasRoom` before the first step.
   */
  runFrames(source: MemoryViews, at: number, end: number, sink: ReplySink): number {
    return this.#frames.step(source, at, end, sink);
  }

  /** Whether no other command holds a key of these frames on this shard. */
  mayRun(shard: number, source: MemoryViews, at: number, end: number): boolean {
    return this.#frames.mayRun(shard, source, at, end);
  }

  override rollback(): void {
    this.#frames.abandon();
    this.#call.reply.clear();
    super.rollback();
  }

  override end(continues = false): readonly KeyNote[] {
    if (this.#frames.isInsideFrame) this.rollback();
    // A view would keep the memory alive after its shard has moved to a new one.
    this.#reply.bytes = NO_BYTES;
    return super.end(continues);
  }
}
