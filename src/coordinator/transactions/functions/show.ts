/** FUNCTION LIST, DUMP and STATS. */

import { performance } from 'node:perf_hooks';
import { type Answer, type CommandContext, type Handlers, Pieces } from '../../../acceptor/clients/handler.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { matchesGlob } from '../../../base/glob.js';
import { sumOf } from '../../../base/sum.js';
import { fromLatin1 } from '../../../base/system/bytes.js';
import { Failure, SetOf, Status, type Value } from '../../../rings/messages/value.js';
import { inSlices } from '../../request/in-slices.js';
import { LongArray } from '../../request/long-reply.js';
import { upToDate } from '../../request/up-to-date.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { UnitParts } from '../parts.js';
import { FLAGS_BY_NAME } from '../runner/flags.js';
import type { FunctionInfo, Library } from '../runner/libraries/library.js';
import type { LongScript } from '../scripts/long-scripts.js';
import type { FunctionParts } from './libraries.js';
import { writePayload } from './payload.js';

type Parts = RequestParts & SchedulingParts & ClusterParts & FunctionParts & UnitParts;

function mapOf(fields: Readonly<Record<string, Value>>): Value {
  return new Map(Object.entries(fields));
}

function* list(context: CommandContext<Parts>): Steps<Answer> {
  const { server, words } = context;
  let withCode = false;
  let pattern: string | undefined;
  for (let i = 0; i < words.length; i++) {
    const word = (words[i] as string).toLowerCase();
    if (word === 'withcode' && !withCode) withCode = true;
    else if (word !== 'libraryname' || pattern !== undefined) return new Failure(`ERR Unknown argument ${words[i]}`);
    else if (++i === words.length) return new Failure('ERR library name argument was not given');
    else pattern = (words[i] as string).toLowerCase();
  }
  const reply = new LongArray(context);
  for (const library of server.libraries.all) {
    if (matchesGlob(pattern ?? '*', library.name.toLowerCase())) reply.add(describeLibrary(library, withCode));
    yield;
  }
  return reply.end();
}

function describeLibrary({ name, functions, code }: Library, withCode: boolean): Value {
  const fields = { library_name: name, engine: 'LUA', functions: functions.map(describeFunction) };
  return mapOf(withCode ? { ...fields, library_code: fromLatin1(code.source) } : fields);
}

function describeFunction({ name, description, flags }: FunctionInfo): Value {
  const names = [...FLAGS_BY_NAME].filter(([, bit]) => (flags & bit) !== 0).map(([flag]) => new Status(flag));
  return mapOf({
    name,
    description: description === undefined ? null : fromLatin1(description),
    flags: new SetOf(names),
  });
}

function* dump({ server }: CommandContext<Parts>): Steps<Answer> {
  const chunks = yield* writePayload(server.libraries.sources);
  const bytes = sumOf(chunks, ({ length }) => length);
  return new Pieces([fromLatin1(`$${bytes}\r\n`), ...chunks, fromLatin1('\r\n')]);
}

function describeCall({ task, since }: LongScript): Value {
  const { functionName: name = '', keys, args } = task.run;
  const command = task.client?.lastLocal?.name === 'fcall_ro' ? 'fcall_ro' : 'fcall';
  const words = [command, name, `${keys.length}`, ...keys, ...args];
  return mapOf({ name, command: words.map(fromLatin1), duration_ms: Math.floor(performance.now() - since) });
}

function stats({ server }: CommandContext<Parts>): Answer {
  const { count, functionCount } = server.libraries;
  const oldest = [...server.executor.long.running].find(({ kind }) => kind === 'FUNCTION');
  return mapOf({
    running_script: oldest === undefined ? null : describeCall(oldest),
    engines: mapOf({ LUA: mapOf({ libraries_count: count, functions_count: functionCount }) }),
  });
}

export const FUNCTION_SHOW_HANDLERS: Handlers<Parts> = {
  'function|dump': upToDate(inSlices(dump)),
  'function|list': upToDate(inSlices(list)),
  'function|stats': stats,
};
