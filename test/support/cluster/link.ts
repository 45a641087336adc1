/**
 * A TCP proxy from one node to another that can be slowed, stalled or broken. A node sends only on connections that it
 * opened (docs/internals/peers.md), so a link carries the messages of `from`, and only acknowledgements flow back.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { resetSocket } from '../reset.js';
import { FULL_SPEED, type Speed, Wire } from './wire.js';

export class Link {
  readonly from: string;
  readonly to: string;
  readonly port: number;
  /** The number of connections that it has carried. */
  connections = 0;
  readonly #server: Server;
  readonly #targetPort: number;
  /** Towards `to`, and back. */
  readonly #wires = [new Wire(), new Wire()] as const;
  #isBroken = false;
  #outlastsResets = false;
  readonly #sockets = new Set<Socket>();

  private constructor(from: string, to: string, targetPort: number, server: Server) {
    this.from = from;
    this.to = to;
    this.#targetPort = targetPort;
    this.#server = server;
    this.port = (server.address() as AddressInfo).port;
    server.on('connection', (socket) => this.#accept(socket));
  }

  static async open(from: string, to: string, targetPort: number): Promise<Link> {
    const server = createServer({ allowHalfOpen: true, noDelay: true }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    return new Link(from, to, targetPort, server);
  }

  #accept(near: Socket): void {
    if (this.#isBroken) {
      near.on('error', () => {});
      resetSocket(near);
      return;
    }
    this.connections++;
    const far = connect({ port: this.#targetPort, host: '127.0.0.1', allowHalfOpen: true, noDelay: true });
    this.#wires[0].carry(near, far);
    this.#wires[1].carry(far, near);
    for (const [socket, other] of [
      [near, far],
      [far, near],
    ] as const) {
      this.#sockets.add(socket);
      socket.on('error', () => {});
      socket.on('close', () => {
        this.#sockets.delete(socket);
        if (this.#outlastsResets && socket === near) return;
        if (!other.destroyed) resetSocket(other);
      });
    }
  }

  /** Sets the round-trip time, and the bandwidth in Mbit/s. */
  distance(roundTripMs = 0, megabits = Number.POSITIVE_INFINITY): void {
    this.slow({ delayMs: roundTripMs / 2, bytesPerSecond: (megabits * 1e6) / 8 });
  }

  /** Stalls the link. Data arrives after `clear`, unless the connection has been reset by then. With `outlastsResets` it does even so. */
  hold({ outlastsResets = false } = {}): void {
    this.#outlastsResets = outlastsResets;
    for (const wire of this.#wires) wire.setHeld(true);
  }

  /** Applies to each direction. All connections of the link share the bandwidth. */
  slow(speed: Partial<Speed>): void {
    for (const wire of this.#wires) wire.setSpeed(speed);
  }

  /** Resets all connections, losing data in flight. */
  reset(): void {
    for (const socket of this.#sockets) resetSocket(socket);
  }

  /** Like `reset`, and rejects new connections. */
  break(): void {
    this.#isBroken = true;
    this.reset();
  }

  clear(): void {
    this.#isBroken = false;
    this.#outlastsResets = false;
    this.slow(FULL_SPEED);
    for (const wire of this.#wires) wire.setHeld(false);
  }

  close(): void {
    this.break();
    this.#server.close();
  }
}
