/** A bundle with all requests of its exchange. Its replies are already in order, so they are passed on as they are. */
import { copyOf } from '../../../shards/wasm/copy.js';
import { Bundle, NO_REFERENCES } from './bundle.js';

const NOTHING: Buffer = Buffer.alloc(0);

export class WholeBundle extends Bundle {
  /** The replies since the last flush, and their number. */
  #from = NOTHING;
  #start = 0;
  #end = 0;
  #replies = 0;
  /** What has arrived of a reply that spans chunks. The client gets none of it if the link breaks. */
  #pieces: Buffer[] | undefined;

  override rewind(): string {
    this.#pieces = undefined;
    return super.rewind();
  }

  protected override takePiece(piece: Buffer): void {
    if (this.sender.closed) return;
    this.#pieces ??= [];
    this.#pieces.push(copyOf(piece, 0, piece.length));
  }

  protected override takeReply(bytes: Buffer, start: number, end: number): void {
    if (bytes !== this.#from || start !== this.#end) {
      this.flush();
      this.#from = bytes;
      this.#start = start;
    }
    if (this.#pieces !== undefined) {
      for (const piece of this.#pieces) this.#deliver(piece, 0, piece.length, 0);
      this.#pieces = undefined;
    }
    this.#end = end;
    this.#replies++;
    this.answered++;
  }

  override flush(): void {
    const replies = this.#replies;
    const from = this.#from;
    this.#replies = 0;
    this.#from = NOTHING;
    if (replies !== 0) this.#deliver(from, this.#start, this.#end, replies);
  }

  override fail(which: 'all' | 'writes', down: string): void {
    this.#pieces = undefined;
    super.fail(which, down);
  }

  #deliver(from: Buffer, start: number, end: number, replies: number): void {
    this.replyBytes += end - start;
    const part = { shard: this.source, from, start, end, references: NO_REFERENCES, isOwn: replies === 0 };
    this.host.deliver(this, part, replies);
  }
}
