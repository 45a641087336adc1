/** Runs an acceptor command's handler with its statistics and MONITOR line, and encodes its answer. */

import { performance } from 'node:perf_hooks';
import {
  type Answer,
  type CommandContext,
  Displaced,
  type Handler,
  NO_REPLY,
  Pieces,
} from '../../acceptor/clients/handler.js';
import type { ClientParts } from '../../acceptor/clients/parts.js';
import type { Connection } from '../../acceptor/connection/connection.js';
import { encodeReply } from '../../acceptor/connection/resp.js';
import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import { isRefusal } from '../../acceptor/stats/command-stats.js';
import type { StatsParts } from '../../acceptor/stats/parts.js';
import { type SlowWords, wordsOfNote } from '../../acceptor/stats/slow-log.js';
import type { AcceptorReply } from '../../acceptor/turn/acceptor-requests.js';
import { spelledNames } from '../../config/commands/spelling.js';
import { SLOW_FRAME_MAX } from '../../rings/messages/slow.js';
import { Failure } from '../../rings/messages/value.js';
import { SHOWN_AFTERWARDS, showToMonitors } from './monitor.js';
import { redact } from './redact.js';
import { noteSizes } from './sizes.js';
import { noteTime } from './timing.js';

type MeasureParts = Environment & RequestParts & ClientParts & StatsParts;

/** Runs a handler, and counts and times it. */
export function measure<Parts extends MeasureParts>(
  handler: Handler<Parts>,
  context: CommandContext<Parts>,
): Answer | Promise<Answer> {
  if (!SHOWN_AFTERWARDS.has(context.command.name)) showToMonitors(context);
  const start = performance.now();
  let answer: Answer | Promise<Answer>;
  try {
    answer = handler(context);
  } catch (error) {
    note(context, start, error);
    throw error;
  }
  if (!(answer instanceof Promise)) {
    note(context, start, answer);
    return answer;
  }
  return answer.then(
    (settled) => {
      note(context, start, settled);
      return settled;
    },
    (error: unknown) => {
      note(context, start, error);
      throw error;
    },
  );
}

/** Records statistics for a finished call. `outcome` is the handler's result or the value that it threw. */
function note(context: CommandContext<MeasureParts>, start: number, outcome: unknown): void {
  const { server, command, client } = context;
  if (outcome instanceof Displaced) return;
  if (SHOWN_AFTERWARDS.has(command.name)) showToMonitors(context);
  const failed = outcome instanceof Pieces ? outcome.isError : outcome instanceof Error || outcome instanceof Failure;
  if (outcome instanceof Failure && isRefusal(outcome.text)) {
    server.stats.noteRejected(command);
    return;
  }
  const micros = (performance.now() - start - (context.waited ?? 0)) * 1000;
  const words = (): SlowWords => slowWords(context);
  noteTime(server, command, client, micros, failed, words);
  noteSizes(context, outcome, micros, words);
}

function slowWords(context: CommandContext<MeasureParts>): SlowWords {
  const { command, frame } = context;
  if (frame === undefined) {
    const kept = redact(context);
    return { words: [...spelledNames(command, context), ...kept], missing: context.args.length - kept.length };
  }
  return wordsOfFrame(context.server, frame);
}

export function wordsOfFrame(server: RequestParts, frame: number): SlowWords {
  const { bytes } = server.acceptor.engine;
  return wordsOfNote({ frame: bytes.slice(frame, frame + SLOW_FRAME_MAX) });
}

export function encodeAnswer(server: MeasureParts, connection: Connection, answer: Answer): AcceptorReply {
  if (answer === NO_REPLY) return [];
  if (answer instanceof Pieces) return answer.pieces;
  if (answer instanceof Failure) server.stats.noteError(answer.text);
  return [encodeReply(answer, server.acceptor.records.protocol(connection))];
}

/** Handlers throw expected errors as a Failure. Anything else is a bug. */
export function failureOf(server: Environment, error: unknown): Failure {
  if (error instanceof Failure) return error;
  server.log.bug('a command failed unexpectedly', error);
  return new Failure('ERR internal error');
}
