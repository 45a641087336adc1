/** Answers that are written in several pieces. */
import type { ServerResponse } from 'node:http';
import type { Steps } from '../acceptor/scheduling/slices.js';
import type { JsonText } from './json/reply-text.js';

/** Sends a text of JSON. */
export function* sendParts(res: ServerResponse, text: JsonText): Steps<void> {
  text.add('\n');
  const parts = text.end();
  res.writeHead(200, { 'Content-Type': 'application/json', 'Content-Length': text.bytes });
  for (const part of parts) {
    res.write(part);
    yield;
  }
  res.end();
}
