/**
 * EVAL, EVALSHA, FCALL and their read-only forms. A request has one of two entrances:
 *
 *   quick.ts     a request that nothing can refuse or delay. It is read in place, and if possible joins a burst
 *   this file    any request, as an ordinary handler. Its connection waits for the reply
 *
 * Both describe the run (scripts/scripts.ts) and call `submitScript`. From there:
 *
 *   without a log    scripts/executor.ts > scheduler/units.ts > scripts/inline.ts > runner/runner.ts > Lua
 *   with a log       logged/requests.ts > logged/leader/leader-run.ts > the same run, whose writes are then logged
 *
 * Each `redis.call` goes through runner/calls.ts and session/session.ts to the engine. The result comes back to the
 * request's `done`, which sends the reply.
 */

import { constants } from 'node:buffer';
import { performance } from 'node:perf_hooks';
import {
  type Answer,
  type CommandContext,
  Displaced,
  type Handlers,
  NO_REPLY,
  Pieces,
} from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { toLatin1 } from '../../../base/system/bytes.js';
import { Failure } from '../../../rings/messages/value.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { LoggedUnitParts } from '../logged/logged-units.js';
import type { UnitParts } from '../parts.js';
import { NO_WRITES } from '../runner/flags.js';
import type { ScriptResult, ScriptRun } from '../runner/run.js';
import type { ScriptParts } from '../scripts/scripts.js';
import type { ScriptRequest } from '../scripts/task.js';
import { type DebugParts, debugScript } from './debug.js';

type Parts = DebugParts & SchedulingParts & ClientParts & ClusterParts & ScriptParts & SubmitParts;

export const RUN_COMMANDS: readonly string[] = ['eval', 'eval_ro', 'evalsha', 'evalsha_ro', 'fcall', 'fcall_ro'];
const ARGS_PER_STEP = 64;

export function byteString(bytes: Uint8Array): string {
  if (bytes.length > constants.MAX_STRING_LENGTH) throw new Failure('ERR argument is too long for a script');
  return toLatin1(bytes);
}

/** The arguments of a script, with one byte per character. Throws a Failure if one is too long for that. */
export function* byteStrings(args: readonly Uint8Array[]): Steps<string[]> {
  const words: string[] = [];
  for (const arg of args) if (words.push(byteString(arg)) % ARGS_PER_STEP === 0) yield;
  return words;
}

function evaluate(context: CommandContext<Parts>): Answer | Promise<Answer> {
  const { server, args } = context;
  const words = args.length < ARGS_PER_STEP ? args.map(byteString) : server.slices.run(byteStrings(args), context);
  return words instanceof Promise ? words.then((decoded) => start(context, decoded)) : start(context, words);
}

/**
 * `isCurrent`: this node has caught up with the log since the request arrived, so a missing script is really missing.
 */
function start(context: CommandContext<Parts>, words: readonly string[], isCurrent = false): Answer | Promise<Answer> {
  const { server, client, command } = context;
  if (client.isGone) return NO_REPLY;
  const run = server.scripts.prepare(client, command, words);
  if (run instanceof Failure) {
    // Another node may have acknowledged the loading of this script or function.
    const log = isCurrent ? undefined : server.replication();
    if (log === undefined) return run;
    return log.readable().then(
      () => start(context, words, true),
      (error: Error) => new Failure(error.message),
    );
  }
  if (server.pause.mode === undefined || (run.flags & NO_WRITES) !== 0) return submit(context, run);
  const since = performance.now();
  return server.pause.waitForEnd(client).then((isOver) => {
    context.waited = (context.waited ?? 0) + performance.now() - since;
    if (!isOver) return NO_REPLY;
    return server.routing.isDivided ? new Displaced(context.args) : start(context, words);
  });
}

function submit(context: CommandContext<Parts>, run: ScriptRun): Answer | Promise<Answer> {
  const { server, client } = context;
  // A script that starts during a pause cannot write.
  client.connection.command.setUnit(server.pause.mode === undefined);
  if (client.debugMode !== undefined && run.functionName === undefined)
    return debugScript(context, run, client.debugMode);
  const since = performance.now();
  let answer: Answer | undefined;
  let resolve: ((answer: Answer) => void) | undefined;
  submitScript(server, {
    client,
    run,
    ask: (...question) => server.scripts.ask(client, ...question),
    done(outcome: ScriptResult | Failure, micros: number): void {
      context.waited = (context.waited ?? 0) + Math.max(0, performance.now() - since - micros / 1000);
      if (outcome instanceof Failure) answer = outcome;
      else answer = new Pieces([server.scripts.finish(client, run, outcome)], outcome.failure !== undefined);
      resolve?.(answer);
    },
  });
  return (
    answer ??
    new Promise((settle) => {
      resolve = settle;
    })
  );
}

export const EVAL_HANDLERS: Handlers<Parts> = Object.fromEntries(RUN_COMMANDS.map((name) => [name, evaluate]));

export type SubmitParts = UnitParts & LoggedUnitParts & ClusterParts;

/** Starts a client's script. `request.done` is called once, perhaps before this returns. Only bursts go another way. */
export function submitScript(server: SubmitParts, request: ScriptRequest): void {
  if (server.replication() === undefined) server.executor.submit(request);
  else server.loggedUnits.requests.script(request);
}
