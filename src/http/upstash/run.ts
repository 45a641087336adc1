/** Runs a request's commands. Each gets a reply, which may be a ReplyError. */

import { type Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { callCommands } from '../calls.js';
import type { HttpContext } from '../context.js';
import { Problem } from '../problem.js';
import { type Plan, planOf, type Words } from './dialect.js';
import type { SentCommand } from './requests.js';
import type { Caller } from './tokens.js';

/** A longer pipeline runs in parts, so that other requests get their turn on the shared connection. */
const COMMANDS_AT_ONCE = 1000;

export async function runPipeline(
  context: HttpContext,
  caller: Caller,
  commands: readonly SentCommand[],
): Promise<readonly Reply[]> {
  const replies: Reply[] = [];
  for (let at = 0; at < commands.length; at += COMMANDS_AT_ONCE) {
    const plans = await context.server.slices.run(plansOf(context, caller, commands.slice(at, at + COMMANDS_AT_ONCE)));
    replies.push(...(await run(context, caller, plans, false)));
  }
  return replies;
}

/** Rejects with 400 if a command is refused. None has run then. */
export async function runTransaction(
  context: HttpContext,
  caller: Caller,
  commands: readonly SentCommand[],
): Promise<readonly Reply[]> {
  const plans = await context.server.slices.run(plansOf(context, caller, commands));
  try {
    for (const plan of plans) if ('reply' in plan && plan.reply instanceof ReplyError) throw plan.reply;
    return await run(context, caller, plans, true);
  } catch (error) {
    throw error instanceof ReplyError ? new Problem(400, error.message, {}, error.code) : error;
  }
}

function* plansOf({ server }: HttpContext, caller: Caller, commands: readonly SentCommand[]): Steps<readonly Plan[]> {
  const plans: Plan[] = [];
  for (const command of commands) {
    if (plans.length !== 0) yield;
    plans.push(yield* planOf(server, caller, command));
  }
  return plans;
}

async function run(context: HttpContext, caller: Caller, plans: readonly Plan[], isAtomic: boolean): Promise<Reply[]> {
  const commands: Words[] = [];
  for (const plan of plans) if ('words' in plan) commands.push(plan.words);
  const received = await call(context, caller, commands, isAtomic);
  const replies: Reply[] = [];
  let next = 0;
  for (const plan of plans) {
    const reply = 'reply' in plan ? plan.reply : (received[next++] as Reply);
    if (!('convert' in plan && Array.isArray(reply))) replies.push(reply);
    else replies.push(await plan.convert(reply, (more) => call(context, caller, more, false)));
  }
  return replies;
}

async function call(
  context: HttpContext,
  { user, req }: Caller,
  commands: readonly Words[],
  isAtomic: boolean,
): Promise<readonly Reply[]> {
  const options = { purpose: 'upstash', database: 0, user, isAtomic, wantsBytes: true, socket: req.socket } as const;
  return (await callCommands(context, commands, options)).map((outcome) => {
    if (outcome.status === 'fulfilled') return outcome.value;
    if (outcome.reason instanceof ReplyError) return outcome.reason;
    throw outcome.reason;
  });
}
