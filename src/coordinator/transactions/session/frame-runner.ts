/**
 * Runs the frames of a transaction. A step takes several of them, and copies each to the shard that it hints at
 * (engine/layout/queue.ts). A shard that meets a frame of another shard stops and names that shard. A frame that needs
 * more is decoded and takes the general path.
 *
 * Next: engine/unit/short-calls.ts, or any-command.ts.
 */

import { type Command, commandById, subcommandByName } from '../../../config/commands/table.js';
import {
  ARG_EXTERNAL,
  FRAME_ARGC,
  FRAME_BOUND,
  FRAME_COMMAND,
  FRAME_HEADER,
  FRAME_INDEX,
  FRAME_SIZE,
} from '../../../engine/layout/batch.js';
import { CHUNK_HEADER, CHUNK_NEXT, CHUNK_USED } from '../../../engine/layout/chunk.js';
import { DIRECT_IN, DIRECT_OUT } from '../../../engine/layout/memory.js';
import { REPLY_COUNT } from '../../../engine/layout/reply.js';
import { CALLS_COMPLEX, CALLS_DONE, CALLS_HELD, CALLS_JOB } from '../../../engine/layout/unit.js';
import { payloadEnd, referenceCount } from '../../../rings/messages/reply-records.js';
import { copyBetween, type MemoryViews } from '../../../shards/wasm/copy.js';
import { Engine } from '../../../shards/wasm/engine.js';
import { runCommand } from './any-command.js';
import { PAYLOAD } from './call-reply.js';
import type { Argument, ReplySink, Steps } from './contract.js';
import type { OpenCall } from './open-call.js';
import { PER_STEP } from './routes.js';
import { COPY_STEP, SHORT_MAX, writeShortFrame } from './write-frame.js';

const FRAMES_PER_STEP = 16;

export class FrameRunner {
  readonly #call: OpenCall;
  /** The rest of the current frame's work. */
  #steps: Steps | undefined;

  constructor(call: OpenCall) {
    this.#call = call;
  }

  get isInsideFrame(): boolean {
    return this.#steps !== undefined;
  }

  abandon(): void {
    this.#call.bound = 0;
    this.#steps = undefined;
  }

  step(source: MemoryViews, start: number, end: number, sink: ReplySink): number {
    const at = this.#steps === undefined ? this.#runChunk(source, start, end, sink) : start;
    if (this.#steps?.next().done !== true) return at;
    this.#steps = undefined;
    this.#call.reply.moveTo(sink);
    this.#call.unit.sequence++;
    return at + frameSize(source, at);
  }

  #runChunk(source: MemoryViews, start: number, end: number, sink: ReplySink): number {
    const frames = rangeViews(source, end);
    const last = chunkEnd(frames, start, end);
    if (last === start) this.#steps = this.#runDecoded(source, start);
    let at = start;
    while (at < last && this.#steps === undefined) at = this.#runAlike(source, at, endOfHint(frames, at, last), sink);
    return at;
  }

  /** Runs frames that have the same hint. */
  #runAlike(source: MemoryViews, at: number, end: number, sink: ReplySink): number {
    const { unit, reply } = this.#call;
    const frames = rangeViews(source, end);
    const hint = hintOf(frames, at);
    let result = hint === 0 || hint > unit.engines.length ? unit.anyShard() : hint - 1;
    for (let isRouted = 0; result < CALLS_DONE; isRouted = 1) {
      const shard = result;
      const engine = unit.use(shard);
      copyBetween(engine.low, DIRECT_IN, frames, at, end - at);
      result = engine.exports.runCalls(DIRECT_IN, DIRECT_IN + end - at, unit.context, unit.sequence, isRouted);
      const ran = engine.low.halves[(DIRECT_OUT + REPLY_COUNT) >> 1] as number;
      unit.sequence += ran;
      for (let i = 0; i < ran; i++) at += frameSize(frames, at);
      if (referenceCount(engine, DIRECT_OUT) !== 0) {
        reply.addRecord(shard);
        reply.moveTo(sink);
      } else if (ran !== 0) {
        sink.write(engine.low, PAYLOAD, payloadEnd(engine, DIRECT_OUT));
      }
      if (result === CALLS_HELD) unit.host.held(shard);
      if (unit.hasJournal) unit.checkJournal(shard);
      if (result === CALLS_JOB) this.#steps = this.#call.resume(shard);
    }
    if (result === CALLS_COMPLEX) this.#steps = this.#runDecoded(source, at);
    return at;
  }

