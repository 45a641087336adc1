/** A bundle of memcached requests (memcached-requests.ts). */
import { refusedReply } from '../../../acceptor/clients/memcached-replies.js';
import { type Command, commandById } from '../../../config/commands/table.js';
import { BUNDLE_ENTRIES, BUNDLE_ENTRY, MARK_WRITES } from '../../../engine/layout/routes.js';
import { readFrame } from '../../../rings/messages/frames.js';
import { copyOf } from '../../../shards/wasm/copy.js';
import { Bundle } from './bundle.js';
import { GROUP_DOWN, UNKNOWN_OUTCOME } from './forwarded.js';
import { errorAmidValues, isOutage, MARK_CONTINUES, trimReply } from './memcached-requests.js';

export class MemcachedBundle extends Bundle {
  protocol = 0;
  /** The framer's bundle, for the replies that this node gives itself. It is text until one is needed. */
  frames: string | Buffer = '';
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
    const isContinued = (this.markOf(this.answered) & MARK_CONTINUES) !== 0;
    const trimmed = trimReply(whole, this.protocol, isContinued);
    const reply = (isOutage(trimmed, this.protocol) && this.#miss(GROUP_DOWN)) || trimmed;
    if (isContinued) this.failure ??= errorAmidValues(reply);
    this.takeReply(reply, 0, reply.length);
  }

  override fail(_which: 'all' | 'writes', down: string): void {
    if (!this.host.misses.replaces(this.sender, down))
      this.failure = this.tries !== 0 && this.writes ? UNKNOWN_OUTCOME : down;
    while (!this.isDone) {
      const reply = this.#miss(down) ?? this.#refusal(down);
      this.takeReply(reply, 0, reply.length);
    }
    this.flush();
  }

  #miss(down: string): Buffer | undefined {
    const { misses } = this.host;
    return misses.replaces(this.sender, down) ? misses.replyTo(this.sender, down, ...this.#nextRequest()) : undefined;
  }

  #refusal(down: string): Buffer {
    const mark = this.markOf(this.answered);
    const error = this.tries !== 0 && (mark & MARK_WRITES) !== 0 ? UNKNOWN_OUTCOME : down;
    const reply = Buffer.concat(refusedReply(error, this.protocol, ...this.#nextRequest()));
    if (reply.length === 0 || (mark & MARK_CONTINUES) !== 0) this.failure ??= error;
    return reply;
  }

  #nextRequest(): [Command, readonly Uint8Array[]] {
    if (typeof this.frames === 'string') this.frames = Buffer.from(this.frames, 'latin1');
    const entry = BUNDLE_ENTRIES + (this.answered || this.count) * BUNDLE_ENTRY;
    const { command, args } = readFrame(this.frames, this.answered === 0 ? entry : this.frames.readUInt32LE(entry - 4));
    return [commandById(command) as Command, args];
  }
}
