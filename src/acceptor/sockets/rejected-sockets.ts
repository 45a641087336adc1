/**
 * Clients that are told why they may not come in. They get time to read it, but only a few at once: the system's open files must not
 * be used up by those who don't go.
 */
import type { Socket } from 'node:net';

const MOST = 8;

export class RejectedSockets {
  readonly #sockets = new Set<Socket>();

  /** Sends a client its reason and parts from it. */
  add(socket: Socket, reason: string): void {
    this.#sockets.add(socket);
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.#sockets.delete(socket));
    socket.end(reason);
    socket.resume();
    if (this.#sockets.size <= MOST) return;
    // What has been written is on its way.
    const [first] = this.#sockets;
    first?.destroy();
    this.#sockets.delete(first as Socket);
  }
}
