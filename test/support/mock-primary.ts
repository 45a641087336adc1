/** A scripted Redis primary. It answers the handshake and INFO itself; the test answers PSYNC and sends the stream. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { plain, request } from './raw-client.js';
import { ReplyReader } from './reply-reader.js';
import { sleep, waitFor } from './wait.js';

/** Encodes commands, each given as words separated by spaces. */
export function commands(...lines: readonly string[]): Buffer {
  return Buffer.concat(lines.map((line) => request(...line.split(' '))));
}

export class MockPrimary {
  readonly #server = createServer({ noDelay: true }, (socket) => this.#serve(socket));
  readonly #psyncs: string[] = [];
  #acknowledged = -1;
  /** The connection of the last PSYNC. */
  replica!: Socket;
  id = 'a'.repeat(40);
  offset = 1000;
  version = '8.8.0';
  /** Number of INFO requests so far. */
  infos = 0;

  /** Resolves to the URL. */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return `redis://user:secret@127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.close();
  }

  #serve(socket: Socket): void {
    const reader = new ReplyReader();
    let isIn = false;
    socket.on('error', () => {});
    socket.on('data', (chunk: Buffer) => {
      for (const words of reader.add(chunk).map(plain) as string[][]) {
        isIn ||= words.join(' ') === 'AUTH user secret';
        socket.write(isIn ? this.#answer(socket, words) : '-WRONGPASS no\r\n');
      }
    });
  }

  #answer(socket: Socket, [name, first, second]: readonly string[]): string {
    if (name === 'INFO') {
      this.infos++;
      const text = `redis_version:${this.version}\r\nmaster_replid:${this.id}\r\nmaster_repl_offset:${this.offset}\r\n`;
      return `$${text.length}\r\n${text}\r\n`;
    }
    if (name === 'PSYNC') {
      this.replica = socket;
      this.#acknowledged = -1;
      this.#psyncs.push(`${first} ${second}`);
      return '';
    }
    if (name === 'PING') return '+PONG\r\n';
    if (first !== 'ACK') return '+OK\r\n';
    this.#acknowledged = Number(second);
    return '';
  }

  /** Waits for the next PSYNC, and returns its arguments. */
  async psync(): Promise<string> {
    await waitFor(() => this.#psyncs.length !== 0);
    return this.#psyncs.shift() as string;
  }

  /** Answers the next PSYNC with a snapshot. */
  async fullSync(file: Buffer, isDiskless = false): Promise<void> {
    await this.psync();
    const mark = '0123456789'.repeat(4);
    this.replica.write(
      `\n+FULLRESYNC ${this.id} ${this.offset}\r\n\n\n$${isDiskless ? `EOF:${mark}` : file.length}\r\n`,
    );
    this.replica.write(file);
    if (!isDiskless) return;
    this.replica.write(mark.slice(0, 25));
    await sleep(20);
    this.replica.write(mark.slice(25));
    await waitFor(() => this.#acknowledged >= 0);
  }

  send(bytes: Buffer): void {
    this.offset += bytes.length;
    this.replica.write(bytes);
  }

  /** Sends commands, and waits until exactly their end is acknowledged. */
  async apply(...lines: readonly string[]): Promise<void> {
    this.send(commands(...lines, 'REPLCONF GETACK *'));
    await waitFor(() => this.#acknowledged === this.offset);
  }
}
