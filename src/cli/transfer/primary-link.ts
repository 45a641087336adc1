/** A replica's connection to a Redis primary: the handshake, the snapshot, and the bytes of the stream after it. */
import { open } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { RequestWriter, type Word } from '../../acceptor/clients/in-process/request-writer.js';
import { VALKEY_VERSION } from '../../version.js';
import type { Dialer } from '../shared/dialer.js';
import { type Address, hasLogin } from './address.js';
import { dial, loginOf } from './link.js';
import { foreignProtocol, socketFailure, unexpectedReply } from './link-errors.js';

/** A failure that a new connection may cure. */
export class LinkLost extends Error {}

/** A point in a primary's stream: its replication id, and the number of bytes up to there. */
export interface Position {
  readonly id: string;
  readonly offset: number;
}

/** Reading pauses at this many unapplied bytes. The primary buffers further ones, up to its own limit. */
const QUEUE_BYTES = 256 * 1024 ** 2;
const READ_BYTES = 256 * 1024;
const LINE_BYTES = 4096;
/** Redis's default `repl-timeout`. A primary pings every 10 seconds. */
const SILENT_SECONDS = 60;
const TEMPORARY = /^-(LOADING|NOMASTERLINK|MASTERDOWN|BUSY|ERR max number of clients)/;

export class PrimaryLink {
  readonly #address: Address;
  readonly #name: string;
  readonly #socket: Socket;
  readonly #writer: RequestWriter;
  readonly #timer = setInterval(() => this.#tick(), 1000);
  readonly #queue: Buffer[] = [];
  #queued = 0;
  #silentSeconds = 0;
  #wake = () => {};
  #failure: LinkLost | undefined;
  /** The offset that is acknowledged every second. Undefined until the primary expects that. */
  applied: number | undefined;

