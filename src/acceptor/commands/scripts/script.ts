/** SCRIPT LOAD, EXISTS and FLUSH. */
import { Failure, OK } from '../../../message/value.js';
import { COMPILE_ONLY, NO_WRITES } from '../../../script/flags.js';
import type { Code, ScriptResult } from '../../../script/run.js';
import { textOf } from '../../acl/latin1.js';
import type { UnitParts } from '../../atomic/parts.js';
import type { Answer, CommandContext, Handlers } from '../../handler.js';
import type { RequestParts } from '../../internal/parts.js';
import type { SchedulingParts } from '../../scheduling/parts.js';
import type { Steps } from '../../scheduling/slices.js';
import { scriptOf } from '../../scripts/cache.js';
import type { ScriptParts } from '../../scripts/scripts.js';
import { inSlices } from '../in-slices.js';
import { arrayOf } from '../long-reply.js';
import { byteString } from './eval.js';

type Parts = RequestParts & SchedulingParts & ScriptParts & UnitParts;

/** Longer sources are compiled on a script thread. */
const COMPILED_HERE_MAX = 64 * 1024;

/** Returns the error if the script does not compile. */
async function check({ server, client }: CommandContext<Parts>, code: Code): Promise<Failure | undefined> {
  const run = server.scripts.describe(client, { code, flags: COMPILE_ONLY | NO_WRITES }, true, [], []);
  if (run instanceof Failure) return run;
  if (code.source.length <= COMPILED_HERE_MAX) {
    const chunk = (await import('../../../script/chunks.js')).chunkOf(code);
    return typeof chunk === 'string' ? new Failure(textOf(chunk)) : undefined;
  }
  const outcome = await new Promise((done) => server.ladder.submit({ client: undefined, run, ask: () => '', done }));
  if (outcome instanceof Failure) return outcome;
  const { failure } = outcome as ScriptResult;
  return failure && new Failure(textOf(failure.text));
}

async function load(context: CommandContext<Parts>): Promise<Answer> {
  const script = scriptOf(byteString(context.args[0] as Uint8Array));
  if (script instanceof Failure) return script;
  const failure = await check(context, script.code);
  if (failure !== undefined) return failure;
  context.server.scripts.cache.keep(script);
  return script.code.sha;
}

function exists(context: CommandContext<Parts>): Steps<Answer> {
  return arrayOf(context, context.words, (sha) => (context.server.scripts.cache.find(sha) === undefined ? 0 : 1));
}

function flush({ server, words }: CommandContext<Parts>): Answer {
  if (words.length > 1 || !/^a?sync$/i.test(words[0] ?? 'sync')) {
    return new Failure('ERR SCRIPT FLUSH only support SYNC|ASYNC option');
  }
  server.scripts.cache.clear();
  return OK;
}

export const SCRIPT_HANDLERS: Handlers<Parts> = {
  'script|load': load,
  'script|exists': inSlices(exists),
  'script|flush': flush,
};
