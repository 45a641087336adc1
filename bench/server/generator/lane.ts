/** A generator connection. Reply lengths are known in advance, so it counts bytes instead of parsing. */
import { connect, type Socket } from 'node:net';

/** Read buffer shared by all connections. */
const READ = Buffer.allocUnsafe(256 * 1024);

export interface LaneOptions {
  readonly port: number;
  /** The expected first byte of a reply. */
  readonly mark: '$' | '+' | ':' | '*';
  /** Called when all outstanding replies have arrived. */
  readonly onAnswered: (lane: Lane) => void;
  readonly onError: (error: Error) => void;
}

export class Lane {
  readonly #socket: Socket;
  readonly #mark: number;
  readonly #options: LaneOptions;
  /** Remaining and total reply bytes of the current pipeline. */
  #left = 0;
  #awaited = 0;
  #closing = false;
  /** Actual or intended send time of the current pipeline, in milliseconds. */
  since = 0;

  static async open(options: LaneOptions): Promise<Lane> {
    const lane = new Lane(options);
    await new Promise<void>((resolve, reject) => {
      lane.#socket.once('connect', resolve);
      lane.#socket.once('error', reject);
    });
    return lane;
  }

  private constructor(options: LaneOptions) {
    this.#options = options;
    this.#mark = options.mark.charCodeAt(0);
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

  /** Sends requests whose replies total `replyBytes`. Do not modify `bytes` until they have arrived. */
  send(bytes: Uint8Array, replyBytes: number): void {
    this.#left = replyBytes;
    this.#awaited = replyBytes;
    this.#socket.write(bytes);
  }

  #onRead(length: number): boolean {
    if (this.#left === this.#awaited && READ[0] !== this.#mark) {
      this.#fail(length, 'a wrong reply');
    } else if (length > this.#left) {
      this.#fail(length, `${length - this.#left} bytes more than expected`);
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

export async function openLanes(count: number, options: LaneOptions): Promise<Lane[]> {
  const lanes: Lane[] = [];
  while (lanes.length < count) {
    const more = Math.min(AT_ONCE, count - lanes.length);
    lanes.push(...(await Promise.all(Array.from({ length: more }, () => Lane.open(options)))));
  }
  return lanes;
}
