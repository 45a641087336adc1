/** A simple RESP client for controlling and inspecting a server, not for generating load. */
import { connect, type Socket } from 'node:net';
import Parser from 'redis-parser';

export type Reply = string | number | null | Error | Reply[];

export type Words = readonly (string | number | Uint8Array)[];

/** Detects a hung server. */
const REPLY_LIMIT_MS = 60_000;

interface Waiting {
  resolve(reply: Reply): void;
  reject(error: Error): void;
  timer: NodeJS.Timeout;
}

export function encode(args: Words): string | Buffer {
  const parts = args.flatMap((arg) =>
    typeof arg === 'object' ? [`$${arg.length}\r\n`, arg, '\r\n'] : `$${Buffer.byteLength(String(arg))}\r\n${arg}\r\n`,
  );
  parts.unshift(`*${args.length}\r\n`);
  if (parts.length === args.length + 1) return parts.join('');
  return Buffer.concat(parts.map((part) => (typeof part === 'string' ? Buffer.from(part) : part)));
}

export class RespClient {
  readonly #socket: Socket;
  readonly #parser: Parser;
  readonly #waiting: Waiting[] = [];

  static async connect(at: number | string): Promise<RespClient> {
    const socket = typeof at === 'string' ? connect(at) : connect({ port: at, host: '127.0.0.1', noDelay: true });
    await new Promise<void>((resolve, reject) => {
      socket.once('connect', resolve);
      socket.once('error', reject);
    });
    return new RespClient(socket);
  }

  constructor(socket: Socket) {
    this.#socket = socket;
    this.#parser = new Parser({
      returnReply: (reply: Reply) => this.#take()?.resolve(reply),
      returnError: (error: Error) => this.#take()?.resolve(error),
    });
    socket.on('data', (chunk) => this.#parser.execute(chunk as Buffer));
    socket.on('error', (error) => this.#failAll(error));
    socket.on('close', () => this.#failAll(new Error('the server has closed the connection')));
  }

  #take(): Waiting | undefined {
    const waiting = this.#waiting.shift();
    clearTimeout(waiting?.timer);
    return waiting;
  }

  #failAll(error: Error): void {
    for (let waiting = this.#take(); waiting !== undefined; waiting = this.#take()) waiting.reject(error);
  }

  /** Sends a command; an error reply is returned, not thrown. */
  send(...args: Words): Promise<Reply> {
    this.#socket.write(encode(args));
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error(`no reply to ${args[0]}`)), REPLY_LIMIT_MS);
      this.#waiting.push({ resolve, reject, timer });
    });
  }

  /** Sends the commands in one write. */
  pipeline(commands: readonly Words[]): Promise<Reply[]> {
    this.#socket.cork();
    const replies = commands.map((words) => this.send(...words));
    this.#socket.uncork();
    return Promise.all(replies);
  }

  async integer(...args: (string | number)[]): Promise<number> {
    const reply = await this.send(...args);
    if (typeof reply !== 'number') throw new Error(`${args.join(' ')} was answered with ${String(reply)}`);
    return reply;
  }

  /** Returns a string reply undecoded. No other request may be under way. */
  async bytes(...args: Words): Promise<Buffer> {
    this.#parser.setReturnBuffers(true);
    const reply: unknown = await this.send(...args).finally(() => this.#parser.setReturnBuffers(false));
    if (!Buffer.isBuffer(reply)) throw new Error(`${args.join(' ')} was answered with ${String(reply)}`);
    return reply;
  }

  /** The fields of a section of INFO; none if the server has no INFO. */
  async info(section: string): Promise<ReadonlyMap<string, string>> {
    const reply = await this.send('INFO', section);
    const text = typeof reply === 'string' ? reply : '';
    return new Map(Array.from(text.matchAll(/^(\w+):(.*?)\r?$/gm), ([, name = '', value = '']) => [name, value]));
  }

  close(): void {
    this.#socket.destroy();
  }
}

/** Opens a connection for the duration of `use`. */
export async function withClient<T>(at: number | string, use: (client: RespClient) => Promise<T>): Promise<T> {
  const client = await RespClient.connect(at);
  try {
    return await use(client);
  } finally {
    client.close();
  }
}
