/** A TCP proxy between two nodes that can be cut or silently stalled. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

export class Link {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #isStalled = false;
  address = '';
  /** Number of connections accepted. */
  connections = 0;

  private constructor(target: string) {
    const at = target.lastIndexOf(':');
    const host = target.slice(0, at);
    const port = Number(target.slice(at + 1));
    this.#server = createServer((from) => {
      this.connections++;
      const to = connect({ host, port });
      for (const socket of [from, to]) {
        this.#sockets.add(socket);
        if (this.#isStalled) socket.pause();
        socket.on('error', () => {});
        socket.on('close', () => {
          this.#sockets.delete(socket);
          from.destroy();
          to.destroy();
        });
      }
      from.on('data', (chunk) => this.#carry(from, to, chunk));
      to.on('data', (chunk) => this.#carry(to, from, chunk));
    });
  }

  static async to(target: string): Promise<Link> {
    const link = new Link(target);
    link.#server.listen(0, '127.0.0.1');
    await once(link.#server, 'listening');
    link.address = `127.0.0.1:${(link.#server.address() as AddressInfo).port}`;
    return link;
  }

  #carry(from: Socket, to: Socket, chunk: Buffer): void {
    if (to.write(chunk)) return;
    from.pause();
    to.once('drain', () => {
      if (!this.#isStalled) from.resume();
    });
  }

  /** Ends all connections; new ones can be made. */
  cut(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Stops forwarding without closing any connection. */
  stall(): void {
    this.#isStalled = true;
    for (const socket of this.#sockets) socket.pause();
  }

  flow(): void {
    this.#isStalled = false;
    for (const socket of this.#sockets) socket.resume();
  }

  close(): void {
    this.cut();
    this.#server.close();
  }
}
