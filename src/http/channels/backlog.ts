/** The messages for a listener whose socket is behind, in the listener's own memory (connection/kept-bytes.ts). */
import { Packer, SHORT_BYTES, toKeep } from '../../acceptor/connection/kept-bytes.js';
import { Fifo } from '../../base/fifo.js';

export class Backlog {
  readonly #packer = new Packer();
  /** Each has one message or more, and no message spans two. */
  readonly #pieces: Buffer[] = [];
  readonly #lengths = new Fifo<number>();
  bytes = 0;

  get isEmpty(): boolean {
    return this.#lengths.size === 0;
  }

  add(message: Buffer): void {
    if (message.length === 0) return;
    if (message.length <= SHORT_BYTES) this.#packer.pack(this.#pieces, message, 0, message.length);
    else this.#pieces.push(toKeep(message));
    this.#lengths.push(message.length);
    this.bytes += message.length;
  }

  /** Removes the oldest piece, and passes each of its messages to `send`. The backlog must not be empty. */
  sendSome(send: (message: Buffer) => void): void {
    const piece = this.#pieces.shift() as Buffer;
    this.bytes -= piece.length;
    for (let at = 0; at < piece.length;) {
      const end = at + (this.#lengths.shift() as number);
      send(piece.subarray(at, end));
      at = end;
    }
  }
}
