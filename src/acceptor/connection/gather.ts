/**
 * Merges the replies of several shards into request order. Normally the engine does it (engine/wire/gather.ts), on
 * copies in the acceptor's memory. Replies that reference long values, or that don't fit, are merged here.
 */
import { JOIN_NONE, JOIN_SUM } from '../../engine/layout/batch.js';
import { GATHER_BYTES, GATHER_HEADER, GATHER_INDEX, GATHER_JOIN } from '../../engine/layout/reply.js';
import { copyBytes, copyOf } from '../../shards/wasm/copy.js';
import type { Engine, Views } from '../../shards/wasm/engine.js';
import { addLitterIfLimited } from '../../shards/wasm/litter.js';
import { type PlacedReference, type Reference, releaseReferences } from '../shards/reference.js';
import type { Exchange, Part } from './exchange.js';
import type { Output } from './output.js';

/** Bytes that the gatherer needs in the acceptor's memory. */
export const GATHER_BUFFER_BYTES = 8 * 1024 * 1024;
const OUT_BYTES = 4 * 1024 * 1024;
/** For all shards, and all other groups. */
const LIST_BYTES = 2048;
/** Spare output bytes. Merging never grows the replies, except that a sum may be longer than its addends. */
const SLACK = 64;
/** Bytes of the arena that may stay in use between turns, because replies from other groups take a turn or two. */
const KEPT_BYTES = 256 * 1024;
const INSERTED_MAX = 16;
/** More bytes than the header of any array has. */
const HEADER_MAX = 16;

export class Gatherer {
  readonly #engine: Engine;
  readonly #list: number;
  readonly #out: number;
  /** Parts are kept here, as a rule until the turn ends. */
  readonly #arena: number;
  readonly #arenaEnd: number;
  #next: number;
  /** Exchanges that have parts in the arena. */
  readonly #open = new Set<Exchange>();
  /** The arena has parts, so `endTurn` must be called. */
  isInUse = false;

  /** `room` is the address of its work buffer in the acceptor's memory. */
  constructor(engine: Engine, room: number) {
    this.#engine = engine;
    this.#list = room;
    this.#out = room + LIST_BYTES;
    this.#arena = this.#out + OUT_BYTES;
    this.#arenaEnd = room + GATHER_BUFFER_BYTES;
    this.#next = this.#arena;
  }

