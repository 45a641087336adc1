/** A Server-Sent Events client that parses the stream as browsers do and buffers the events. */
import { type IncomingMessage, request } from 'node:http';
import { soon, waitFor } from './wait.js';

export interface ServerEvent {
  readonly type: string;
  readonly data: string;
}

export class EventClient {
  readonly response: IncomingMessage;
  readonly #events: ServerEvent[] = [];
  #text = '';
  comments = 0;
  isClosed = false;
  /** The Last-Event-ID with which to resume. */
  id: string | undefined;

  private constructor(response: IncomingMessage) {
    this.response = response;
    response.setEncoding('utf8');
    response.on('data', (chunk: string) => this.#take(chunk));
    response.on('error', () => {});
    response.on('close', () => {
      this.isClosed = true;
    });
  }

  /** Resolves once the stream has started. No later event is missed. */
  static async open(url: string, headers: Record<string, string> = {}): Promise<EventClient> {
    const response = await soon(
      new Promise<IncomingMessage>((resolve, reject) => {
        request(url, { headers, agent: false }, resolve).on('error', reject).end();
      }),
    );
    const client = new EventClient(response);
    if (response.statusCode === 200) await waitFor(() => client.comments > 0);
    return client;
  }

  #take(chunk: string): void {
    const blocks = (this.#text + chunk).split('\n\n');
    this.#text = blocks.pop() ?? '';
    for (const block of blocks) this.#takeBlock(block.split('\n'));
  }

  #takeBlock(lines: string[]): void {
    if (lines.every((line) => line.startsWith(':'))) this.comments++;
    const valuesOf = (field: string) => lines.filter((line) => line.startsWith(`${field}: `)).map((line) => line.slice(field.length + 2)); // biome-ignore format: short
    this.id = valuesOf('id')[0] ?? this.id;
    const data = valuesOf('data');
    if (data.length > 0) this.#events.push({ type: valuesOf('event')[0] ?? 'message', data: data.join('\n') });
  }

  /** Waits for the next `count` events. */
  async next(count = 1): Promise<ServerEvent[]> {
    await waitFor(() => this.#events.length >= count || this.isClosed);
    return this.#events.splice(0, count);
  }

  close(): void {
    this.response.destroy();
  }
}
