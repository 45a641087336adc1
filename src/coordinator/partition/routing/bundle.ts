/**
 * The requests of one exchange for one group (engine/layout/routes.ts). Their replies become parts of the exchange, in
 * the format that shards use, and are gathered with theirs. If the exchange has no other requests, as with a single
 * GET, whole-bundle.ts skips that format.
 *
 * Next: `deliver` in forwarder.ts.
 */

import type { Misses } from '../../../acceptor/clients/misses.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import type { Part } from '../../../acceptor/connection/exchange.js';
import { commandByName } from '../../../config/commands/table.js';
import { JOIN_NONE } from '../../../engine/layout/batch.js';
import { GATHER_BYTES, GATHER_HEADER, GATHER_INDEX, GATHER_JOIN } from '../../../engine/layout/reply.js';
import { BUNDLE_COUNT, BUNDLE_ENTRIES, BUNDLE_ENTRY, MARK_WRITES } from '../../../engine/layout/routes.js';
import { type Forwarded, UNKNOWN_OUTCOME } from './forwarded.js';

/** The replies since the last flush, of whichever bundle is being answered. */
const SCRATCH = Buffer.allocUnsafeSlow(128 * 1024);
const SCRATCH_VIEW = new DataView(SCRATCH.buffer);
let used = 0;
/** The chunk that the last reply came from. */
let chunk: Buffer = SCRATCH;
let chunkView: DataView = SCRATCH_VIEW;
/** Up to this size, a loop costs less than a native copy. */
const LOOPED_MAX = 256;
const MINUS = 0x2d;
export const NO_REFERENCES: readonly never[] = [];

export interface BundleHost {
  /** `count` is the number of replies that the part completes. */
  deliver(bundle: Bundle, part: Part, count: number): void;
  readonly misses: Pick<Misses, 'replaces' | 'replyTo'>;
}

export class Bundle implements Forwarded {
  readonly sender: Connection;
  readonly exchange: number;
  /** The number under which the exchange knows this group's replies, in place of a shard's. */
  readonly source: number;
  readonly count: number;
  readonly isPatient = false;
  tries = 0;
  /** The size of its replies so far. */
  replyBytes = 0;
  protected readonly host: BundleHost;
  protected answered = 0;
  /** The requests, one byte per character. A Buffer for each bundle would cause full garbage collections. */
  readonly #text: string;
  #delivered = 0;
  /** What has arrived of a reply that spans chunks. */
  #begun: Part[] | undefined;
  /** The same if that reply is an error, which may become a miss. False if it is none. */
  #error: string | false | undefined;

  constructor(host: BundleHost, sender: Connection, exchange: number, source: number, text: string) {
    this.host = host;
    this.sender = sender;
    this.exchange = exchange;
    this.source = source;
    this.#text = text;
    this.count = wordAt(text, BUNDLE_COUNT);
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
    return wordAt(this.#text, BUNDLE_ENTRIES + request * BUNDLE_ENTRY);
  }

  rewind(): string {
    this.#error = undefined;
    this.#begun = undefined;
    return this.#text.slice(this.#startOf(this.answered));
  }

  /** The first request that has no reply yet. The framer has written it, so it is a well-formed array of bulk strings. */
  protected nextWords(): string[] {
    const request = this.#text.slice(this.#startOf(this.answered), this.#startOf(this.answered + 1));
    const words: string[] = [];
    for (let at = request.indexOf('$'); at < request.length;) {
      const start = request.indexOf('\n', at) + 1;
      const end = start + Number(request.slice(at + 1, start - 2));
      words.push(request.slice(start, end));
      at = end + 2;
    }
    return words;
  }

  #startOf(request: number): number {
    const entry = BUNDLE_ENTRIES + (request === 0 ? this.count : request) * BUNDLE_ENTRY;
    return request === 0 ? entry : wordAt(this.#text, entry - 4);
  }

  take(piece: Buffer): void {
    if (this.#error === undefined) this.#error = piece[0] === MINUS ? '' : false;
    if (this.#error === false) this.takePiece(piece);
    else this.#error += piece.toString('latin1');
  }

  answer(bytes: Buffer, start: number, end: number): void {
    const begun = this.#error;
    this.#error = undefined;
    if (begun === false || (begun === undefined && bytes[start] !== MINUS)) this.takeReply(bytes, start, end);
    else this.#refuse(((begun ?? '') + bytes.toString('latin1', start, end)).slice(1, -2));
  }

  #refuse(error: string): void {
    const reply = this.#missFor(error) ?? Buffer.from(`-${error}\r\n`, 'latin1');
    this.takeReply(reply, 0, reply.length);
  }

  #missFor(error: string): Buffer | undefined {
    if (!this.host.misses.replaces(this.sender, error)) return undefined;
    const [name = '', ...words] = this.nextWords();
    const command = commandByName(name);
    return (
      command &&
      this.host.misses.replyTo(
        this.sender,
        error,
        command,
        words.map((word) => Buffer.from(word, 'latin1')),
      )
    );
  }

  protected takePiece(piece: Buffer): void {
    this.#keep(piece);
  }

  #keep(piece: Buffer): void {
    if (this.sender.closed) return;
    const from = Buffer.allocUnsafe(fragmentSize(piece.length));
    this.#writeHeader(new DataView(from.buffer, from.byteOffset), 0, piece.length);
    piece.copy(from, GATHER_HEADER);
    this.#begun ??= [];
    this.#begun.push({ shard: this.source, from, start: 0, end: from.length, references: NO_REFERENCES, isOwn: true });
  }