  constructor(address: Address, dialer: Dialer) {
    this.#name = `${address.host}:${address.port}`;
    this.#address = address;
    this.#socket = dial(address, dialer);
    this.#writer = new RequestWriter((bytes) => this.#socket.write(bytes));
    this.#socket.on('data', (chunk: Buffer) => {
      this.#queue.push(chunk);
      this.#queued += chunk.length;
      this.#silentSeconds = 0;
      if (this.#queued >= QUEUE_BYTES) this.#socket.pause();
      this.#wake();
    });
    this.#socket.on('error', (error) => {
      this.#failure ??= new LinkLost(socketFailure(this.#name, error).message);
      this.close();
    });
    this.#socket.on('close', () => this.close());
  }

  get isOpen(): boolean {
    return this.#failure === undefined;
  }

  /** What has arrived can still be read. */
  close(reason = 'the connection was closed'): void {
    this.#failure ??= new LinkLost(`${this.#name}: ${reason}`);
    clearInterval(this.#timer);
    this.#socket.destroy();
    this.#wake();
  }

  #tick(): void {
    if (!this.#socket.isPaused() && ++this.#silentSeconds > SILENT_SECONDS) this.close('no answer');
    else this.acknowledge();
  }

  acknowledge(): void {
    if (this.applied !== undefined && this.isOpen) this.#send(['REPLCONF', 'ACK', this.applied]);
  }

  async logIn(): Promise<void> {
    if (hasLogin(this.#address)) await this.call(loginOf(this.#address));
    const line = await this.call(['REPLCONF', 'capa', 'eof', 'capa', 'psync2']);
    if (line !== '+OK') throw unexpectedReply(this.#name, 'REPLCONF', line);
  }

  /** Valkey abandons its snapshot at a value of a newer type, unless the replica has said that it knows them. */
  async claimValkey(): Promise<void> {
    await this.call(['REPLCONF', 'version', VALKEY_VERSION]).catch((error) => {
      // Redis does not know the option.
      if (error instanceof LinkLost) throw error;
    });
  }

  /** Asks for the stream after `known`, and returns where it begins. If `isFull`, a snapshot comes first. */
  async requestStream(known: Position | undefined): Promise<Position & { readonly isFull: boolean }> {
    const line = await this.call(known === undefined ? ['PSYNC', '?', -1] : ['PSYNC', known.id, known.offset + 1]);
    const [word, id, offset] = line.split(' ');
    // The id changes with a failover.
    if (word === '+CONTINUE' && known !== undefined) return { id: id ?? known.id, offset: known.offset, isFull: false };
    if (!/^\+FULLRESYNC \w+ \d+$/.test(line)) throw new Error(`the source answers PSYNC with '${line}'`);
    return { id: id as string, offset: Number(offset), isFull: true };
  }

  /** Writes the snapshot to a file. It comes after its length or, from a diskless primary, between two marks. */
  async download(path: string, onBytes: (bytes: number) => void): Promise<void> {
    const line = await this.#line('PSYNC');
    const [, length, mark] = /^\$(?:(\d+)|EOF:(.{40}))$/.exec(line) ?? [];
    if (length === undefined && mark === undefined) throw new Error(`the source sends '${line}' for a snapshot`);
    const file = await open(path, 'w');
    try {
      let bytes = 0;
      for await (const chunk of mark === undefined ? this.#exactly(Number(length)) : this.#until(mark)) {
        await file.appendFile(chunk);
        bytes += chunk.length;
        onBytes(bytes);
      }
    } finally {
      await file.close();
    }
    // A diskless primary begins its stream at the first acknowledgement. Nothing has been applied yet.
    this.applied = 0;
    this.acknowledge();
  }

  /** The next bytes, or none after `ms`. Rejects once all bytes of a closed connection have been read. */
  async read(ms = 1000): Promise<Buffer> {
    if (this.#queued === 0 && this.isOpen) {
      const timer = setTimeout(() => this.#wake(), ms);
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
      clearTimeout(timer);
    }
    if (this.#queued === 0 && this.#failure !== undefined) throw this.#failure;
    let count = 0;
    let bytes = 0;
    while (count < this.#queue.length && bytes < READ_BYTES) bytes += (this.#queue[count++] as Buffer).length;
    this.#queued -= bytes;
    if (this.#queued < QUEUE_BYTES) this.#socket.resume();
    return Buffer.concat(this.#queue.splice(0, count));
  }

  #unread(bytes: Buffer): void {
    this.#queue.unshift(bytes);
    this.#queued += bytes.length;
  }

  async *#exactly(length: number): AsyncGenerator<Buffer> {
    for (let left = length; left > 0;) {
      const bytes = await this.read();
      if (bytes.length > left) this.#unread(bytes.subarray(left));
      yield bytes.subarray(0, left);
      left -= bytes.length;
    }
  }

  /** Yields the bytes before `mark`, and consumes it. */
  async *#until(mark: string): AsyncGenerator<Buffer> {
    let bytes = await this.read();
    while (!bytes.includes(mark)) {
      yield bytes.subarray(0, -mark.length);
      bytes = Buffer.concat([bytes.subarray(-mark.length), await this.read()]);
    }
    const end = bytes.indexOf(mark);
    this.#unread(bytes.subarray(end + mark.length));
    yield bytes.subarray(0, end);
  }

  /** Reads a line of the reply to `command`. A primary sends bare line feeds while it prepares a snapshot. */
  async #line(command: string): Promise<string> {
    let line = '';
    for await (const part of this.#until('\r\n')) {
      line = (line + part.toString()).trimStart();
      if (line.length > LINE_BYTES || /^[^-+:$]/.test(line)) throw foreignProtocol(this.#name, line);
    }
    if (!line.startsWith('-')) return line;
    const message = `the source refuses ${command}: ${line.slice(1)}`;
    throw TEMPORARY.test(line) ? new LinkLost(message) : new Error(message);
  }

  /** For a command with a reply of one line. An error reply rejects. */
  call(words: readonly Word[]): Promise<string> {
    this.#send(words);
    return this.#line(String(words[0]));
  }

  #send(words: readonly Word[]): void {
    this.#writer.add(words);
    this.#writer.flush();
  }
}
