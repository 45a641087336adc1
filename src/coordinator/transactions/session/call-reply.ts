/**
 * The reply of one command in a unit. A long command writes several reply records, and a command on several shards one
 * on each: they are collected here. Long values stay pinned in their shards until the reply is moved, joined or
 * cleared.
 */
import { TEXTS } from '../../../config/commands/texts.js';
import { DIRECT_OUT } from '../../../engine/layout/memory.js';
import { REPLY_HEADER } from '../../../engine/layout/reply.js';
import { payloadEnd, readReferences } from '../../../rings/messages/reply-records.js';
import { copyBetween, copyBytes, copyOf } from '../../../shards/wasm/copy.js';
import type { Engine, Views } from '../../../shards/wasm/engine.js';
import type { PinnedBytes, Reply, ReplySink, Steps } from './contract.js';
import { COPY_STEP } from './write-frame.js';

/** Where the engine writes a unit's replies. */
export const PAYLOAD = DIRECT_OUT + REPLY_HEADER;
export const TAIL_SIZE = 16 * 1024;
/** A script gets an error instead of a longer reply. */
const JOINED_MAX = 2 ** 30;
const MINUS = 0x2d;

/** Whether the last record is the out-of-memory error, which is the only error that can follow a part of a reply. */
function isOutOfMemory(engine: Engine): boolean {
  return engine.fixed.toString('latin1', PAYLOAD, payloadEnd(engine, DIRECT_OUT)) === TEXTS.OUT_OF_MEMORY;
}

export class CallReply {
  /** The reply is an error. */
  hasFailed = false;
  readonly #engines: readonly Engine[];
  /** The reply is these chunks, then the first `#used` bytes of `#tail`. */
  #chunks: (Buffer | PinnedBytes)[] = [];
  readonly #tail: { readonly bytes: Buffer; readonly view: DataView };
  #used = 0;

  constructor(engines: readonly Engine[]) {
    this.#engines = engines;
    const memory = new ArrayBuffer(TAIL_SIZE);
    this.#tail = { bytes: Buffer.from(memory), view: new DataView(memory) };
  }

  /** Appends the shard's last record. An error replaces what came before. `continues`: it may begin inside a value. */
  addRecord(shard: number, continues = false): void {
    const engine = this.#engines[shard] as Engine;
    const end = payloadEnd(engine, DIRECT_OUT);
    if (end !== PAYLOAD && engine.low.bytes[PAYLOAD] === MINUS && (!continues || isOutOfMemory(engine))) this.fail('');
    let done = PAYLOAD;
    for (const { at, address, length, blob } of readReferences({ engine, epoch: 0 }, DIRECT_OUT)) {
      this.#copy(engine.low, done, PAYLOAD + at);
      done = PAYLOAD + at;
      this.#closeTail();
      this.#chunks.push({ shard, address, length, blob });
    }
    this.#copy(engine.low, done, end);
  }

  #copy(from: Views, start: number, end: number): void {
    if (this.#used + end - start > TAIL_SIZE) this.#closeTail();
    if (end - start > TAIL_SIZE) {
      this.#chunks.push(copyOf(from.bytes, start, end));
    } else {
      copyBetween(this.#tail, this.#used, from, start, end - start);
      this.#used += end - start;
    }
  }

  #closeTail(): void {
    if (this.#used !== 0) this.#chunks.push(copyOf(this.#tail.bytes, 0, this.#used));
    this.#used = 0;
  }

  /** Replaces the reply by a line of protocol text. */
  set(line: string): void {
    this.clear();
    for (let i = 0; i < line.length; i++) this.#tail.bytes[i] = line.charCodeAt(i);
    this.#used = line.length;
  }

  fail(line: string): void {
    this.set(line);
    this.hasFailed = true;
  }

  prepend(line: string): void {
    this.#chunks.unshift(Buffer.from(line, 'latin1'));
  }

  append(chunks: readonly Buffer[]): void {
    this.#closeTail();
    for (const chunk of chunks) this.#chunks.push(chunk);
  }

  /** Removes a reply that is an integer of 0 or more, and returns that. */
  takeCount(): number {
    let count = 0;
    for (let i = 1; i < this.#used - 2; i++) count = count * 10 + (this.#tail.bytes[i] as number) - 0x30;
    this.#used = 0;
    return count;
  }

  /** Whether the reply is null or missing. Valid only for a command that replies with a string or null. */
  get isNull(): boolean {
    return this.#chunks.length === 0 && this.#used <= '$-1\r\n'.length;
  }

  clear(): void {
    this.#used = 0;
    this.hasFailed = false;
    if (this.#chunks.length === 0) return;
    for (const chunk of this.#chunks.splice(0)) {
      if (Buffer.isBuffer(chunk)) continue;
      const { exports } = this.#engines[chunk.shard] as Engine;
      if (exports.isChanging() === 0) exports.unpinReply(chunk.blob);
    }
  }

  moveTo(sink: ReplySink): void {
    this.#closeTail();
    this.hasFailed = false;
    for (const chunk of this.#chunks.splice(0)) sink.append(chunk);
  }

  /** Removes the reply, and returns it in one piece. */
  *join(): Steps<Reply> {
    if (this.#chunks.length === 0) {
      const reply = { bytes: this.#tail.bytes, start: 0, end: this.#used };
      this.clear();
      return reply;
    }
    this.#closeTail();
    const size = this.#chunks.reduce((sum, { length }) => sum + length, 0);
    if (size > JOINED_MAX) {
      this.fail('-ERR reply is too large for a script\r\n');
      return yield* this.join();
    }
    const bytes = Buffer.allocUnsafe(size);
    let end = 0;
    for (const chunk of this.#chunks) {
      const from = Buffer.isBuffer(chunk) ? chunk : (this.#engines[chunk.shard] as Engine).bytes;
      const start = Buffer.isBuffer(chunk) ? 0 : chunk.address;
      for (let done = 0; done < chunk.length;) {
        const length = Math.min(chunk.length - done, COPY_STEP - (end % COPY_STEP));
        copyBytes(bytes, end, from, start + done, length);
        done += length;
        end += length;
        if (end % COPY_STEP === 0) yield;
      }
    }
    this.clear();
    return { bytes, start: 0, end };
  }
}
