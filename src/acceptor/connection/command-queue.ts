/** The commands that a connection has queued since MULTI. The framer fills the queue (engine/wire/queue.ts). */

import { ShardSet } from '../../base/shard-set.js';
import { isPausable } from '../../config/commands/pausable.js';
import { type Command, commandById } from '../../config/commands/table.js';
import { FRAME_COMMAND, FRAME_SIZE } from '../../engine/layout/batch.js';
import { COMMAND_DENY_OOM, COMMAND_NOT_LOADING, COMMAND_PAUSABLE, COMMAND_WRITE } from '../../engine/layout/command.js';
import {
  QUEUE_BYTES,
  QUEUE_COMMANDS,
  QUEUE_FIRST,
  QUEUE_FLAGS,
  QUEUE_SHARDS,
  QUEUE_UNANSWERED,
  QUEUED_END,
  QUEUED_IS_LOCAL,
  QUEUED_NEXT,
  QUEUED_START,
} from '../../engine/layout/queue.js';
import type { Engine } from '../../shards/wasm/engine.js';

/** Consecutive frames in the acceptor's memory. */
export interface Segment {
  readonly start: number;
  readonly end: number;
  /** The frames are commands of the acceptor, scripts, or containers such as XGROUP. */
  readonly isLocal: boolean;
  readonly next: number;
}

export class CommandQueue {
  readonly #engine: Engine;
  readonly #address: number;
  /** `Access.version` at MULTI. */
  readonly accessVersion: number;
  /** A command was refused, so EXEC will be too. */
  hasFailed = false;

  constructor(engine: Engine, address: number, accessVersion: number) {
    this.#engine = engine;
    this.#address = address;
    this.accessVersion = accessVersion;
  }

  get length(): number {
    return this.#word(this.#address + QUEUE_COMMANDS);
  }

  get bytes(): number {
    return this.#word(this.#address + QUEUE_BYTES);
  }

  /** Whether a command has one of these flags (COMMAND_...). */
  has(flags: number): boolean {
    return (this.#word(this.#address + QUEUE_FLAGS) & flags) !== 0;
  }

  /** Adds the flags of a subcommand, which the framer does not know. */
  addFlagsOf(command: Command): void {
    const { flags } = command;
    (this.#engine.unsigned[(this.#address + QUEUE_FLAGS) >>> 2] as number) |=
      (flags.has('write') ? COMMAND_WRITE : 0) |
      (command.isRefusedWhenFull ? COMMAND_DENY_OOM : 0) |
      (flags.has('loading') ? 0 : COMMAND_NOT_LOADING) |
      (isPausable(command) ? COMMAND_PAUSABLE : 0);
  }

  shards(): ShardSet {
    const shards = new ShardSet();
    shards.low = this.#word(this.#address + QUEUE_SHARDS) | 0;
    shards.high = this.#word(this.#address + QUEUE_SHARDS + 4) | 0;
    return shards;
  }

  /** Returns how many commands the framer has accepted since the last call. */
  takeUnanswered(): number {
    const count = this.#word(this.#address + QUEUE_UNANSWERED);
    this.#engine.unsigned[(this.#address + QUEUE_UNANSWERED) >>> 2] = 0;
    return count;
  }

  /** The segment after `previous`, or the first. */
  segment(previous?: Segment): Segment | undefined {
    const at = previous?.next ?? this.#word(this.#address + QUEUE_FIRST);
    if (at === 0) return undefined;
    return {
      start: this.#word(at + QUEUED_START),
      end: this.#word(at + QUEUED_END),
      isLocal: this.#word(at + QUEUED_IS_LOCAL) !== 0,
      next: this.#word(at + QUEUED_NEXT),
    };
  }

  *frames(): Generator<number, void> {
    for (let segment = this.segment(); segment !== undefined; segment = this.segment(segment)) {
      for (let frame = segment.start; frame < segment.end; frame = this.endOf(frame)) yield frame;
    }
  }

  endOf(frame: number): number {
    return frame + this.#word(frame + FRAME_SIZE);
  }

  commandOf(frame: number): Command {
    return commandById(this.#engine.halves[(frame + FRAME_COMMAND) >>> 1] as number) as Command;
  }

  /** A long queue is freed over several turns. */
  free(): void {
    if (this.#engine.exports.freeQueue(this.#address) === 0) setImmediate(() => this.free());
  }

  #word(at: number): number {
    return this.#engine.unsigned[at >>> 2] as number;
  }
}
