/** Measures a request that the acceptor answers, and its answer, for stats/measures.ts. Sizes are those in RESP. */

import { type CommandContext, NO_REPLY, Pieces } from '../../acceptor/clients/handler.js';
import { encodeReply } from '../../acceptor/connection/resp.js';
import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { StatsParts } from '../../acceptor/stats/parts.js';
import type { SlowWords } from '../../acceptor/stats/slow-log.js';
import { runsScript } from '../../config/commands/queueing.js';
import { ARG_EXTERNAL, ARG_LENGTH, FRAME_ARGC, FRAME_HEADER, FRAME_SIZE } from '../../engine/layout/batch.js';
import type { Value } from '../../rings/messages/value.js';

type Request = Pick<
  CommandContext<Environment & RequestParts & StatsParts>,
  'server' | 'command' | 'client' | 'frame' | 'args'
>;

/** Exceeds a PUBLISH on the fast path, and the replies that handlers do not encode themselves (long-reply.ts). */
const SHORT_MAX = 64 * 1024;

/** Bounds the time that measuring a frame takes. Further arguments count with their size in it. */
const ARGUMENTS_MAX = 4096;

/** Whether a threshold of COMMANDLOG is so low that a short request or reply may reach it, with `extra` bytes more. */
export function isLow(threshold: number, extra = 0): boolean {
  return threshold >= 0 && threshold < SHORT_MAX + extra;
}

/** `outcome` is a handler's result or what it threw. */
export function noteSizes(request: Request, outcome: unknown, micros: number, words: () => SlowWords): void {
  const { server, command, client } = request;
  // The engine samples the calls of a script.
  const weight = server.measures.sampleRatio !== 0 && command.keys.length !== 0 && !runsScript(command) ? 1 : 0;
  const isExact = weight !== 0 || isLow(server.config.current.commandlogReplyLargerThan);
  const [requestBytes, replyBytes] = [bytesOfRequest(request), bytesOfReply(request, outcome, isExact)];
  server.measures.add({ command, client, requestBytes, replyBytes, micros, weight, words });
}

function headerBytes(length: number): number {
  let bytes = 4;
  for (let limit = 10; length >= limit; limit *= 10) bytes++;
  return bytes;
}

const bulkBytes = (length: number): number => headerBytes(length) + length + 2;

function bytesOfRequest(request: Request): number {
  const { server, command, frame } = request;
  const { name, container } = command;
  if (frame !== undefined) return bulkBytes(name.length) + frameBytes(server.acceptor.engine.unsigned, frame);
  const { args } = request;
  let bytes = bulkBytes((container ?? name).length) + headerBytes(args.length + (container === undefined ? 1 : 2));
  if (container !== undefined) bytes += bulkBytes(name.length - container.length - 1);
  for (const arg of args) bytes += bulkBytes(arg.length);
  return bytes;
}

function frameBytes(words: Uint32Array, frame: number): number {
  const count = words[(frame + FRAME_ARGC) >>> 2] as number;
  let bytes = headerBytes(count + 1);
  let at = FRAME_HEADER;
  for (let left = Math.min(count, ARGUMENTS_MAX); left !== 0; left--) {
    const word = words[(frame + at) >>> 2] as number;
    bytes += bulkBytes(word & ARG_LENGTH);
    at += 4 + ((word & ARG_EXTERNAL) !== 0 ? 4 : (word + 3) & ~3);
  }
  return count <= ARGUMENTS_MAX ? bytes : bytes + (words[(frame + FRAME_SIZE) >>> 2] as number) - at;
}

/** An answer that is neither encoded nor a string counts as empty, unless `isExact`. */
function bytesOfReply({ server, client }: Request, outcome: unknown, isExact: boolean): number {
  if (outcome instanceof Pieces) return outcome.pieces.reduce((sum, piece) => sum + piece.length, 0);
  if (ArrayBuffer.isView(outcome)) return bulkBytes(outcome.byteLength);
  if (typeof outcome === 'string') return bulkBytes(outcome.length);
  if (!isExact || outcome === NO_REPLY || outcome instanceof Error) return 0;
  return encodeReply(outcome as Value, server.acceptor.records.protocol(client.connection)).length;
}
