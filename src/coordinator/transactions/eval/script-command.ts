/** SCRIPT LOAD, EXISTS, SHOW and FLUSH. */

import { textOf } from '../../../acceptor/acl/latin1.js';
import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import { inSlices } from '../../request/in-slices.js';
import { arrayOf } from '../../request/long-reply.js';
import { upToDate } from '../../request/up-to-date.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { UnitParts } from '../parts.js';
import { COMPILE_ONLY, NO_WRITES } from '../runner/flags.js';
import type { Code, ScriptResult } from '../runner/run.js';
import { scriptOf } from '../scripts/cache.js';
import { checkSourceSize } from '../scripts/limits.js';
import type { ScriptParts } from '../scripts/scripts.js';
import { Abort } from '../session/abort.js';
import { byteString } from './eval.js';

type Parts = RequestParts & SchedulingParts & ScriptParts & UnitParts & ClusterParts;

/** Returns the error if the script does not compile. */
async function check({ server, client }: CommandContext<Parts>, code: Code): Promise<Failure | undefined> {
  const run = server.scripts.describe(client, { code, flags: COMPILE_ONLY | NO_WRITES }, true, [], []);
  if (run instanceof Failure) return run;
  const { chunkOf } = await import('../runner/chunks.js');
  try {
    const chunk = chunkOf(code, { beforeCompile: checkSourceSize });
    return typeof chunk === 'string' ? new Failure(textOf(chunk)) : undefined;
  } catch (error) {
    // A script thread compiles a large source.
    if (!(error instanceof Abort)) throw error;
  }
  const outcome = await new Promise((done) => server.executor.submit({ client: undefined, run, ask: () => '', done }));
  if (outcome instanceof Failure) return outcome;
  const { failure } = outcome as ScriptResult;
  return failure && new Failure(textOf(failure.text));
}

/** Makes a change of the cache, or proposes the command so that every node makes it. */
function commit(context: CommandContext<Parts>, change: () => Answer): Answer | Promise<Answer> {
  const { server, isLogged } = context;
  const log = isLogged ? undefined : server.replication();
  return log === undefined ? change() : log.change(context);
}

async function load(context: CommandContext<Parts>): Promise<Answer> {
  const script = scriptOf(byteString(context.args[0] as Uint8Array));
  if (script instanceof Failure) return script;
  const failure = context.isLogged ? undefined : await check(context, script.code);
  if (failure !== undefined) return failure;
  return commit(context, () => {
    context.server.scripts.cache.load(script);
    return script.code.sha;
  });
}

function exists(context: CommandContext<Parts>): Steps<Answer> {
  return arrayOf(context, context.words, (sha) => (context.server.scripts.cache.find(sha) === undefined ? 0 : 1));
}

function show({ server, words: [sha = ''] }: CommandContext<Parts>): Answer {
  const script = server.scripts.cache.find(sha);
  return script === undefined ? new Failure('NOSCRIPT No matching script.') : Buffer.from(script.code.source, 'latin1');
}

/** Whether SCRIPT FLUSH accepts these arguments. */
export function isFlush(words: readonly string[]): boolean {
  return words.length <= 1 && /^a?sync$/i.test(words[0] ?? 'sync');
}

function flush(context: CommandContext<Parts>): Answer | Promise<Answer> {
  const { server, words } = context;
  if (!isFlush(words)) return new Failure('ERR SCRIPT FLUSH only support SYNC|ASYNC option');
  return commit(context, () => {
    server.scripts.cache.clear();
    return OK;
  });
}

export const SCRIPT_CHANGE_HANDLERS: Handlers<Parts> = { 'script|load': load, 'script|flush': flush };
export const SCRIPT_HANDLERS: Handlers<Parts> = {
  'script|exists': upToDate(inSlices(exists)),
  'script|show': upToDate(show),
};
