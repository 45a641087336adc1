/**
 * One command on lent shards. Each shard of its keys has a part, with a copy of the frame. The handler runs on the
 * first, the home, and reaches the others through this object.
 *
 * Next: engine/lend/run.ts.
 */

import { FRAME_SIZE } from '../../../engine/layout/batch.js';
import { ACCEPTOR, HOME_STAYS, PART_LOADING, PART_NO_MEMORY } from '../../../engine/layout/lending.js';
import { DIRECT_OUT, SCRATCH_LIST } from '../../../engine/layout/memory.js';
import { REPLY_BYTES, REPLY_FLAGS, REPLY_HEADER, REPLY_LAST } from '../../../engine/layout/reply.js';
import type { BatchHeader } from '../../../message/frames.js';
import type { KeyNote } from '../../../message/notes.js';
import { copyBetween, type MemoryViews } from '../../../wasm/copy.js';
import type { Engine } from '../../../wasm/engine.js';
import type { ShardLinks } from '../../../wasm/lending.js';
import { readWaitRequest, type WaitRequest } from '../../../wasm/waiting.js';
import { chunksOf } from '../../connection/connection.js';
import { OOM } from '../../scheduling/gate.js';
import { type Reference, releaseReferences } from '../../shards/reference.js';
import { readReferences } from '../../shards/reply-records.js';
import type { ShardPort } from '../../shards/shard-port.js';
import type { FramedPart } from '../internal-requests.js';

export interface LentRequest extends Pick<BatchHeader, 'flags' | 'database' | 'protocol'> {
  readonly sender: { readonly id: number; readonly closed: boolean };
  /** Each shard's frame, the home's first. The frames must stay allocated until the command has ended. */
  readonly frames: readonly FramedPart[];
  /** Each frame has only its own shard's keys. */
  readonly isDivided: boolean;
  readonly writes: boolean;
  /** It is the attempt of a blocking command. */
  readonly mayWait?: boolean;
  /** Although it writes, it must not start any more. */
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

const MINUS = 0x2d;

export class LentCommand implements ShardLinks {
  readonly request: LentRequest;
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
  readonly #parts: Part[];
  readonly #byShard: (Part | undefined)[];
  /** Number of parts that have their whole frame. */
  #loaded = 0;
  #nowMs = 0;

  /** `notes` receives the key notes of calls between shards. */
  constructor(acceptor: Engine, ports: readonly ShardPort[], request: LentRequest, notes: KeyNote[]) {
    this.#notes = notes;
    this.#acceptor = acceptor;
    this.request = request;
    this.#byShard = new Array(ports.length);
    // Sized in advance: the first push would allocate space for 17 elements.
    this.ports = new Array(request.frames.length);
    this.#parts = new Array(request.frames.length);
    let index = 0;
    for (const { shard, frame } of request.frames) {
      const part = { port: ports[shard] as ShardPort, frame, address: 0, epoch: 0 };
      this.ports[index] = part.port;
      this.#parts[index++] = part;
      this.#byShard[shard] = part;
    }
  }

  /** It has started or waits in line, so later commands on its keys follow it. */
  get isPlaced(): boolean {
    return this.#loaded === this.#parts.length;
  }

  /** Does one step. All its shards must be lent. */
  advance(nowMs: number): Progress {
    const parts = this.#parts;
    this.#nowMs = nowMs;
    if (this.request.sender.closed && !this.request.writes) return this.#end();
    if (!this.hasJob && this.request.isWithdrawn === true) return this.#end();
    for (const { port, address, epoch } of parts) {
      if (address !== 0 && epoch !== port.epoch) return this.fail(`ERR shard ${port.shard} failed and was emptied`);
    }
    for (; this.#loaded < parts.length; this.#loaded++) {
      const result = this.#load(parts[this.#loaded] as Part);
      if (result === PART_NO_MEMORY) return this.fail(OOM);
      if (result === PART_LOADING) return 'running';
    }
    if (this.hasJob || this.#mayStart()) return this.#run();
    // Queued on all shards at one moment, so any two commands have the same order everywhere and cannot deadlock.
    for (const { port, address } of parts) port.engine.exports.queuePart(address);
    return 'blocked';
  }

  #load(part: Part): number {
    const { port, frame } = part;
    const { exports } = port.engine;
    if (part.address === 0) {
      const { isDivided, sender, flags, database, protocol } = this.request;
      const bytes = this.#acceptor.unsigned[(frame + FRAME_SIZE) >> 2] as number;
      part.epoch = port.epoch;
      part.address = exports.openPart(frame, bytes, isDivided, sender.id, flags, database, protocol);
    }
    return part.address === 0 ? PART_NO_MEMORY : exports.loadPart(part.address, this.#nowMs);
  }

  #mayStart(): boolean {
    for (const { port, address } of this.#parts) {
      if (port.engine.exports.mayStartPart(address, this.#nowMs) === 0) return false;
    }
    return true;
  }

  #run(): Progress {
    const home = this.#parts[0] as Part;
    const { exports, bytes, halves, unsigned, view } = home.port.engine;
    const nextHome = exports.runPart(home.address, this.#nowMs);
    if (nextHome !== HOME_STAYS) return this.#runOn(this.#byShard[nextHome] as Part);
    if (this.request.mayWait === true) this.wait = readWaitRequest(view, unsigned);
    if (this.wait !== undefined) return this.#end();
    const start = DIRECT_OUT + REPLY_HEADER;
    const end = start + (unsigned[(DIRECT_OUT + REPLY_BYTES) >> 2] as number);
    const references = readReferences(home.port, DIRECT_OUT);
    // The error of a job replaces the elements that it has written.
    if (this.hasJob && end > start && bytes[start] === MINUS) releaseReferences(this.reply.splice(0));
    const chunks = chunksOf({ shard: home.port.shard, from: bytes, start, end, references });
    if (this.reply.length === 0) this.reply = chunks;
    else for (const chunk of chunks) this.reply.push(chunk);
    if (((halves[(DIRECT_OUT + REPLY_FLAGS) >> 1] as number) & REPLY_LAST) !== 0) return this.#end();
    this.hasJob = true;
    const pinsReads = exports.pinsReads(home.address) !== 0;
    for (const { port, address } of this.#parts) port.engine.exports.holdPart(address, pinsReads);
    return 'running';
  }

  #runOn(home: Part): Progress {
    const parts = this.#parts;
    parts[parts.indexOf(home)] = parts[0] as Part;
    parts[0] = home;
    return this.#run();
  }

  /** Ends the command with an error. All its shards must be lent. */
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

  copyFrom(target: MemoryViews, to: number, shard: number, from: number, bytes: number): void {
    const source = shard === ACCEPTOR ? this.#acceptor : (this.#byShard[shard] as Part).port.engine;
    copyBetween(target, to >>> 0, source, from >>> 0, bytes);
  }
}
