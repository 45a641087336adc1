/**
 * One cross-shard command. Each shard of its keys has a part, with a copy of the frame. The handler runs on the
 * first, the home, and reaches the others through this object.
 *
 * Next: engine/cross-shard/run.ts.
 */

import { debugAssert } from '../../../base/assert.js';
import { FRAME_EXTERNALS, FRAME_JOIN, FRAME_SIZE } from '../../../engine/layout/batch.js';
import { OWNER_SHARD } from '../../../engine/layout/control.js';
import {
  ACCEPTOR,
  HOME_STAYS,
  PART_LOADING,
  PART_NO_MEMORY,
  SHORT_ENDED,
  SHORT_HAS_RUN,
  UNDIVIDED_MAX,
} from '../../../engine/layout/cross-shard.js';
import { DIRECT_OUT, SCRATCH_LIST } from '../../../engine/layout/memory.js';
import { REPLY_HEADER } from '../../../engine/layout/reply.js';
import type { BatchHeader } from '../../../rings/messages/frames.js';
import type { KeyNote } from '../../../rings/messages/notes.js';
import { isLastRecord, payloadEnd, readReferences } from '../../../rings/messages/reply-records.js';
import { copyAcross, type Growing } from '../../../shards/wasm/copy.js';
import type { ShardLinks } from '../../../shards/wasm/cross-shard.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import { readWaitRequest, type WaitRequest } from '../../../shards/wasm/waiting.js';
import { chunksOf } from '../../connection/exchange.js';
import { OOM } from '../../scheduling/gate.js';
import { type Reference, releaseReferences } from '../../shards/reference.js';
import type { ShardPort } from '../../shards/shard-port.js';
import type { FramedPart } from '../internal-requests.js';

export interface CrossShardRequest extends Pick<BatchHeader, 'flags' | 'database' | 'protocol'> {
  readonly sender: { readonly id: number; readonly closed: boolean };
  /** Each shard's frame, the home's first. The frames must stay allocated until the command has ended. */
  readonly frames: readonly FramedPart[];
  /** Each frame has only its own shard's keys. */
  readonly isDivided: boolean;
  readonly writes: boolean;
  /** The request is an attempt of a blocking command. */
  readonly mayWait?: boolean;
  /** The request must not start any more, even though it writes. */
  readonly isWithdrawn?: boolean;
}

/** The `frames` of a request that is not divided. `engine` is the acceptor's. */
export function partsOf({ exports, bytes }: Engine, frame: number): FramedPart[] {
  const frames = new Array<FramedPart>(exports.listShards(frame));
  for (let i = 0; i < frames.length; i++) frames[i] = { shard: bytes[SCRATCH_LIST + i] as number, frame };
  return frames;
}

/** `blocked`: an earlier command still needs one of the keys. */
export type Progress = 'ended' | 'running' | 'blocked';

interface Part {
  readonly port: ShardPort;
  readonly frame: number;
  /** In the shard's memory, valid while the port has this epoch; 0 until the part is opened. */
  address: number;
  epoch: number;
}

const isLocked = ({ lock }: ShardPort): boolean => lock.holder() > OWNER_SHARD;

const MINUS = 0x2d;
/** Never changed. */
const NONE: never[] = [];

export class CrossShardCommand implements ShardLinks {
  readonly request: CrossShardRequest;
  readonly ports: ShardPort[];
  /** The encoded reply, unless there is an `error`. */
  reply: (Buffer | Reference)[] = [];
  error: string | undefined;
  /** Set instead of the reply if an attempt has found nothing. */
  wait: WaitRequest | undefined;
  /** The handler has run and left a job. */
  hasJob = false;
  readonly #acceptor: Engine;
  readonly #notes: KeyNote[];
  /** Both stay empty if the command ends in `#runShort`. */
  #parts: Part[] = NONE;
  #byShard: (Part | undefined)[] = NONE;
  /** Number of parts that have their whole frame. */
  #loaded = 0;
  #nowMs = 0;

  /** `notes` receives the key notes of calls between shards. */
  constructor(acceptor: Engine, ports: readonly ShardPort[], request: CrossShardRequest, notes: KeyNote[]) {
    this.#notes = notes;
    this.#acceptor = acceptor;
    this.request = request;
    const { frames } = request;
    // Sized in advance: the first push would allocate space for 17 elements.
    this.ports = new Array(frames.length);
    for (let i = 0; i < frames.length; i++) this.ports[i] = ports[(frames[i] as FramedPart).shard] as ShardPort;
  }

  /** The command has started or waits in line, so later commands on its keys follow it. */
  get isPlaced(): boolean {
    return this.#loaded === this.ports.length;
  }

