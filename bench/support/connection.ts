/** A generator connection. Reply lengths are known in advance, so it counts bytes instead of parsing. */
import { connect, type Socket } from 'node:net';

/** Read buffer shared by all connections. */
const READ = Buffer.allocUnsafe(256 * 1024);

export interface ConnectionOptions {
  readonly port: number;
  /** The expected first byte of a reply. */
  readonly firstByte: '$' | '+' | ':' | '*';
  /** Called when all outstanding replies have arrived. */
  readonly onAnswered: (connection: Connection) => void;
  readonly onError: (error: Error) => void;
}

export class Connection {
  readonly #socket: Socket;
  readonly #firstByte: number;
  readonly #options: ConnectionOptions;
  /** Remaining and total reply bytes of the current pipeline. */
  #left = 0;
  #awaited = 0;
  #expected: Buffer | undefined;
  #closing = false;
  /** Actual or intended send time of the current pipeline, in milliseconds. */
  since = 0;

  static async open(options: ConnectionOptions): Promise<Connection> {
    const connection = new Connection(options);
    await new Promise<void>((resolve, reject) => {
      connection.#socket.once('connect', resolve);
      connection.#socket.once('error', reject);
    });
    return connection;
  }

  private constructor(options: ConnectionOptions) {
    this.#options = options;
    this.#firstByte = options.firstByte.charCodeAt(0);
    this.#socket = connect({
      port: options.port,
      host: '127.0.0.1',
      noDelay: true,
      onread: { buffer: READ, callback: (length) => this.#onRead(length) },
    });
    this.#socket.on('error', (error) => options.onError(error));
    this.#socket.on('close', () => {
      if (!this.#closing) options.onError(new Error('the server has closed a connection'));
    });
  }

  get busy(): boolean {
    return this.#left !== 0;
  }

  /**
   * Sends requests whose replies total `replyBytes`. Do not modify `bytes` until they have arrived. If `expected` is
   * given, the replies must equal its first `replyBytes` bytes.
   */
  send(bytes: Uint8Array, replyBytes: number, expected?: Buffer): void {
    this.#expected = expected;
    this.#left = replyBytes;
    this.#awaited = replyBytes;
    this.#socket.write(bytes);
  }

  #onRead(length: number): boolean {
    const at = this.#awaited - this.#left;
    if (at === 0 && READ[0] !== this.#firstByte) {
      this.#fail(length, 'a wrong reply');
    } else if (length > this.#left) {
      this.#fail(length, `${length - this.#left} bytes more than expected`);
    } else if (this.#expected !== undefined && this.#expected.compare(READ, 0, length, at, at + length) !== 0) {
      this.#fail(length, 'a wrong reply');
    } else {
      this.#left -= length;
      if (this.#left === 0) this.#options.onAnswered(this);
    }
    return true;
  }

  #fail(length: number, what: string): void {
    const shown = JSON.stringify(READ.toString('latin1', 0, Math.min(length, 100)));
    this.#options.onError(new Error(`${what}: ${shown}`));
  }

  close(): void {
    this.#closing = true;
    this.#socket.destroy();
  }
}

/** Concurrent connection attempts, kept below the server's listen backlog. */
const AT_ONCE = 32;

export async function openConnections(count: number, options: ConnectionOptions): Promise<Connection[]> {
  const pool: Connection[] = [];
  while (pool.length < count) {
    const more = Math.min(AT_ONCE, count - pool.length);
    pool.push(...(await Promise.all(Array.from({ length: more }, () => Connection.open(options)))));
  }
  return pool;
}
