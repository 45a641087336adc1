/** Reads a request body, up to a size limit. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { SchedulingParts } from '../acceptor/scheduling/parts.js';
import type { Steps } from '../acceptor/scheduling/slices.js';
import type { HttpRequest } from './messages.js';
import { Problem } from './problem.js';

/** Bytes of one body per iteration of the event loop. Node.js would read 2 MiB in a row. */
const TURN_BYTES = 128 * 1024;
/** A longer body is copied as it comes, if its length is known. The C allocator would never return so many chunks. */
const COLLECTED_MAX = 1024 ** 2;

/** Requests waiting for `100 Continue`, each with the function that sends it. */
const pendingContinue = new WeakMap<IncomingMessage, () => void>();

/**
 * Handles `Expect: 100-continue`. `readBody` sends the 100, so a request can be refused before its body is uploaded. If
 * the body is never read, the connection is closed, because the client may or may not send it anyway.
 */
export function expectBody(req: IncomingMessage, res: ServerResponse): void {
  const { shouldKeepAlive } = res;
  res.shouldKeepAlive = false;
  pendingContinue.set(req, () => {
    res.shouldKeepAlive = shouldKeepAlive;
    res.writeContinue();
  });
}

/** Rejects with 413 as soon as the body is known to exceed `limit` bytes. */
export function readBody(
  req: HttpRequest,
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
  if ('wholeBody' in req) return Promise.resolve(req.wholeBody);
  pendingContinue.get(req)?.();
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let whole: Buffer | undefined;
    let length = 0;
    let pausedAt = 0;
    let isWhole = false;
    req.on('data', (chunk: Buffer) => {
      length += chunk.length;
      if (length > limit) {
        req.pause();
        reject(tooLarge(limit));
        return;
      }
      if (whole !== undefined) chunk.copy(whole, length - chunk.length);
      else chunks.push(chunk);
      if (whole === undefined && length > COLLECTED_MAX && announced !== undefined) {
        whole = Buffer.allocUnsafeSlow(Number(announced));
        Buffer.concat(chunks.splice(0)).copy(whole);
      }
      if (length - pausedAt < TURN_BYTES) return;
      pausedAt = length;
      yieldToOthers(req);
    });
    req.on('end', () => {
      isWhole = true;
      resolve(
        whole?.subarray(0, length) ??
          (chunks.length === 1 ? (chunks[0] as Buffer) : slices.run(joined(chunks, length))),
      );
    });
    const onEnded = (): void => {
      // Only create the error when needed: it costs a tenth of a short request's time.
      if (!isWhole) reject(new Problem(400, 'the request has not come in full'));
    };
    req.on('error', onEnded).on('close', onEnded);
  });
}

function yieldToOthers(req: IncomingMessage): void {
  req.pause();
  setImmediate(() => req.resume());
}

function* joined(chunks: readonly Buffer[], length: number): Steps<Buffer> {
  const whole = Buffer.allocUnsafe(length);
  let at = 0;
  for (const chunk of chunks) {
    at += chunk.copy(whole, at);
    yield;
  }
  return whole;
}

function tooLarge(limit: number): Problem {
  return new Problem(413, `the request brings more than the ${limit} bytes that are allowed`);
}

/** The media type in lower case, without parameters; '' if absent. */
export function mediaTypeOf(req: HttpRequest): string {
  return (req.headers['content-type'] ?? '').split(';', 1)[0]?.trim().toLowerCase() ?? '';
}
