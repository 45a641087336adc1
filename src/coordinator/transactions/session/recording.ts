/**
 * The commands of a dry run, as the segments of an entry of writes (messages/writes-entry.ts). A run that is rolled
 * back also keeps its scripts' reads, in local segments: its own node repeats them with the writes, so that statistics,
 * key events and tracking see each command once, and in its place.
 */
import {
  FRAME_ARGC,
  FRAME_COMMAND,
  FRAME_HASH,
  FRAME_HEADER,
  FRAME_INDEX,
  FRAME_JOIN,
  FRAME_SIZE,
} from '../../../engine/layout/batch.js';
import { DIRECT_IN } from '../../../engine/layout/memory.js';
import {
  SEGMENT_DATABASE,
  SEGMENT_HEADER,
  SEGMENT_IS_LOCAL,
  SEGMENT_PROTOCOL,
  SEGMENT_SIZE,
} from '../../../rings/messages/writes-entry.js';
import { copyBetween, copyBytes, type MemoryViews } from '../../../shards/wasm/copy.js';
import { Abort } from './abort.js';
import type { Argument } from './contract.js';
import { lengthOf } from './write-frame.js';

const FIRST_BYTES = 64 * 1024;
/** A larger buffer is not kept for the next run. */
const REUSED_MAX = 1024 ** 2;
const NO_SEGMENT = -1;

/** The resource limits of a dry run. They are plain data, so that they can be sent to script threads. */
export interface RecordingLimits {
  /** Limit on the frames for the log. A script that exceeds it is aborted. */
  readonly bytes: number;
  /** Limit on the local frames. Reads beyond it are not recorded. */
  readonly localBytes: number;
  readonly steps: number;
  /** `script-max-memory` and `busy-reply-threshold`. */
  readonly memory: number;
  readonly busyMs: number;
}

/** The state of a session that a frame depends on. */
interface Context {
  readonly database: number;
  readonly protocol: number;
}

export class Recording implements MemoryViews {
  bytes: Buffer = Buffer.allocUnsafeSlow(FIRST_BYTES);
  view: DataView = new DataView(this.bytes.buffer);
  length = 0;
  /** The part of `length` that is for the log. */
  loggedBytes = 0;
  /** Counts the replies that have been sorted for a script (runner/ordered/rewrites.ts). */
  sorted = 0;
  limits: RecordingLimits = { bytes: 0, localBytes: 0, steps: 0, memory: 0, busyMs: 0 };
  /** The offset of the segment that takes further frames, and its header's second word. */
  #segment = NO_SEGMENT;
  #kind = 0;

  begin(limits: RecordingLimits): void {
    this.limits = limits;
    this.reset();
  }

  /** Like `clear`, but also drops a large buffer. */
  reset(): void {
    if (this.bytes.length > REUSED_MAX) this.#use(Buffer.allocUnsafeSlow(FIRST_BYTES));
    this.clear();
  }

  clear(): void {
    this.length = 0;
    this.loggedBytes = 0;
    this.#segment = NO_SEGMENT;
  }

  /** Returns the offset at which the next command's segment will begin. */
  endSegment(): number {
    this.#segment = NO_SEGMENT;
    return this.length;
  }

  /** Adds the command whose `count` arguments are in the frame at DIRECT_IN of a shard, up to `end`. */
  addCall(
    context: Context,
    isWrite: boolean,
    id: number,
    count: number,
    shard: number,
    from: MemoryViews,
    end: number,
  ): void {
    const at = this.#extend(context, !isWrite, (end - DIRECT_IN + 7) & ~7);
    if (at < 0) return;
    this.#writeHeader(at, id, count, shard + 1);
    copyBetween(this, at + FRAME_HEADER, from, DIRECT_IN + FRAME_HEADER, end - DIRECT_IN - FRAME_HEADER);
  }

  /** Adds a command with `args` from index `first` on. */
  addArguments(context: Context, isWrite: boolean, id: number, args: readonly Argument[], first: number): void {
    let size = FRAME_HEADER;
    for (let i = first; i < args.length; i++) size += 4 * Math.ceil(lengthOf(args[i] as Argument) / 4) + 4;
    let at = this.#extend(context, !isWrite, size + (size % 8));
    if (at < 0) return;
    this.#writeHeader(at, id, args.length - first, 0);
    at += FRAME_HEADER;
    for (let i = first; i < args.length; i++) {
      const arg = args[i] as Argument;
      const text = typeof arg === 'object' ? Buffer.concat(arg).toString('latin1') : String(arg);
      this.view.setUint32(at, text.length, true);
      this.bytes.write(text, at + 4, 'latin1');
      at += (text.length + 7) & ~3;
    }
  }

  /** Adds a transaction's frames. They are all logged, reads too. */
  addFrames(context: Context, frames: Uint8Array): void {
    const at = this.#extend(context, false, frames.length);
    copyBytes(this.bytes, at, frames, 0, frames.length);
  }

  /** The frame must be the last. `hint` is its shard plus 1, or 0 (engine/layout/queue.ts). */
  #writeHeader(at: number, id: number, count: number, hint: number): void {
    const { view } = this;
    view.setUint32(at + FRAME_SIZE, this.length - at, true);
    view.setUint16(at + FRAME_COMMAND, id, true);
    view.setUint16(at + FRAME_INDEX, hint, true);
    view.setUint32(at + FRAME_ARGC, count, true);
    view.setUint32(at + FRAME_JOIN, 0, true);
    view.setFloat64(at + FRAME_HASH, 0, true);
  }

  /** Returns the offset of `size` further bytes of frames, or -1 if they are left out. */
  #extend({ database, protocol }: Context, isLocal: boolean, size: number): number {
    if (isLocal && this.length - this.loggedBytes + size > this.limits.localBytes) return -1;
    const kind = database | (protocol << 8) | (isLocal ? 1 << 16 : 0);
    const isNew = this.#segment === NO_SEGMENT || kind !== this.#kind;
    const added = size + (isNew ? SEGMENT_HEADER : 0);
    if (!isLocal && this.loggedBytes + added > this.limits.bytes) throw new Abort('stored');
    if (this.length + added > this.bytes.length) this.#grow(this.length + added);
    if (isNew) this.#openSegment(kind);
    this.length += added;
    if (!isLocal) this.loggedBytes += added;
    this.view.setUint32(this.#segment + SEGMENT_SIZE, this.length - this.#segment, true);
    return this.length - size;
  }

  #openSegment(kind: number): void {
    this.#segment = this.length;
    this.#kind = kind;
    this.view.setUint32(this.length + SEGMENT_DATABASE, kind, true);
  }

  #grow(needed: number): void {
    const bytes = Buffer.allocUnsafeSlow(Math.max(needed, 2 * this.bytes.length));
    this.bytes.copy(bytes, 0, 0, this.length);
    this.#use(bytes);
  }

  #use(bytes: Buffer): void {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer);
  }
}

/** The segment at a byte offset. */
export interface Segment extends Context {
  readonly isLocal: boolean;
  /** Offsets of its frames. */
  readonly start: number;
  readonly end: number;
}

export function segmentAt({ bytes, view }: MemoryViews, at: number): Segment {
  return {
    database: bytes[at + SEGMENT_DATABASE] as number,
    protocol: bytes[at + SEGMENT_PROTOCOL] as number,
    isLocal: bytes[at + SEGMENT_IS_LOCAL] !== 0,
    start: at + SEGMENT_HEADER,
    end: at + view.getUint32(at + SEGMENT_SIZE, true),
  };
}
