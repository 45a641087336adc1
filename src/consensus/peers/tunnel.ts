/**
 * Carries a peer connection from a host's consensus thread, which has the peer port, to that of one of its guests.
 * Node.js can't move a socket to another thread.
 */
import { Duplex } from 'node:stream';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { addLitter } from '../../shards/wasm/litter.js';

/** A writer waits while the other end has not read this many bytes. */
const SEND_WINDOW_BYTES = 4 * 1024 ** 2;
/** A reader confirms in steps of this size, so that short messages cause no message back. */
const CONFIRM_BYTES = SEND_WINDOW_BYTES / 4;

interface Opening {
  readonly port: MessagePort;
  readonly remote: string;
}

/** A byte stream over a message port. A message is data, a number of bytes that were read, or null at the end. */
class PortStream extends Duplex {
  readonly #port: MessagePort;
  #unconfirmed = 0;
  #received = 0;
  #onRoom: (() => void) | undefined;

  constructor(port: MessagePort) {
    super();
    this.#port = port;
    port.on('message', (message: Uint8Array | number | null) => {
      if (typeof message === 'number') this.#confirmed(message);
      else {
        this.#received += message?.length ?? 0;
        if (this.push(message)) this._read();
      }
    });
    port.on('close', () => this.destroy());
  }

  override _read(): void {
    if (this.#received < CONFIRM_BYTES) return;
    this.#port.postMessage(this.#received);
    this.#received = 0;
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: () => void): void {
    addLitter(chunk.length);
    // A chunk may be a small part of a large buffer.
    const copy = new Uint8Array(chunk);
    this.#unconfirmed += copy.length;
    this.#port.postMessage(copy, [copy.buffer]);
    if (this.#unconfirmed < SEND_WINDOW_BYTES) done();
    else this.#onRoom = done;
  }

  #confirmed(bytes: number): void {
    this.#unconfirmed -= bytes;
    const onRoom = this.#onRoom;
    if (this.#unconfirmed >= SEND_WINDOW_BYTES) return;
    this.#onRoom = undefined;
    onRoom?.();
  }

  override _final(done: () => void): void {
    this.#port.postMessage(null);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#port.close();
    done(error);
  }
}

/** On the host. `guest` leads to `acceptTunnels`. The socket must have a listener for errors. */
export function openTunnel(guest: MessagePort, socket: Duplex, remote: string): void {
  const { port1, port2 } = new MessageChannel();
  guest.postMessage({ port: port2, remote } satisfies Opening, [port2]);
  const stream = new PortStream(port1);
  socket.pipe(stream).pipe(socket);
  socket.on('close', () => stream.destroy());
  stream.on('close', () => socket.destroy());
}

/** On the guest. */
export function acceptTunnels(host: MessagePort, accept: (stream: Duplex, remote: string) => void): void {
  host.on('message', ({ port, remote }: Opening) => accept(new PortStream(port), remote));
}
