import type { Socket } from 'node:net';

/**
 * Ends a connection with a reset, or closes it if it is being shut down. Node.js fails to reset such a socket, never
 * closes it afterwards, and then spins at the process's exit.
 */
export function resetSocket(socket: Socket): void {
  if (socket.writableEnded && !socket.writableFinished) socket.destroy();
  else socket.resetAndDestroy();
}
