/** A bundle of memcached requests (memcached.ts). */
import { copyOf } from '../../wasm/copy.js';
import { Bundle } from './bundle.js';
import { GROUP_DOWN, UNKNOWN_OUTCOME } from './forwarded.js';
import { MARK_CONTINUES, trimReply } from './memcached.js';

const NOTHING = Buffer.alloc(0);

export class MemcachedBundle extends Bundle {
  protocol = 0;
  /** Ends the client's connection: an error amid the values of a `get` or quiet requests could not be told apart. */
  failure: string | undefined;
  #pieces: Buffer[] = [];

  override rewind(): string {
    this.#pieces = [];
    return super.rewind();
  }

  override take(piece: Buffer): void {
    this.#pieces.push(copyOf(piece, 0, piece.length));
  }

  override answer(bytes: Buffer, start: number, end: number): void {
    const last = bytes.subarray(start, end);
    const whole = this.#pieces.length === 0 ? last : Buffer.concat([...this.#pieces.splice(0), last]);
    const reply = trimReply(whole, this.protocol, (this.markOf(this.answered) & MARK_CONTINUES) !== 0);
    super.answer(reply, 0, reply.length);
  }

  override fail(): void {
    this.failure = this.tries !== 0 && this.writes ? UNKNOWN_OUTCOME : GROUP_DOWN;
    while (!this.isDone) super.answer(NOTHING, 0, 0);
    this.flush();
  }
}
