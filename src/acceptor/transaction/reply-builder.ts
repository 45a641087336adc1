/** Collects the replies of a transaction's commands. Short ones are joined into chunks; long values stay in place. */
import type { PinnedBytes, ReplySink } from '../../atomic/types.js';
import { copyBytes } from '../../wasm/copy.js';
import type { Reference } from '../shards/reference.js';
import type { ShardPort } from '../shards/shard-port.js';

const SLAB_BYTES = 16 * 1024;
/** Up to this size, a loop over the bytes costs less than a view. */
const LOOPED_MAX = 64;

/** All builders write to one slab, which is replaced when it is full and never overwritten. */
let slab = Buffer.alloc(0);
let used = 0;

export class ReplyBuilder implements ReplySink {
  readonly #ports: readonly ShardPort[];
  #pieces: (Buffer | Reference)[] | undefined;
  /** The text after `#pieces`. */
  #slab = slab;
  #start = 0;
  #end = 0;

  constructor(ports: readonly ShardPort[]) {
    this.#ports = ports;
  }

  write({ bytes }: { readonly bytes: Uint8Array }, start: number, end: number): void {
    const length = end - start;
    const at = this.#extend(length);
    const to = this.#slab;
    if (length > LOOPED_MAX) copyBytes(to, at, bytes, start, length);
    else for (let i = 0; i < length; i++) to[at + i] = bytes[start + i] as number;
  }

  /** `text` is short, with one byte per character. */
  writeText(text: string): void {
    const at = this.#extend(text.length);
    for (let i = 0; i < text.length; i++) this.#slab[at + i] = text.charCodeAt(i);
  }

  append(chunk: Buffer | PinnedBytes): void {
    if (chunk instanceof Uint8Array) {
      this.add(chunk);
      return;
    }
    const { shard, address, length, blob } = chunk;
    const keeper = this.#ports[shard] as ShardPort;
    this.add({ keeper, address, length, blob, epoch: keeper.epoch });
  }

  add(piece: Buffer | Reference): void {
    if (piece instanceof Uint8Array && piece.length <= SLAB_BYTES / 8) {
      this.write({ bytes: piece }, 0, piece.length);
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

  /** Returns the offset of `length` further bytes in `#slab`. */
  #extend(length: number): number {
    if (used + length > slab.length) {
      slab = Buffer.allocUnsafe(Math.max(SLAB_BYTES, length));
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
    if (this.#end !== this.#start) this.#push(this.#slab.subarray(this.#start, this.#end));
    this.#start = this.#end;
  }

  #push(piece: Buffer | Reference): void {
    if (this.#pieces === undefined) this.#pieces = [piece];
    else this.#pieces.push(piece);
  }
}
