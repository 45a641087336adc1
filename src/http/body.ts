/** Reads what a request brings, up to a limit. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { SchedulingParts } from '../acceptor/scheduling/parts.js';
import type { Steps } from '../acceptor/scheduling/slices.js';
import { Problem } from './problem.js';

/** Clients that send a body only when they are told to, and how to tell them. */
const awaited = new WeakMap<IncomingMessage, () => void>();

/**
 * A client has asked whether to send the body (Expect: 100-continue): it is told so when somebody reads it, and not before what
 * can be refused without it has been refused. If nobody does, the connection ends: the body may come or not.
 */
export function expectBody(req: IncomingMessage, res: ServerResponse): void {
  const { shouldKeepAlive } = res;
  res.shouldKeepAlive = false;
  awaited.set(req, () => {
    res.shouldKeepAlive = shouldKeepAlive;
    res.writeContinue();
  });
}

/** Rejects with 413 as soon as it is clear that there is too much. */
export function readBody(
  req: IncomingMessage,
  limit: number,
  { slices }: Pick<SchedulingParts, 'slices'>,
): Promise<Buffer> {
  const announced = req.headers['content-length'];
  if (announced !== undefined && Number(announced) > limit) return Promise.reject(tooLarge(limit));
  const encoding = req.headers['content-encoding'];
  if (encoding !== undefined && encoding.toLowerCase() !== 'identity') {
    const headers = { 'Accept-Encoding': 'identity' };
    return Promise.reject(new Problem(415, `content encoding '${encoding}' is not supported`, headers));
  }
  awaited.get(req)?.();
  return new Promise((resolve, reject) => {
    const pieces: Buffer[] = [];
    let length = 0;
    let isWhole = false;
    req.on('data', (piece: Buffer) => {
      length += piece.length;
      if (length > limit) {
        req.pause();
        reject(tooLarge(limit));
      } else pieces.push(piece);
    });
    req.on('end', () => {
      isWhole = true;
      resolve(pieces.length === 1 ? (pieces[0] as Buffer) : slices.run(joined(pieces, length)));
    });
    req.on('error', reject);
    req.on('close', () => {
      // To make an error takes a tenth of a short request's time.
      if (!isWhole) reject(new Problem(400, 'the request has not come in full'));
    });
  });
}

function* joined(pieces: readonly Buffer[], length: number): Steps<Buffer> {
  const whole = Buffer.allocUnsafe(length);
  let at = 0;
  for (const piece of pieces) {
    at += piece.copy(whole, at);
    yield;
  }
  return whole;
}

function tooLarge(limit: number): Problem {
  return new Problem(413, `the request brings more than the ${limit} bytes that are allowed`);
}

/** The media type without its parameters, in lower case; '' without one. */
export function mediaTypeOf(req: IncomingMessage): string {
  return (req.headers['content-type'] ?? '').split(';', 1)[0]?.trim().toLowerCase() ?? '';
}
