/** Writes the unanswered requests of some forwarded requests to a link, in as few writes as their sizes allow. */
import type { Socket } from 'node:net';
import type { Forwarded } from './forwarded.js';

/** A longer chunk is not copied to save a write. */
const JOINED_MAX = 16 * 1024;
/** Far below the longest string. */
const TEXT_MAX = 1024 ** 2;

export function writeRequests(socket: Socket, queue: readonly Forwarded[]): void {
  let text = '';
  const flush = (): void => {
    if (text !== '') socket.write(text, 'latin1');
    text = '';
  };
  const add = (part: Uint8Array | string): void => {
    if (typeof part === 'string') text += part;
    else if (part.length < JOINED_MAX)
      text += Buffer.from(part.buffer, part.byteOffset, part.length).toString('latin1');
    else {
      flush();
      socket.write(part);
    }
    if (text.length > TEXT_MAX) flush();
  };
  for (const forwarded of queue) {
    const requests = forwarded.rewind();
    if (typeof requests === 'string') add(requests);
    else for (const chunk of requests) add(chunk);
  }
  flush();
}
