/** Collects the replies of a transaction's commands. Short ones are joined into chunks; long values stay in place. */

import type { Connection } from '../../../acceptor/connection/connection.js';
import { isBuffered, type Reference, releaseReferences } from '../../../acceptor/shards/reference.js';
import type { ShardPort } from '../../../acceptor/shards/shard-port.js';
import type { ReplySlot, UnitReplies } from '../../../acceptor/turn/unit-replies.js';
import { copyBetween, type MemoryViews } from '../../../shards/wasm/copy.js';
import type { PinnedBytes, ReplySink } from '../session/contract.js';

const SLAB_BYTES = 64 * 1024;
const COPIED_MAX = 2048;

function newSlab(size: number): MemoryViews {
  const { buffer } = Buffer.allocUnsafeSlow(size);
  return { bytes: new Uint8Array(buffer), view: new DataView(buffer) };
}

/** All builders write to one slab, which is replaced when it is full. Chunks that were taken are never overwritten. */
let slab = newSlab(0);
let used = 0;

/** The client. Its output limit applies to the collected bytes, and once it is gone they are discarded. */
interface Receiver {
  readonly isGone: boolean;
  replyBytes: number;
}

export class ExecReplies implements ReplySink {
  readonly #ports: readonly ShardPort[];
  readonly #receiver: Receiver | undefined;
  /** The finished chunks, in order. Undefined while there are none. */
  #pieces: (Buffer | Reference)[] | undefined;
  /** The text that follows `#pieces` lies in this slab, from `#start` to `#end`. */
  #slab = slab;
  #start = 0;
  #end = 0;

  constructor(ports: readonly ShardPort[], receiver?: Receiver) {
    this.#receiver = receiver;
    this.#ports = ports;
  }

  write(from: MemoryViews, start: number, end: number): void {
    const at = this.#extend(end - start);
    copyBetween(this.#slab, at, from, start, end - start);
  }

  /** `text` is short, with one byte per character. */
  writeText(text: string): void {
    const at = this.#extend(text.length);
    for (let i = 0; i < text.length; i++) this.#slab.bytes[at + i] = text.charCodeAt(i);
  }

  append(chunk: Buffer | PinnedBytes): void {
    if (ArrayBuffer.isView(chunk)) {
      this.add(chunk);
      return;
    }
    const { shard, address, length, blob } = chunk;
    const keeper = this.#ports[shard] as ShardPort;
    this.add({ keeper, address, length, blob, epoch: keeper.epoch });
  }

  add(piece: Buffer | Reference): void {
    if (ArrayBuffer.isView(piece) && piece.length <= COPIED_MAX) {
      const at = this.#extend(piece.length);
      this.#slab.bytes.set(piece, at);
      return;
    }
    this.#cut();
    this.#push(piece);
  }

  /** Returns the chunks since the last call. The caller must send or release them. */
  take(): (Buffer | Reference)[] {
    this.#cut();
    const pieces = this.#pieces ?? [];
    this.#pieces = undefined;
    return pieces;
  }

  /**
   * Sends all that has been collected. `slot` is the unit's place among the replies, if it had to wait. A short reply
   * without one allocates nothing.
   */
  send(units: UnitReplies, connection: Connection, slot: ReplySlot | undefined): void {
    if (slot !== undefined || this.#pieces !== undefined) {
      units.answer(connection, slot ?? units.open(connection), this.take());
      return;
    }
    units.write(connection, this.#slab.bytes, this.#start, this.#end);
    if (this.#slab === slab && this.#end === used) used = this.#start;
    this.#end = this.#start;
  }

  /** Returns the offset of `length` further bytes in `#slab`. */
  #extend(length: number): number {
    if (used + length > slab.bytes.length) {
      slab = newSlab(Math.max(SLAB_BYTES, length));
      used = 0;
    }
    if (this.#slab !== slab || this.#end !== used) {
      this.#cut();
      this.#slab = slab;
      this.#start = used;
    }
    used += length;
    this.#end = used;
    return used - length;
  }

  #cut(): void {
    if (this.#end !== this.#start)
      this.#push(Buffer.from(this.#slab.bytes.buffer, this.#start, this.#end - this.#start));
    this.#start = this.#end;
  }

  #push(piece: Buffer | Reference): void {
    const receiver = this.#receiver;
    if (receiver !== undefined && isBuffered(piece)) receiver.replyBytes += piece.length;
    if (receiver?.isGone === true) releaseReferences([piece]);
    else if (this.#pieces === undefined) this.#pieces = [piece];
    else this.#pieces.push(piece);
  }
}
