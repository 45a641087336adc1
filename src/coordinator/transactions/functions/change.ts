/**
 * FUNCTION LOAD, RESTORE, DELETE and FLUSH. With a log, a handler runs once for the client, to check and propose the
 * request, and then on every node as a local change.
 */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import { OOM } from '../../../acceptor/scheduling/gate.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { toLatin1 } from '../../../base/system/bytes.js';
import { textOfBytes } from '../../../config/index.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import { limitOptions, wrongArguments } from '../../request/arguments.js';
import type { ClusterParts } from '../../topology/parts.js';
import { type Library, SOURCE_BYTES_MAX, TOO_MUCH_SOURCE } from '../runner/libraries/library.js';
import { logScriptLine } from '../scripts/effect-queue.js';
import type { ScriptParts } from '../scripts/scripts.js';
import type { Inspected } from './inspect.js';
import type { FunctionParts } from './libraries.js';

type Parts = Environment & SchedulingParts & ScriptParts & ClusterParts & FunctionParts;
type Context = CommandContext<Parts>;

/** Makes a change, or proposes the command if the log has to make it. */
function commit(context: Context, change: () => Answer): Answer | Promise<Answer> {
  const { replication, libraries } = context.server;
  const log = context.isLogged ? undefined : replication();
  if (log !== undefined) return log.change(context);
  const answer = change();
  if (!(answer instanceof Failure)) libraries.changes++;
  return answer;
}

/** Throws a Failure unless a client may add this much code now. */
function admit({ server, isLogged }: Context, { length }: Uint8Array): void {
  if (isLogged) return;
  if (server.scripts.exceedsMemory()) throw new Failure(OOM);
  if (length > SOURCE_BYTES_MAX) throw new Failure(`ERR ${TOO_MUCH_SOURCE}`);
}

/** Inspects libraries, then commits `add`. An invalid or endless library thus never reaches the log. */
async function inspectAndCommit(
  context: Context,
  input: Inspected,
  add: (found: readonly Library[]) => Answer,
): Promise<Answer> {
  const { libraries, log, elapsed } = context.server;
  const began = elapsed();
  const write = (level: number, text: string): void => logScriptLine(log, 'library', level, text);
  const found = await (context.isLogged
    ? libraries.inspect(input)
    : libraries.queue.run(() => libraries.inspect(input, write)));
  context.waited = elapsed() - began;
  return found instanceof Failure ? found : commit(context, () => add(found));
}

function load(context: Context): Answer | Promise<Answer> {
  const { server, args } = context;
  const { libraries } = server;
  const code = args.at(-1) as Uint8Array;
  admit(context, code);
  limitOptions(args);
  const unknown = args.slice(0, -1).find((option) => !/^replace$/i.test(toLatin1(option)));
  if (unknown !== undefined) return new Failure(`ERR Unknown option given: ${textOfBytes(unknown)}`);
  const add = (found: readonly Library[]): Answer => {
    const { name } = found[0] as Library;
    if (args.length === 1 && libraries.has(name)) return new Failure(`ERR Library '${name}' already exists`);
    return libraries.add(found, 'replace') ?? name;
  };
  const source = toLatin1(code);
  // Applications load their library at each start.
  const same = libraries.all.find((library) => library.code.source === source);
  return same === undefined ? inspectAndCommit(context, [source], add) : commit(context, () => add([same]));
}

function restore(context: Context): Answer | Promise<Answer> {
  const { server, args } = context;
  const [payload, option] = args as [Uint8Array, Uint8Array?];
  admit(context, payload);
  if (args.length > 2) return wrongArguments(context);
  const policy = option === undefined ? 'append' : toLatin1(option).toLowerCase();
  if (policy !== 'append' && policy !== 'replace' && policy !== 'flush')
    return new Failure('ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.');
  return inspectAndCommit(context, payload, (found) => server.libraries.add(found, policy) ?? OK);
}

function remove(context: Context): Answer | Promise<Answer> {
  const { server, words } = context;
  return commit(context, () =>
    server.libraries.delete(words[0] as string) ? OK : new Failure('ERR Library not found'),
  );
}

function flush(context: Context): Answer | Promise<Answer> {
  const { server, words } = context;
  if (words.length > 1) return wrongArguments(context);
  if (!/^a?sync$/i.test(words[0] ?? 'sync')) return new Failure('ERR FUNCTION FLUSH only supports SYNC|ASYNC option');
  return commit(context, () => {
    server.libraries.clear();
    return OK;
  });
}

export const FUNCTION_CHANGE_HANDLERS: Handlers<Parts> = {
  'function|delete': remove,
  'function|flush': flush,
  'function|load': load,
  'function|restore': restore,
};