  /** Does one step. */
  advance(nowMs: number): Progress {
    debugAssert(this.ports.every(isLocked), 'all shards of a command are locked');
    this.#nowMs = nowMs;
    if (this.request.sender.closed && !this.request.writes) return this.#end();
    if (!this.hasJob && this.request.isWithdrawn === true) return this.#end();
    if (this.#parts === NONE) {
      if (this.#isShort()) return this.#runShort();
      this.#makeParts();
    }
    const parts = this.#parts;
    for (const { port, address, epoch } of parts) {
      if (address !== 0 && epoch !== port.epoch) return this.fail(`ERR shard ${port.shard} failed and was emptied`);
    }
    for (; this.#loaded < parts.length; this.#loaded++) {
      const result = this.#load(parts[this.#loaded] as Part);
      if (result === PART_NO_MEMORY) return this.fail(OOM);
      if (result === PART_LOADING) return 'running';
    }
    if (this.hasJob || this.#mayStart()) return this.#run();
    return this.#queue();
  }

  /** Whether it has one shard, and a frame that loads in one step. */
  #isShort(): boolean {
    const { frames, isDivided } = this.request;
    if (frames.length !== 1 || isDivided) return false;
    const { frame } = frames[0] as FramedPart;
    const { unsigned } = this.#acceptor;
    const hasExternals = ((unsigned[(frame + FRAME_JOIN) >> 2] as number) & FRAME_EXTERNALS) !== 0;
    return !hasExternals && (unsigned[(frame + FRAME_SIZE) >> 2] as number) <= UNDIVIDED_MAX;
  }

  #runShort(): Progress {
    const { frames, sender, flags, database, protocol } = this.request;
    const { frame } = frames[0] as FramedPart;
    const port = this.ports[0] as ShardPort;
    const bytes = this.#acceptor.wordAt(frame + FRAME_SIZE);
    const result = port.engine.exports.runShortPart(frame, bytes, sender.id, flags, database, protocol, this.#nowMs);
    if (result === SHORT_ENDED) return this.#collect(port);
    if (result === 0) return this.fail(OOM);
    this.#makeParts();
    Object.assign(this.#parts[0] as Part, { address: result & ~SHORT_HAS_RUN, epoch: port.epoch });
    this.#loaded = 1;
    return (result & SHORT_HAS_RUN) === 0 ? this.#queue() : this.#collect(port);
  }

  #makeParts(): void {
    const { frames } = this.request;
    this.#parts = new Array(frames.length);
    this.#byShard = [];
    for (let i = 0; i < frames.length; i++) {
      const { shard, frame } = frames[i] as FramedPart;
      const part = { port: this.ports[i] as ShardPort, frame, address: 0, epoch: 0 };
      this.#parts[i] = part;
      this.#byShard[shard] = part;
    }
  }

  /** Queued on all shards at one moment, so any two commands have the same order everywhere and cannot deadlock. */
  #queue(): Progress {
    for (const { port, address } of this.#parts) port.engine.exports.queuePart(address);
    return 'blocked';
  }

  #load(part: Part): number {
    const { port, frame } = part;
    const { exports } = port.engine;
    if (part.address === 0) {
      const { isDivided, sender, flags, database, protocol } = this.request;
      const bytes = this.#acceptor.wordAt(frame + FRAME_SIZE);
      part.epoch = port.epoch;
      part.address = exports.openPart(frame, bytes, isDivided, sender.id, flags, database, protocol);
    }
    return part.address === 0 ? PART_NO_MEMORY : exports.loadPart(part.address, this.#nowMs);
  }

  #mayStart(): boolean {
    let mayStart = true;
    // Each shard is asked, so that all begin to read their cold keys.
    for (const { port, address } of this.#parts) {
      if (port.engine.exports.mayStartPart(address, this.#nowMs) === 0) mayStart = false;
    }
    return mayStart;
  }

  #run(): Progress {
    const home = this.#parts[0] as Part;
    const nextHome = home.port.engine.exports.runPart(home.address, this.#nowMs);
    return nextHome === HOME_STAYS ? this.#collect(home.port) : this.#runOn(this.#byShard[nextHome] as Part);
  }

  /** Takes the results of the step that the home has just run. */
  #collect(home: ShardPort): Progress {
    const { exports } = home.engine;
    const { bytes, view } = home.engine.low;
    if (this.request.mayWait === true) this.wait = readWaitRequest(view, home.engine.unsigned);
    if (this.wait !== undefined) return this.#end();
    const start = DIRECT_OUT + REPLY_HEADER;
    const end = payloadEnd(home.engine, DIRECT_OUT);
    const references = readReferences(home, DIRECT_OUT);
    // The error of a job replaces the elements that it has written.
    if (this.hasJob && end > start && bytes[start] === MINUS) releaseReferences(this.reply.splice(0));
    const chunks = chunksOf({ shard: home.shard, from: bytes, start, end, references });
    if (this.reply.length === 0) this.reply = chunks;
    else for (const chunk of chunks) this.reply.push(chunk);
    if (isLastRecord(home.engine, DIRECT_OUT)) return this.#end();
    this.hasJob = true;
    const pinsReads = exports.pinsReads((this.#parts[0] as Part).address) !== 0;
    for (const { port, address } of this.#parts) port.engine.exports.holdPart(address, pinsReads);
    return 'running';
  }

  #runOn(home: Part): Progress {
    const parts = this.#parts;
    parts[parts.indexOf(home)] = parts[0] as Part;
    parts[0] = home;
    return this.#run();
  }

  /** Ends the command with an error. All its shards must be locked. */
  fail(error: string): Progress {
    this.error = error;
    releaseReferences(this.reply.splice(0));
    return this.#end();
  }

  #end(): Progress {
    for (const part of this.#parts) {
      const { port, address, epoch } = part;
      part.address = 0;
      if (address !== 0 && epoch === port.epoch) port.engine.exports.closePart(address);
    }
    return 'ended';
  }

  /** A shard without a part answers 0. */
  callShard(shard: number, task: number, a: number, b: number, c: number): number {
    const part = this.#byShard[shard];
    if (part === undefined || part.address === 0 || part.epoch !== part.port.epoch) return 0;
    (this.#parts[0] as Part).port.moveKeyNotes(this.#notes);
    const result = part.port.engine.exports.serveCall(part.address, this.#nowMs, task, a, b, c);
    part.port.moveKeyNotes(this.#notes);
    return result;
  }

  copyFrom(target: Growing, to: number, shard: number, from: number, bytes: number): void {
    const source = shard === ACCEPTOR ? this.#acceptor : (this.#byShard[shard] as Part).port.engine;
    copyAcross(target, to >>> 0, source, from >>> 0, bytes);
  }
}
