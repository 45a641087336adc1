/**
 * The router's part on a server with a leaderless database: refusals, and the requests that
 * coordinator/leaderless/quick.ts leaves.
 */
import { performance } from 'node:perf_hooks';
import { textOf } from '../../acceptor/acl/latin1.js';
import { type Answer, type CommandContext, NO_REPLY, Pieces } from '../../acceptor/clients/handler.js';
import type { ClientParts } from '../../acceptor/clients/parts.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import { SECOND } from '../../acceptor/scheduling/gate.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import { isWord } from '../../config/commands/find-keys.js';
import {
  isOnWholeDatabase,
  NO_TAGS,
  NO_TRACKING,
  NO_TRANSACTIONS,
  namesDatabase,
  refusalOfKeyed,
  refusalToEnter,
} from '../../config/commands/leaderless.js';
import { runsScript } from '../../config/commands/queueing.js';
import type { Command } from '../../config/commands/table.js';
import { FRAME_ARGC } from '../../engine/layout/batch.js';
import { Failure, Status } from '../../rings/messages/value.js';
import { ARGUMENTS_MAX, callOf, errorOf, REQUEST_BYTES_MAX } from '../leaderless/calls.js';
import type { LeaderlessParts, RegisterCall } from '../leaderless/leaderless.js';
import { hasKeys } from '../partition/routing/route-table.js';
import { byteString } from '../transactions/eval/eval.js';
import type { ScriptParts } from '../transactions/scripts/scripts.js';
import { SUBCOMMANDS } from './debug/subcommands.js';

type Context = CommandContext<RequestParts & SchedulingParts & ClientParts & ScriptParts & LeaderlessParts>;

const PONG = new Status('PONG');
const TOO_LARGE =
  `ERR the request is too large for the leaderless database: at most ${ARGUMENTS_MAX} arguments ` +
  `and ${REQUEST_BYTES_MAX} bytes`;

/** The error for a request that the leaderless `database` rules out, whichever database the connection is in. */
export function leaderlessRefusal(context: Context, database: number): Failure | undefined {
  const { client, connection, command } = context;
  const isQueued = connection.queue !== undefined;
  let error = refusalToEnter(command, () => context.args, database, isQueued);
  if (connection.isLeaderless) error ??= refusalWithin(context);
  if (command.name === 'select' && client.tracking !== undefined && namesDatabase(context.args[0], database))
    error ??= NO_TRACKING;
  return error === undefined ? undefined : new Failure(error);
}

function refusalWithin(context: Context): string | undefined {
  const { client, connection, command } = context;
  const { name } = command;
  // MULTI itself is accepted. Otherwise the commands behind it in a pipeline would run one by one.
  if (connection.queue !== undefined && !['exec', 'discard', 'quit', 'reset'].includes(name)) return NO_TRANSACTIONS;
  if (name === 'client|tracking' && isWord(context.args[0], 'on')) return NO_TRACKING;
  if (name.startsWith('cache.')) return NO_TAGS;
  if (
    name === 'debug' &&
    [...SUBCOMMANDS].some(([word, { isInDatabase }]) => isInDatabase && isWord(context.args[0], word))
  )
    return 'ERR DEBUG cannot reach the keys of the leaderless database';
  if (runsScript(command) && client.debugMode !== undefined)
    return 'ERR scripts cannot be debugged in the leaderless database';
  if (!hasKeys(command) && !isOnWholeDatabase(command)) return undefined;
  if (isTooLarge(context)) return TOO_LARGE;
  return hasKeys(command) ? refusalOfKeyed(command, context.args) : undefined;
}

function isTooLarge(context: Context): boolean {
  const { frame, server } = context;
  const count = frame === undefined ? context.args.length : server.acceptor.engine.unsigned[(frame + FRAME_ARGC) >>> 2];
  if ((count as number) > ARGUMENTS_MAX) return true;
  return context.args.reduce((sum, { length }) => sum + length, 0) > REQUEST_BYTES_MAX;
}

/** Whether `runLeaderless` answers a command of a connection in that database. PING must not depend on the log either. */
export function isLeaderless(command: Command): boolean {
  return hasKeys(command) || isOnWholeDatabase(command) || command.name === 'ping' || command.name === 'echo';
}

export function runLeaderless(context: Context): Answer | Promise<Answer> {
  const { server, connection, command, args } = context;
  if (command.place === 'anywhere') {
    if (args.length > 1) return new Failure("ERR wrong number of arguments for 'ping' command");
    return args[0] ?? PONG;
  }
  const call = callOf(server, connection, command, args.map(byteString));
  return call instanceof Failure ? call : submit(context, call);
}

/** FLUSHALL, after the shards have answered it. */
export async function flushLeaderlessToo(context: Context, ofShards: Answer | Promise<Answer>): Promise<Answer> {
  const answer = await ofShards;
  if (answer instanceof Failure || (answer instanceof Pieces && answer.isError)) return answer;
  const flushed = await submit(context, { key: undefined, args: ['flushdb'], protocol: 2, isRead: false });
  return flushed instanceof Failure ? new Failure(`${flushed.text} (the other databases have been flushed)`) : answer;
}

async function submit(context: Context, call: RegisterCall): Promise<Answer> {
  const { server, client } = context;
  const since = performance.now();
  if (!call.isRead && server.pause.mode !== undefined && !(await server.pause.waitForEnd(client))) return NO_REPLY;
  // Of the gate's reasons, only this one is not about the log: the older cluster has registers of its own.
  if (server.gate.isSecond) return new Failure(SECOND);
  const reply = await server.leaderless.ask(call);
  context.waited = (context.waited ?? 0) + performance.now() - since;
  const error = errorOf(reply);
  return error === undefined ? new Pieces([Buffer.from(reply, 'latin1')]) : new Failure(textOf(error));
}
