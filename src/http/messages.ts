/** What the handlers of keys and of Upstash's commands may use of a request and its response. plain/ offers no more. */
import type { IncomingMessage } from 'node:http';

/** A request that has arrived whole, without `node:http`. */
export interface PlainRequest
  extends Pick<IncomingMessage, 'method' | 'url' | 'httpVersion' | 'headers' | 'rawHeaders' | 'socket' | 'complete'> {
  readonly wholeBody: Buffer;
}

export type HttpRequest = IncomingMessage | PlainRequest;

/** An array has names and values in turn. */
export type ResponseHeaders = string[] | Record<string, string | number>;

export interface HttpResponse {
  readonly req: HttpRequest;
  readonly headersSent: boolean;
  setHeader(name: string, value: string): unknown;
  /** A status that allows a body needs a Content-Length. No value may contain a line break. */
  writeHead(status: number, headers: ResponseHeaders): this;
  write(part: Buffer): unknown;
  end(last?: Buffer | string): unknown;
  end(last: string, encoding: 'latin1'): unknown;
  destroy(): unknown;
}
