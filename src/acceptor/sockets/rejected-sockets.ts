/**
 * Keeps rejected sockets open so that their clients can read the error. Only a few are kept, so that clients which
 * never disconnect cannot exhaust the file descriptors.
 */
import type { EventEmitter } from 'node:events';
import type { ClientSocket } from '../../base/socket/client-socket.js';

type Socket = EventEmitter & Pick<ClientSocket, 'write' | 'end' | 'resume' | 'destroy'>;

const SOCKETS_MAX = 8;

export class RejectedSockets {
  readonly #sockets = new Set<Socket>();

  /** Sends the reason and ends the socket. */
  add(socket: Socket, reason: string): void {
    this.#sockets.add(socket);
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.#sockets.delete(socket));
    socket.write(Buffer.from(reason));
    socket.end();
    socket.resume();
    if (this.#sockets.size <= SOCKETS_MAX) return;
    // Close the oldest. Its error has already been written.
    const [first] = this.#sockets;
    first?.destroy();
    this.#sockets.delete(first as Socket);
  }
}
