/** A RESP3 client that sorts what it receives into replies and pushes, and fails on a push inside a reply. */
import { connect, type Socket } from 'node:net';
import { request, type Word } from '../../../support/raw-client.js';
import { soon } from '../../../support/wait.js';

const MONITOR_LINE = /^\+\d+\.\d+ \[/;

export interface Received {
  /** As latin1. */
  readonly text: string;
  /** Its position among all replies and pushes. */
  readonly place: number;
}

export class Reader {
  readonly socket: Socket;
  readonly pushes: Received[] = [];
  readonly #replies: Received[] = [];
  #places = 0;
  /** The parsed start of the current frame, and the input behind it. */
  #begun = '';
  #rest = '';
  /** What the current frame lacks: values, and before those the bytes of a string. */
  #values = 0;
  #bytes = 0;
  #isPush = false;
  #failure: unknown;
  #wake = (): void => {};

  constructor(port: number) {
    this.socket = connect({ port, host: '127.0.0.1', noDelay: true });
    this.socket.on('error', (error) => this.#fail(error));
    this.socket.on('close', () => this.#fail(new Error('the connection has closed')));
    this.socket.on('data', (chunk: Buffer) => {
      try {
        this.#parse(this.#rest + chunk.toString('latin1'));
        this.#wake();
      } catch (error) {
        this.#fail(error);
      }
    });
  }

  #fail(error: unknown): void {
    this.#failure ??= error;
    this.#wake();
  }

  #parse(input: string): void {
    let [start, at] = [0, 0];
    while (at < input.length) {
      if (this.#bytes === 0) {
        const end = input.indexOf('\r\n', at);
        if (end < 0) break;
        this.#takeLine(input.slice(at, end));
        at = end + 2;
      }
      const skipped = Math.min(this.#bytes, input.length - at);
      this.#bytes -= skipped;
      at += skipped;
      if (this.#values !== 0 || this.#bytes !== 0) continue;
      const text = this.#begun + input.slice(start, at);
      (this.#isPush ? this.pushes : this.#replies).push({ text, place: this.#places++ });
      this.#begun = '';
      start = at;
    }
    this.#begun += input.slice(start, at);
    this.#rest = input.slice(at);
  }

  #takeLine(line: string): void {
    const type = line[0] ?? '?';
    const isPush = type === '>' || (type === '+' && MONITOR_LINE.test(line));
    if (this.#values === 0) this.#isPush = isPush;
    else if (isPush) throw new Error(`a push has come ${this.#values} values before the end of a reply`);
    else this.#values--;
    if (type === '$' || type === '=') this.#bytes = Number(line.slice(1)) + 2;
    else if ('*~>%'.includes(type)) this.#values += Number(line.slice(1)) * (type === '%' ? 2 : 1);
    else if (!'+-:_,#('.includes(type)) throw new Error(`no value begins with ${JSON.stringify(line.slice(0, 40))}`);
  }

  async until(holds: () => boolean, what: string): Promise<void> {
    while (this.#failure === undefined && !holds()) {
      const input = new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
      await soon(input, undefined, what);
    }
    if (this.#failure !== undefined) throw this.#failure;
  }

  send(requests: readonly Word[][]): void {
    this.socket.write(Buffer.concat(requests.map((words) => request(...words))));
  }

  async replies(count: number): Promise<Received[]> {
    await this.until(() => this.#replies.length >= count, 'replies');
    return this.#replies.splice(0, count);
  }

  /** Sends a pipeline and returns its replies, none of which may be an error. */
  async ask(...requests: Word[][]): Promise<string[]> {
    this.send(requests);
    const count = requests.filter(([name]) => !String(name).endsWith('SUBSCRIBE')).length;
    const texts = (await this.replies(count)).map(({ text }) => text);
    const error = texts.find((text) => text.startsWith('-'));
    if (error !== undefined) throw new Error(`${requests[0]?.[0]}: ${error}`);
    return texts;
  }
}
