/** FT.SEARCH and FT.INFO in a unit. A script's thread has no list of indexes, so the definition comes from a shard. */
import { RespWriter } from '../../../acceptor/connection/resp.js';
import { type Command, commandById, commandId } from '../../../config/commands/table.js';
import { PROTOCOL_RESP2 } from '../../../engine/layout/batch.js';
import { CONTEXT_UNCOUNTED } from '../../../engine/layout/unit.js';
import { Failure } from '../../../rings/messages/value.js';
import { binsOfDatabase } from '../../partition/protocol/map.js';
import { parseDefinition } from '../../search/create.js';
import type { ByteString, Index } from '../../search/definition.js';
import { ReplyReader, type Round } from '../../search/inquiry.js';
import type { Part } from '../../search/plan.js';
import { checkRequest, inquiryOf, noSuchIndex, OTHER_DATABASE } from '../../search/reads.js';
import { encodePlan } from '../../search/wire.js';
import { TAIL_SIZE } from './call-reply.js';
import type { Argument, Steps } from './contract.js';
import type { OpenCall } from './open-call.js';
import { dropsIndexes } from './unit-shards.js';
import { lengthOf } from './write-frame.js';

const SEARCH = commandById(commandId('_search')) as Command;
export const INDEX_SOURCE = commandById(commandId('_index-source')) as Command;
const OTHER_GROUPS = new Failure('ERR a transaction or script cannot search an index that has keys in other groups');

/** Runs a command on one shard in RESP2. */
function* ask(call: OpenCall, command: Command, shard: number, arg: ByteString, flags: number): Steps<ReplyReader> {
  const { unit, reply } = call;
  const { protocol } = unit;
  unit.protocol = PROTOCOL_RESP2;
  try {
    yield* call.run(command, [{ shard, args: [arg] }], flags);
  } finally {
    unit.protocol = protocol;
  }
  const { bytes, start, end } = yield* reply.join();
  // A short reply is in a buffer that the next one reuses.
  return new ReplyReader(end > TAIL_SIZE ? bytes : Buffer.from(bytes.subarray(start, end)));
}

/**
 * To the engine, FT.SEARCH and FT.INFO are `_index-source` by other names. With those, it counts the client's command.
 */
export function* findIndex(call: OpenCall, command: Command, name: ByteString): Steps<Index | undefined> {
  const reader = yield* ask(call, command, 0, name, command === INDEX_SOURCE ? CONTEXT_UNCOUNTED : 0);
  const [id, ...source] = ((yield* reader.next()) ?? []) as [number?, ...Buffer[]];
  if (id === undefined) return undefined;
  return { id, definition: parseDefinition(source.map((word) => word.toString('latin1'))) };
}

function* answer(call: OpenCall, command: Command, args: readonly Argument[], writer: RespWriter): Steps {
  const { unit } = call;
  checkRequest(args, lengthOf);
  const words = args.map((arg) => (typeof arg === 'object' ? Buffer.concat(arg).toString('latin1') : String(arg)));
  const index = yield* findIndex(call, command, words[0] as ByteString);
  if (unit.database !== 0) throw OTHER_DATABASE;
  const { exports } = unit.use(0);
  if (exports.isPartitioned() !== 0 && binsOfDatabase(0).some((bin) => exports.ownsBin(bin) === 0)) throw OTHER_GROUPS;
  // A flush drops the indexes only when its unit ends, because it may be rolled back.
  if (index === undefined || dropsIndexes(unit.flushed)) throw noSuchIndex(command, words[0] as ByteString);
  const inquiry = inquiryOf(command, index.definition, words);
  for (let round: Round | undefined = inquiry.firstRound; round !== undefined;) {
    const plan = encodePlan(index.id, inquiry.plan(round, 1 / unit.engines.length)).toString('latin1');
    const parts: Part[] = [];
    for (const shard of unit.engines.keys())
      parts.push(yield* (yield* ask(call, SEARCH, shard, plan, CONTEXT_UNCOUNTED)).part());
    round = yield* inquiry.reply(round, parts, writer);
  }
}

export function* readIndex(call: OpenCall, command: Command, args: readonly Argument[]): Steps {
  const writer = new RespWriter(call.unit.protocol);
  try {
    yield* answer(call, command, args, writer);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    writer.write(error);
    call.reply.hasFailed = true;
  }
  call.reply.append(writer.take());
}