  get #views(): Views {
    return this.#engine.viewsUpTo(this.#arenaEnd);
  }

  /** Adds a copy of a part to an exchange. */
  add(exchange: Exchange, part: Part): void {
    const size = part.end - part.start;
    let kept: Part;
    if (part.isOwn === true || part.references.length !== 0 || this.#next + size > this.#arenaEnd) {
      kept = ownPart(part);
    } else {
      copyBytes(this.#views.bytes, this.#next, part.from, part.start, size);
      const { shard, references } = part;
      kept = { shard, from: this.#views.bytes, start: this.#next, end: this.#next + size, references };
      this.#next += size;
      this.#open.add(exchange);
      this.isInUse = true;
    }
    exchange.parts?.push(kept);
  }

  /** Resets the arena. Parts of incomplete exchanges are copied out first, unless there are only a few. */
  endTurn(): void {
    if (this.#open.size !== 0 && this.#next - this.#arena < KEPT_BYTES) return;
    this.#next = this.#arena;
    this.isInUse = false;
    if (this.#open.size === 0) return;
    for (const { parts } of this.#open) {
      if (parts === undefined) continue;
      for (const [i, part] of parts.entries()) if (part.from === this.#views.bytes) parts[i] = ownPart(part);
    }
    this.#open.clear();
  }

  /** Discards an exchange's replies. */
  drop(exchange: Exchange): void {
    this.#open.delete(exchange);
    for (const { references } of exchange.parts ?? []) releaseReferences(references);
  }

  /** Merges a complete exchange. The fast path writes to `output`; the slow path returns the chunks to send. */
  finish(exchange: Exchange, output: Output | undefined): (Buffer | Reference)[] | undefined {
    const parts = exchange.parts as Part[];
    this.#open.delete(exchange);
    sortByShard(parts);
    const { failure, count } = exchange;
    if (exchange.hasRefusedElements) return withoutRefusedArrays(gatherSlowly(parts, count, failure));
    if (failure !== undefined || !fits(parts)) return gatherSlowly(parts, count, failure).flat();
    if (output === undefined) return undefined;
    const lists = this.#writeLists(parts);
    if (lists < 0) return gatherSlowly(parts, count).flat();
    const end = this.#engine.exports.gather(this.#list, lists, this.#out) >>> 0;
    output?.write(this.#views.bytes, this.#out, end - this.#out);
    return undefined;
  }

  /** Makes each shard's replies contiguous and lists their ranges. Returns the count, or -1 if the arena is full. */
  #writeLists(parts: readonly Part[]): number {
    const { unsigned, bytes } = this.#views;
    let entry = this.#list >> 2;
    let next = this.#next;
    let lists = 0;
    for (let i = 0; i < parts.length;) {
      const first = parts[i] as Part;
      let count = 1;
      while (parts[i + count]?.shard === first.shard) count++;
      let { start, end } = first;
      if (count > 1 || first.from !== bytes) {
        start = next;
        for (const part of parts.slice(i, i + count)) {
          if (next + part.end - part.start > this.#arenaEnd) return -1;
          copyBytes(bytes, next, part.from, part.start, part.end - part.start);
          next += part.end - part.start;
        }
        end = next;
      }
      unsigned[entry++] = start;
      unsigned[entry++] = end;
      lists++;
      i += count;
    }
    return lists;
  }
}

/** Stable. Most exchanges have two or three parts, for which `sort` costs more than the merging. */
function sortByShard(parts: Part[]): void {
  if (parts.length > INSERTED_MAX) parts.sort((a, b) => a.shard - b.shard);
  for (let i = 1; i < parts.length; i++) {
    const part = parts[i] as Part;
    let at = i;
    for (; at > 0 && (parts[at - 1] as Part).shard > part.shard; at--) parts[at] = parts[at - 1] as Part;
    parts[at] = part;
  }
}

/** Whether the engine can merge these parts. */
function fits(parts: readonly Part[]): boolean {
  let size = SLACK;
  for (const part of parts) {
    if (part.references.length !== 0) return false;
    size += part.end - part.start;
  }
  return size <= OUT_BYTES;
}

function ownPart(part: Part): Part {
  if (part.isOwn === true) return part;
  addLitterIfLimited(part.end - part.start);
  const from = copyOf(part.from, part.start, part.end);
  return { shard: part.shard, from, start: 0, end: from.byteLength, references: part.references, isOwn: true };
}

/** One numbered reply, or a fragment of one. */
interface Fragment {
  readonly index: number;
  readonly join: number;
  readonly content: (Buffer | Reference)[];
}

/**
 * Merges parts without the engine and returns the chunks of each reply. If a shard has failed, `failure` replaces every
 * missing reply and every reply that is joined from several parts.
 */
function gatherSlowly(parts: readonly Part[], count: number, failure?: Buffer): (Buffer | Reference)[][] {
  const replies: Fragment[][] = Array.from({ length: count }, () => []);
  for (const piece of parts.map(ownPart).flatMap(fragmentsOf)) replies[piece.index]?.push(piece);
  return replies.map((pieces) => {
    const join = pieces[0]?.join ?? JOIN_NONE;
    if (failure !== undefined && (pieces.length === 0 || join !== JOIN_NONE)) return [failure];
    return join === JOIN_NONE ? pieces.flatMap((piece) => piece.content) : [joined(pieces, join)];
  });
}

/**
 * Replaces each split array that has an error among its elements with that error, which is the reply on one shard. No
 * other reply is only the header of an array with elements.
 */
function withoutRefusedArrays(replies: readonly (Buffer | Reference)[][]): (Buffer | Reference)[] {
  const startOf = ([first]: readonly (Buffer | Reference)[]): string =>
    Buffer.isBuffer(first) ? first.toString('latin1', 0, HEADER_MAX) : '';
  const kept: (Buffer | Reference)[][] = [];
  for (let i = 0; i < replies.length;) {
    const reply = replies[i++] as (Buffer | Reference)[];
    const length = reply.length === 1 ? Number(/^\*(\d+)\r\n$/.exec(startOf(reply))?.[1] ?? 0) : 0;
    const elements = replies.slice(i, i + length);
    i += length;
    const error = elements.find((element) => startOf(element).startsWith('-'));
    if (error !== undefined) releaseReferences(elements.flat());
    kept.push(error ?? [reply, ...elements].flat());
  }
  return kept.flat();
}

/** The fragments are views of the part, which must have a buffer of its own. */
function fragmentsOf(part: Part): Fragment[] {
  const text = part.from as Buffer;
  const view = new DataView(part.from.buffer, part.from.byteOffset);
  const pieces: Fragment[] = [];
  let reference = 0;
  for (let at = part.start; at < part.end;) {
    const bytes = view.getUint32(at + GATHER_BYTES, true);
    const content: (Buffer | Reference)[] = [];
    let from = at + GATHER_HEADER;
    const end = from + bytes;
    for (; ; reference++) {
      const next: PlacedReference | undefined = part.references[reference];
      if (next === undefined || part.start + next.at > end) break;
      content.push(text.subarray(from, part.start + next.at), next);
      from = part.start + next.at;
    }
    content.push(text.subarray(from, end));
    pieces.push({
      index: view.getUint16(at + GATHER_INDEX, true),
      join: view.getUint16(at + GATHER_JOIN, true),
      content,
    });
    at = end + ((4 - (bytes & 3)) & 3);
  }
  return pieces;
}

function joined(pieces: readonly Fragment[], join: number): Buffer {
  const replies = pieces.map((piece) => Buffer.concat(piece.content.filter(Buffer.isBuffer)).toString('latin1'));
  const failure = replies.find((reply) => reply.startsWith('-'));
  if (failure !== undefined) return Buffer.from(failure, 'latin1');
  if (join !== JOIN_SUM) return Buffer.from('+OK\r\n');
  const sum = replies.reduce((total, reply) => total + Number(reply.slice(1, -2)), 0);
  return Buffer.from(`:${sum}\r\n`);
}
