/** Writes the response to a plain request as `node:http` would. */
import { STATUS_CODES } from 'node:http';
import type { HttpResponse, PlainRequest, ResponseHeaders } from '../messages.js';
import { Output } from './output.js';

const NOTHING: Buffer = Buffer.alloc(0);

/** The response's side of a connection. */
export interface Outlet {
  /** Returns false if the socket still needs the bytes. */
  send(bytes: Uint8Array): boolean;
  /** Call once, for the head. Returns the value of `Keep-Alive`, unless this is the connection's last response. */
  keepAlive(): string | undefined;
  /** The last bytes have been passed to `send`. */
  ended(): void;
}

const statusLines: string[] = [];
let spareOutput: Output | undefined;
let dateSecond = 0;
let date = '';

function currentDate(): string {
  const second = Math.floor(Date.now() / 1000);
  if (second !== dateSecond) {
    dateSecond = second;
    date = new Date(second * 1000).toUTCString();
  }
  return date;
}

/** The responses of a turn leave together. Their handlers stay in the CPU's caches when no system call comes between. */
const ending: PlainResponse[] = [];

function finishAll(): void {
  for (const response of ending.splice(0)) response.finish();
}

export class PlainResponse implements HttpResponse {
  readonly req: PlainRequest;
  writableEnded = false;
  readonly #outlet: Outlet;
  #status = 0;
  #last = NOTHING;
  #preset: Map<string, string> | undefined;
  /** Kept until they leave with the first part of the body. */
  #headers: ResponseHeaders | undefined;

  constructor(req: PlainRequest, outlet: Outlet) {
    this.req = req;
    this.#outlet = outlet;
  }

  get headersSent(): boolean {
    return this.#status !== 0;
  }

  setHeader(name: string, value: string): void {
    this.#preset ??= new Map();
    this.#preset.set(name, value);
  }

  writeHead(status: number, headers: ResponseHeaders): this {
    this.#status = status;
    this.#headers = headers;
    return this;
  }

  write(part: Buffer): void {
    if (this.#headers !== undefined) {
      const output = spareOutput ?? new Output();
      this.#addHead(output, this.#headers);
      this.#headers = undefined;
      const isJoined = output.join(part);
      spareOutput = this.#outlet.send(output.take()) ? output : undefined;
      if (isJoined) return;
    }
    if (part.length !== 0) this.#outlet.send(part);
  }

  #addHead(output: Output, headers: ResponseHeaders): void {
    const status = this.#status;
    statusLines[status] ??= `HTTP/1.1 ${status} ${STATUS_CODES[status]}`;
    output.line('', statusLines[status]);
    if (Array.isArray(headers)) {
      for (let i = 0; i < headers.length; i += 2)
        this.#addHeader(output, headers[i] as string, headers[i + 1] as string);
    } else for (const name of Object.keys(headers)) this.#addHeader(output, name, `${headers[name]}`);
    if (this.#preset !== undefined) for (const [name, value] of this.#preset) output.line(name, value);
    output.line('Date', currentDate());
    const keepAlive = this.#outlet.keepAlive();
    output.line('Connection', keepAlive === undefined ? 'close' : 'keep-alive');
    if (keepAlive !== undefined) output.line('Keep-Alive', keepAlive);
    output.line('', '');
  }

  #addHeader(output: Output, name: string, value: string): void {
    this.#preset?.delete(name);
    output.line(name, value);
  }

  end(last: Buffer | string = NOTHING, encoding?: 'latin1'): void {
    this.#last = typeof last === 'string' ? Buffer.from(last, encoding) : last;
    if (ending.push(this) === 1) queueMicrotask(finishAll);
  }

  /** Sends what `end` was given. */
  finish(): void {
    this.write(this.#last);
    this.writableEnded = true;
    this.#outlet.ended();
  }

  destroy(): void {
    this.req.socket.destroy();
  }
}
