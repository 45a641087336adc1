/**
 * Runs the commands of one unit at a time, synchronously and at one frozen time, on shards that this thread has locked. A
 * unit is a transaction or a script run:
 *
 *   begin, then any of: runFrames | call | openJournal, call..., commit or rollback; then end
 *
 * After an exception, `rollback` must precede `end`. Blocking commands do not block.
 */
import type { Command } from '../../../config/commands/table.js';
import { DIRECT_IN } from '../../../engine/layout/memory.js';
import { CALLS_COMPLEX, CALLS_HELD, CALLS_JOB } from '../../../engine/layout/unit.js';
import type { KeyNote } from '../../../rings/messages/notes.js';
import type { MemoryViews } from '../../../shards/wasm/copy.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import { runCommand } from './any-command.js';
import { CallArguments } from './call-arguments.js';
import { PAYLOAD } from './call-reply.js';
import type { Argument, Reply, ReplySink, Steps } from './contract.js';
import { FrameRunner } from './frame-runner.js';
import { OpenCall } from './open-call.js';
import type { Recording } from './recording.js';
import { routeOf, shardOf } from './routes.js';
import { findIndex, INDEX_SOURCE } from './search.js';
import { UnitShards } from './unit-shards.js';

export { recoverShard } from './unit-shards.js';

/** The versions of a dry run's reads have this bit, so that they differ from those of its writes. */
const READS = 2 ** 27;

export class Session extends UnitShards {
  /** Set during a dry run. Only its writes count in `sequence` then, as they will when the log applies them. */
  recording: Recording | undefined;
  /**
   * Numbers a dry run's reads. It starts at random: the draws of SRANDMEMBER and its like depend on a command's
   * version, and must differ between runs that see the same entry.
   */
  #reads = Math.floor(Math.random() * READS);
  readonly #call = new OpenCall(this);
  readonly #frames = new FrameRunner(this.#call);
  readonly #arguments = new CallArguments();

  /** Runs an engine command or subcommand with `args` from index `first` on. The caller has checked `command.arity`. */
  call(command: Command, args: readonly Argument[], first: number): Reply {
    if (this.recording === undefined || routeOf(command).writes) return this.#callCounted(command, args, first);
    return this.#callUncounted(command, args, first);
  }

  /** Like `call` outside of a dry run, for a caller that lets other work run between the steps of a long command. */
  *callInSlices(command: Command, args: readonly Argument[]): Steps<Reply> {
    this.#arguments.forget();
    yield* runCommand(this.#call, command, args, false);
    this.sequence++;
    return yield* this.#call.reply.join();
  }

  #callUncounted(command: Command, args: readonly Argument[], first: number): Reply {
    const { sequence } = this;
    this.#reads = (this.#reads + 1) % READS;
    this.sequence = READS + this.#reads;
    const reply = this.#callCounted(command, args, first);
    this.sequence = sequence;
    return reply;
  }

  #callCounted(command: Command, args: readonly Argument[], first: number): Reply {
    const { keyAt, hasPairs, grows, writes } = routeOf(command);
    const count = args.length - first;
    if (hasPairs && (count & 1) !== 0) return this.#refusePairs(command, args, first);
    if (keyAt < 0) {
      this.recording?.addArguments(this, writes, command.id, args, first);
      return this.#callInSteps(command, args, first);
    }
    const shard = this.engines.length === 1 ? 0 : shardOf(args[first + keyAt] as Argument, this.engines.length);
    const engine = this.use(shard);
    if (grows && !this.allowsOom && !this.hasRoom(shard)) return this.#refuse(command, shard);
    if (writes) this.allowsOom = true;
    const end = this.#arguments.write(engine, shard, args, first);
    if (end !== 0) this.recording?.addCall(this, writes, command.id, count, shard, engine.low, end);
    else this.recording?.addArguments(this, writes, command.id, args, first);
    const context = this.context | this.#arguments.context;
    const result = end === 0 ? CALLS_COMPLEX : engine.exports.runCall(command.id, count, end, context, this.sequence);
    if (result < PAYLOAD) {
      return result === CALLS_COMPLEX ? this.#callInSteps(command, args, first) : this.#finishCall(shard, result);
    }
    this.sequence++;
    return { bytes: engine.fixed, start: PAYLOAD, end: result };
  }

  /** The key prefixes of a search index; none if there is no such index. */
  prefixesOf(name: string): readonly string[] {
    this.#arguments.forget();
    return this.#complete(findIndex(this.#call, INDEX_SOURCE, name))?.definition.prefixes ?? [];
  }

  /** The command does not run, so a dry run neither records nor counts it. */
  #refusePairs(command: Command, args: readonly Argument[], first: number): Reply {
    const reply = this.#callInSteps(command, args, first);
    if (this.recording !== undefined) this.sequence--;
    return reply;
  }

  #refuse(command: Command, shard: number): Reply {
    this.#call.refuse(command, shard);
    return this.#takeReply();
  }

  #finishCall(shard: number, result: number): Reply {
    this.#arguments.forget();
    if (result === CALLS_HELD) this.host.held(shard);
    if (result === CALLS_JOB) this.#complete(this.#call.resume(shard));
    else this.#call.reply.addRecord(shard);
    this.checkJournal(shard);
    return this.#takeReply();
  }

  #callInSteps(command: Command, args: readonly Argument[], first: number): Reply {
    const { grows, writes } = routeOf(command);
    this.#arguments.forget();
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
    this.#arguments.forget();
    return this.#frames.step(source, at, end, sink);
  }

  /** Whether no other command holds a key of these frames on this shard. */
  mayRun(shard: number, source: MemoryViews, at: number, end: number): boolean {
    this.#arguments.forget();
    return this.#frames.mayRun(shard, source, at, end);
  }

  /** Like `use`, for a caller that writes at DIRECT_IN. */
  useFrame(shard: number): Engine {
    this.#arguments.forget();
    return this.use(shard);
  }

  /** Prefetches the keys of upcoming scripts. `hashes` are pairs of words. */
  prefetch(shard: number, hashes: Int32Array, count: number): void {
    const { exports, low } = this.useFrame(shard);
    for (let i = 0; i < 2 * count; i++) low.words[(DIRECT_IN >> 2) + i] = hashes[i] as number;
    exports.prefetchKeys(this.database, count);
  }

  /**
   * The last script's arguments are forgotten: the next one's strings are other objects, and comparing those costs as
   * much as copying them.
   */
  override openJournal(): void {
    this.#arguments.forget();
    this.recording?.clear();
    super.openJournal();
  }

  override shareJournal(): void {
    this.#arguments.forget();
    super.shareJournal();
  }

  override rollback(): void {
    this.#frames.abandon();
    this.#call.reply.clear();
    super.rollback();
  }

  override end(continues = false): readonly KeyNote[] {
    if (this.#frames.isInsideFrame) this.rollback();
    this.#arguments.forget();
    return super.end(continues);
  }
}
