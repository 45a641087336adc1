/**
 * A TCP proxy from one node to another that can be slowed, stalled or broken. A node sends only on connections that it
 * opened (docs/internals/peers.md), so a link carries the messages of `from`, and only acknowledgements flow back.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { CLEAR, type LinkConditions, Pump } from './pump.js';

export class Link {
  readonly from: string;
  readonly to: string;
  readonly port: number;
  readonly #server: Server;
  readonly #targetPort: number;
  readonly #conditions: LinkConditions = { ...CLEAR };
  #isBroken = false;
  readonly #sockets = new Set<Socket>();
  readonly #pumps = new Set<Pump>();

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
      near.resetAndDestroy();
      return;
    }
    const far = connect({ port: this.#targetPort, host: '127.0.0.1', allowHalfOpen: true, noDelay: true });
    const pumps = [new Pump(near, far, this.#conditions), new Pump(far, near, this.#conditions)];
    for (const pump of pumps) this.#pumps.add(pump);
    for (const [socket, other] of [
      [near, far],
      [far, near],
    ] as const) {
      this.#sockets.add(socket);
      socket.on('error', () => {});
      socket.on('close', () => {
        this.#sockets.delete(socket);
        for (const pump of pumps) this.#pumps.delete(pump);
        if (!other.destroyed) other.resetAndDestroy();
      });
    }
  }

  /** Stalls the link. Data arrives after `clear`, unless the connection has been closed by then. */
  hold(): void {
    this.#change({ isHeld: true });
  }

  slow(conditions: Partial<Pick<LinkConditions, 'delayMs' | 'bytesPerSecond'>>): void {
    this.#change(conditions);
  }

  /** Resets all connections, losing data in flight, and rejects new ones. */
  break(): void {
    this.#isBroken = true;
    for (const socket of this.#sockets) socket.resetAndDestroy();
  }

  clear(): void {
    this.#isBroken = false;
    this.#change(CLEAR);
  }

  #change(conditions: Partial<LinkConditions>): void {
    Object.assign(this.#conditions, conditions);
    for (const pump of this.#pumps) pump.forward();
  }

  close(): void {
    this.break();
    this.#server.close();
  }
}