  protected takeReply(bytes: Buffer, start: number, end: number): void {
    if (this.#begun === undefined && used + fragmentSize(end - start) <= SCRATCH.length) {
      this.#writeHeader(SCRATCH_VIEW, used, end - start);
      copyToScratch(used + GATHER_HEADER, bytes, start, end);
      used += fragmentSize(end - start);
    } else {
      this.flush();
      this.#keep(bytes.subarray(start, end));
      for (const part of this.#begun ?? []) this.host.deliver(this, part, 0);
      this.#begun = undefined;
    }
    this.answered++;
  }

  #writeHeader(to: DataView, at: number, length: number): void {
    to.setUint16(at + GATHER_INDEX, this.markOf(this.answered) & (MARK_WRITES - 1), true);
    to.setUint16(at + GATHER_JOIN, JOIN_NONE, true);
    to.setUint32(at + GATHER_BYTES, length, true);
    this.replyBytes += length;
  }

  flush(): void {
    const count = this.answered - this.#delivered;
    if (count === 0) return;
    const end = used;
    used = 0;
    this.#delivered = this.answered;
    this.host.deliver(
      this,
      { shard: this.source, from: SCRATCH, start: 0, end, references: NO_REFERENCES, isOwn: false },
      count,
    );
  }

  fail(which: 'all' | 'writes', down: string): void {
    this.#error = undefined;
    this.#begun = undefined;
    for (const end = which === 'all' ? this.count : this.#endOfWrites(); this.answered < end;) {
      const mayBeDone = this.tries !== 0 && (this.markOf(this.answered) & MARK_WRITES) !== 0;
      this.#refuse(mayBeDone ? UNKNOWN_OUTCOME : down);
    }
    this.flush();
  }
}

/** Reads a u32 that is below 2^24. */
function wordAt(text: string, at: number): number {
  return text.charCodeAt(at) | (text.charCodeAt(at + 1) << 8) | (text.charCodeAt(at + 2) << 16);
}

function copyToScratch(at: number, from: Buffer, start: number, end: number): void {
  if (end - start > LOOPED_MAX) {
    from.copy(SCRATCH, at, start, end);
    return;
  }
  if (from !== chunk) chunkView = new DataView(from.buffer, from.byteOffset, from.length);
  chunk = from;
  const view = chunkView;
  for (; start + 4 <= end; start += 4, at += 4) SCRATCH_VIEW.setInt32(at, view.getInt32(start, true), true);
  for (; start < end; start++) SCRATCH[at++] = from[start] as number;
}

function fragmentSize(length: number): number {
  return (GATHER_HEADER + length + 3) & ~3;
}
