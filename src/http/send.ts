/** Helpers that send a response. */

import type { Steps } from '../acceptor/scheduling/slices.js';
import type { JsonText } from './json/reply-text.js';
import type { HttpResponse } from './messages.js';

/** Sends a JSON body, yielding after each chunk. */
export function* sendChunks(
  res: HttpResponse,
  text: JsonText,
  headers: Readonly<Record<string, string>> = {},
): Steps<void> {
  text.add('\n');
  const parts = text.end();
  res.writeHead(text.status, { 'Content-Type': 'application/json', 'Content-Length': text.bytes, ...headers });
  for (const part of parts) {
    res.write(part);
    yield;
  }
  res.end();
}

export function sendEmpty(res: HttpResponse, status: number, headers: Readonly<Record<string, string>> = {}): void {
  res.writeHead(status, status === 201 ? { 'Content-Length': '0', ...headers } : headers);
  res.end();
}

export function sendJson(res: HttpResponse, status: number, value: unknown): void {
  sendJsonText(res, status, JSON.stringify(value));
}

export function sendJsonText(res: HttpResponse, status: number, text: string): void {
  const body = `${text}\n`;
  res.writeHead(status, { 'Content-Type': 'application/json', 'Content-Length': Buffer.byteLength(body) });
  res.end(body);
}
