/** Writes the response to a plain request as `node:http` would. */
import { STATUS_CODES } from 'node:http';
import type { HttpResponse, PlainRequest, ResponseHeaders } from '../messages.js';

/** A body up to this size is copied behind the head, which saves a system call. */
const JOINED_MAX = 32 * 1024;

/** The response's side of a connection. */
export interface Outlet {
  send(bytes: Buffer): void;
  /** The last bytes have been passed to `send`. */
  ended(): void;
}

let dateSecond = 0;
let dateLine = '';

function currentDateLine(): string {
  const second = Math.floor(Date.now() / 1000);
  if (second !== dateSecond) {
    dateSecond = second;
    dateLine = `Date: ${new Date(second * 1000).toUTCString()}\r\n`;
  }
  return dateLine;
}

export class PlainResponse implements HttpResponse {
  readonly req: PlainRequest;
  headersSent = false;
  writableEnded = false;
  readonly #outlet: Outlet;
  readonly #lastLines: string;
  #preset: Map<string, string> | undefined;
  /** The head, until it leaves with the first part of the body. */
  #head = '';

  /** `lastLines` say what becomes of the connection, and end the head. */
  constructor(req: PlainRequest, outlet: Outlet, lastLines: string) {
    this.req = req;
    this.#outlet = outlet;
    this.#lastLines = lastLines;
  }

  setHeader(name: string, value: string): void {
    this.#preset ??= new Map();
    this.#preset.set(name, value);
  }

  writeHead(status: number, headers: ResponseHeaders): this {
    let head = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n`;
    if (Array.isArray(headers)) for (let i = 0; i < headers.length; i += 2) head += `${headers[i]}: ${headers[i + 1]}\r\n`;
    else for (const name of Object.keys(headers)) head += `${name}: ${headers[name]}\r\n`;
    if (this.#preset !== undefined) {
      for (const [name, value] of this.#preset) if (!head.includes(`\n${name}:`)) head += `${name}: ${value}\r\n`;
    }
    this.#head = head + currentDateLine() + this.#lastLines;
    this.headersSent = true;
    return this;
  }

  write(part: Buffer): void {
    const head = this.#head;
    this.#head = '';
    const isJoined = head !== '' && part.length <= JOINED_MAX;
    if (head !== '') {
      const bytes = Buffer.allocUnsafe(head.length + (isJoined ? part.length : 0));
      bytes.write(head, 'latin1');
      if (isJoined) bytes.set(part, head.length);
      this.#outlet.send(bytes);
    }
    if (!isJoined) this.#outlet.send(part);
  }

  end(last: Buffer | string = '', encoding?: 'latin1'): void {
    if (typeof last !== 'string') this.write(last);
    // The head is ASCII, and so the same in each encoding.
    else if (this.#head !== '' || last !== '') this.#outlet.send(Buffer.from(this.#head + last, encoding));
    this.writableEnded = true;
    this.#outlet.ended();
  }

  destroy(): void {
    this.req.socket.destroy();
  }
}