  *#runDecoded(source: MemoryViews, frame: number): Steps {
    const { command, args } = yield* readFrame(source, frame);
    this.#call.bound = source.bytes[frame + FRAME_BOUND] as number;
    yield* runCommand(this.#call, command, args, false);
    this.#call.bound = 0;
  }

  /**
   * Whether no other command holds a key of the frames on this shard. Frames that are too large to check in one step
   * may run only while no key at all is held.
   */
  mayRun(shard: number, source: MemoryViews, start: number, end: number): boolean {
    const { unit } = this.#call;
    const engine = unit.use(shard);
    const { exports } = engine;
    if (exports.hasHolds() === 0) return true;
    for (let at = start, frames = 0; at < end; at += frameSize(source, at)) {
      const read = readFrame(source, at).next();
      if (read.done !== true || ++frames > PER_STEP) return false;
      const { command, args } = read.value;
      if (command.place === 'acceptor') continue;
      // With one key, the arguments after it are left out: they do not affect holds, and may be long.
      const hasOneKey = command.keys.length === 1 && !command.isCrossShard && command.spec.split === undefined;
      const needed = hasOneKey ? Math.min(args.length, command.keys[0]?.first as number) : args.length;
      const frameEnd = writeShortFrame(engine, command.id, args, 0, needed);
      if (frameEnd === 0) return false;
      exports.openCall(frameEnd - DIRECT_IN);
      const isFree = exports.prepareCall(unit.context, unit.sequence) !== 0;
      exports.closeCall(false);
      if (!isFree) return false;
    }
    return true;
  }
}

function chunkEnd(source: MemoryViews, start: number, end: number): number {
  let at = start;
  for (let frames = 0; frames < FRAMES_PER_STEP && at < end; frames++) {
    const next = at + frameSize(source, at);
    if (next - start > SHORT_MAX) break;
    at = next;
  }
  return at;
}

function hintOf({ view }: MemoryViews, frame: number): number {
  return view.getUint16(frame + FRAME_INDEX, true);
}

function endOfHint(source: MemoryViews, start: number, end: number): number {
  const hint = hintOf(source, start);
  let at = start;
  while (at < end && hintOf(source, at) === hint) at += frameSize(source, at);
  return at;
}

interface Request {
  /** The subcommand, if the frame is a container's. */
  readonly command: Command;
  readonly args: Argument[];
}

function frameSize({ view }: MemoryViews, frame: number): number {
  return view.getUint32(frame + FRAME_SIZE, true);
}

function* readFrame(source: MemoryViews, frame: number): Steps<Request> {
  const { view, bytes } = source;
  const own = Buffer.from(bytes.buffer, bytes.byteOffset + frame, frameSize(source, frame));
  const args = new Array<Argument>(view.getUint32(frame + FRAME_ARGC, true));
  for (let i = 0, at = FRAME_HEADER, stepStart = 0; i < args.length; i++) {
    const length = view.getUint32(frame + at, true);
    const isExternal = (length & ARG_EXTERNAL) !== 0;
    args[i] = isExternal ? chunksAt(source, frame + at + 4) : own.toString('latin1', at + 4, at + 4 + length);
    at += isExternal ? 8 : (length + 7) & ~3;
    if ((i + 1) % PER_STEP !== 0 && at - stepStart < COPY_STEP) continue;
    stepStart = at;
    yield;
  }
  const command = commandById(view.getUint16(frame + FRAME_COMMAND, true)) as Command;
  const [name] = args;
  const subcommand = command.subcommands.size !== 0 && typeof name === 'string' && subcommandByName(command, name);
  return subcommand ? { command: subcommand, args: args.slice(1) } : { command, args };
}

function chunksAt({ view, bytes }: MemoryViews, link: number): Uint8Array[] {
  const parts: Uint8Array[] = [];
  for (let chunk = view.getUint32(link, true); chunk !== 0; chunk = view.getUint32(chunk + CHUNK_NEXT, true)) {
    const start = chunk + CHUNK_HEADER;
    parts.push(bytes.subarray(start, start + view.getUint32(chunk + CHUNK_USED, true)));
  }
  return parts;
}

/** The fastest views of the frames before `end`. They may lack the chunks of long arguments. */
function rangeViews(source: MemoryViews, end: number): MemoryViews {
  return source instanceof Engine ? source.viewsUpTo(end) : source;
}
