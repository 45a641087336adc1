/** HTTP byte by byte, with an embedded server. It can tell which requests `node:http` has read. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';

/** Counts the requests that reach `node:http` in this process, until the test ends. */
export function countNodeRequests(): { count: number } {
  const seen = { count: 0 };
  const note = (): void => void seen.count++;
  subscribe('http.server.request.start', note);
  onTestFinished(() => void unsubscribe('http.server.request.start', note));
  return seen;
}

/** `start` is a method and a target. */
export function requestText(start: string, lines: readonly string[] = [], body?: string): string {
  const length = body === undefined ? [] : [`Content-Length: ${body.length}`];
  return [`${start} HTTP/1.1`, 'Host: localhost', ...lines, ...length, '', body ?? ''].join('\r\n');
}

export interface WireResponse {
  readonly status: number;
  readonly head: string;
  readonly body: string;
}

export class Wire {
  readonly socket: Socket;
  readonly responses: WireResponse[] = [];
  /** What has come after the last whole response. */
  rest = '';
  #wake = (): void => {};

  private constructor(socket: Socket) {
    this.socket = socket.setEncoding('latin1');
    socket.on('error', () => {}).on('close', () => this.#wake());
    socket.on('data', (text: string) => {
      this.rest += text;
      while (this.#takeResponse());
      this.#wake();
    });
  }

  static async open(url: string | undefined): Promise<Wire> {
    const wire = new Wire(connect({ host: '127.0.0.1', port: Number(new URL(url as string).port), noDelay: true }));
    await once(wire.socket, 'connect');
    return wire;
  }

  #takeResponse(): boolean {
    const start = this.rest.indexOf('\r\n\r\n') + 4;
    const head = this.rest.slice(0, start);
    const end = start + Number(/^content-length: (\d+)/im.exec(head)?.[1] ?? 0);
    if (start < 4 || end > this.rest.length) return false;
    this.responses.push({ status: Number(head.slice(9, 12)), head, body: this.rest.slice(start, end) });
    this.rest = this.rest.slice(end);
    return true;
  }

  send(text: string): this {
    this.socket.write(text, 'latin1');
    return this;
  }

  /** Waits for `count` responses in all, or for the connection's end. */
  async statuses(count = Number.POSITIVE_INFINITY): Promise<number[]> {
    while (this.responses.length < count && !this.socket.closed) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    return this.responses.map(({ status }) => status);
  }
}
