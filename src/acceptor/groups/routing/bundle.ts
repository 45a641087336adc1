/**
 * The requests of one exchange for one group (engine/layout/routes.ts). Their replies become parts of the exchange, in
 * the format that shards use, and are gathered with theirs.
 */
import { JOIN_NONE } from '../../../engine/layout/batch.js';
import { GATHER_BYTES, GATHER_HEADER, GATHER_INDEX } from '../../../engine/layout/reply.js';
import { BUNDLE_COUNT, BUNDLE_ENTRIES, BUNDLE_ENTRY, MARK_WRITES } from '../../../engine/layout/routes.js';
import type { Connection } from '../../connection/connection.js';
import type { Part } from '../../connection/exchange.js';
import { type Errand, GROUP_DOWN, UNKNOWN_OUTCOME } from './errand.js';

/** The replies since the last flush, of whichever bundle is being answered. */
const SCRATCH = Buffer.allocUnsafeSlow(128 * 1024);
let used = 0;
/** Up to this size, a loop over the bytes costs less than a native copy. */
const LOOPED_MAX = 96;
const NO_REFERENCES: readonly never[] = [];

export interface BundleHost {
  /** `count` is the number of replies that the part completes. */
  deliver(bundle: Bundle, part: Part, count: number): void;
}

export class Bundle implements Errand {
  readonly sender: Connection;
  readonly exchange: number;
  /** Stands for a shard among the exchange's parts. */
  readonly source: number;
  readonly count: number;
  readonly isPatient = false;
  tries = 0;
  /** The size of its replies so far. */
  replyBytes = 0;
  readonly #host: BundleHost;
  protected answered = 0;
  readonly #bytes: Buffer;
  #delivered = 0;
  /** What has arrived of a reply that spans chunks. */
  #begun: Part[] | undefined;

  constructor(host: BundleHost, sender: Connection, exchange: number, source: number, bytes: Buffer) {
    this.#host = host;
    this.sender = sender;
    this.exchange = exchange;
    this.source = source;
    this.#bytes = bytes;
    this.count = bytes.readUInt32LE(BUNDLE_COUNT);
  }

  get isDone(): boolean {
    return this.answered === this.count;
  }

  get writes(): boolean {
    return this.#endOfWrites() > this.answered;
  }

  #endOfWrites(): number {
    let end = this.count;
    while (end > 0 && (this.markOf(end - 1) & MARK_WRITES) === 0) end--;
    return end;
  }

  protected markOf(request: number): number {
    return this.#bytes.readUInt32LE(BUNDLE_ENTRIES + request * BUNDLE_ENTRY);
  }

  rewind(): readonly Uint8Array[] {
    this.#begun = undefined;
    const entry = BUNDLE_ENTRIES + (this.answered === 0 ? this.count : this.answered) * BUNDLE_ENTRY;
    return [this.#bytes.subarray(this.answered === 0 ? entry : this.#bytes.readUInt32LE(entry - 4))];
  }

  take(piece: Buffer): void {
    this.#keep(piece);
  }

  #keep(piece: Buffer): void {
    if (this.sender.closed) return;
    const from = Buffer.allocUnsafe(fragmentSize(piece.length));
    this.#writeFragment(from, 0, piece, 0, piece.length);
    this.#begun ??= [];
    this.#begun.push({ shard: this.source, from, start: 0, end: from.length, references: NO_REFERENCES, isOwn: true });
  }

  answer(bytes: Buffer, start: number, end: number): void {
    if (this.#begun === undefined && used + fragmentSize(end - start) <= SCRATCH.length) {
      used = this.#writeFragment(SCRATCH, used, bytes, start, end);
    } else {
      this.flush();
      this.#keep(bytes.subarray(start, end));
      for (const part of this.#begun ?? []) this.#host.deliver(this, part, 0);
      this.#begun = undefined;
    }
    this.answered++;
  }

  #writeFragment(to: Buffer, at: number, from: Buffer, start: number, end: number): number {
    const length = end - start;
    const text = at + GATHER_HEADER;
    to.writeUInt32LE((this.markOf(this.answered) & (MARK_WRITES - 1)) | (JOIN_NONE << 16), at + GATHER_INDEX);
    to.writeUInt32LE(length, at + GATHER_BYTES);
    if (length > LOOPED_MAX) from.copy(to, text, start, end);
    else for (let i = 0; i < length; i++) to[text + i] = from[start + i] as number;
    this.replyBytes += length;
    return at + fragmentSize(length);
  }

  flush(): void {
    const count = this.answered - this.#delivered;
    if (count === 0) return;
    const end = used;
    used = 0;
    this.#delivered = this.answered;
    this.#host.deliver(this, { shard: this.source, from: SCRATCH, start: 0, end, references: NO_REFERENCES }, count);
  }

  fail(which: 'all' | 'writes'): void {
    this.#begun = undefined;
    for (const end = which === 'all' ? this.count : this.#endOfWrites(); this.answered < end; ) {
      const mayBeDone = this.tries !== 0 && (this.markOf(this.answered) & MARK_WRITES) !== 0;
      const error = Buffer.from(`-${mayBeDone ? UNKNOWN_OUTCOME : GROUP_DOWN}\r\n`);
      this.answer(error, 0, error.length);
    }
    this.flush();
  }
}

function fragmentSize(length: number): number {
  return (GATHER_HEADER + length + 3) & ~3;
}
