/** A WebSocket client that sends and buffers JSON documents. */
import type { IncomingMessage } from 'node:http';
import { type ClientOptions, WebSocket } from 'ws';
import { soon, waitFor } from './wait.js';

export class WebClient {
  readonly socket: WebSocket;
  readonly #documents: unknown[] = [];
  closeCode: number | undefined;

  private constructor(socket: WebSocket) {
    this.socket = socket;
    socket.on('message', (bytes: Buffer) => this.#documents.push(JSON.parse(bytes.toString())));
    socket.on('error', () => {});
    socket.on('close', (code) => {
      this.closeCode = code;
    });
  }

  /** Connects, or rejects with the HTTP status of the refusal. */
  static async open(url: string, options: ClientOptions = {}): Promise<WebClient> {
    const client = new WebClient(new WebSocket(url.replace(/^http/, 'ws'), options));
    await soon(
      new Promise<void>((resolve, reject) => {
        client.socket.once('open', resolve);
        client.socket.once('error', reject);
        client.socket.once('unexpected-response', (_, response: IncomingMessage) => {
          response.resume();
          reject(new Error(`refused with ${response.statusCode}`));
        });
      }),
    );
    return client;
  }

  send(document: object): void {
    this.socket.send(JSON.stringify(document));
  }

  /** Waits for the next `count` documents. */
  async next(count = 1): Promise<unknown[]> {
    await waitFor(() => this.#documents.length >= count || this.closeCode !== undefined);
    return this.#documents.splice(0, count);
  }

  async ask(document: object): Promise<unknown> {
    this.send(document);
    return (await this.next())[0];
  }

  /** Skips documents until one has this type. */
  async until(type: string): Promise<Record<string, unknown>> {
    for (;;) {
      const [document] = (await this.next()) as Record<string, unknown>[];
      if (document === undefined) throw new Error(`closed with ${this.closeCode} before ${type}`);
      if (document.type === type) return document;
    }
  }

  close(): void {
    this.socket.terminate();
  }
}
