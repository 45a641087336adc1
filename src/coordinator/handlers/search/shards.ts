/** Runs a search's plan on this node's shards. */

import type { CommandContext } from '../../../acceptor/clients/handler.js';
import type { InternalResult } from '../../../acceptor/internal/internal-result.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import type { Reference } from '../../../acceptor/shards/reference.js';
import { type Command, commandId } from '../../../config/commands/table.js';
import { SEARCH_TEXTS } from '../../../config/commands/texts/search.js';
import { Failure } from '../../../rings/messages/value.js';
import type { ByteString, Index } from '../../search/definition.js';
import type { SearchParts } from '../../search/indexes.js';
import type { Plan } from '../../search/plan.js';
import { noSuchIndex } from '../../search/reads.js';
import { encodePlan } from '../../search/wire.js';
import type { ClusterParts } from '../../topology/parts.js';
import { waiting } from '../partition/everywhere/helpers.js';

export type ShardParts = RequestParts & SchedulingParts & ClusterParts & SearchParts;
type Context = CommandContext<ShardParts>;

const SEARCH = commandId('_search');
const NOT_HERE = SEARCH_TEXTS.INDEX_NOT_HERE.slice(1, -2);
const REPLY_BYTES_MAX = 2 ** 30;
const COPY_STEP = 128 * 1024;

/** With a log, waits until this node has all acknowledged changes. */
export async function catchUp(context: CommandContext<ClusterParts>, readsKeys = true): Promise<void> {
  const log = context.server.replication();
  if (log === undefined) return;
  const readable = (): Promise<void> => (readsKeys ? log.readable() : log.definitionsReadable());
  const isCurrent = context.command.flags.has('write') ? log.confirmed() : readable();
  await waiting(context, isCurrent).catch((error: Error) => Promise.reject(new Failure(error.message)));
}

export function indexNamed({ server }: Context, command: Command, name: ByteString): Index {
  const index = server.indexes.find(name);
  if (index === undefined) throw noSuchIndex(command, name);
  return index;
}

export async function currentIndex(context: Context, name: ByteString): Promise<Index> {
  await catchUp(context);
  return indexNamed(context, context.command, name);
}

function bytesIn(piece: Buffer | Reference): Uint8Array {
  if (Buffer.isBuffer(piece)) return piece;
  if (piece.epoch !== piece.keeper.epoch) throw new Failure('TRYAGAIN a shard was reset during the search');
  return piece.keeper.engine.bytes.subarray(piece.address, piece.address + piece.length);
}

/** Copies a reply, with its long values in their places. */
function* flatten({ chunks, references }: InternalResult, size: number): Steps<Buffer> {
  const [first] = chunks;
  if (Buffer.isBuffer(first) && first.length === size) return first;
  const bytes = Buffer.allocUnsafe(size);
  let written = 0;
  function* copy(piece: Buffer | Reference, start: number, end: number): Steps<void> {
    for (let at = start; at < end; at += COPY_STEP) {
      const part = bytesIn(piece).subarray(at, Math.min(at + COPY_STEP, end));
      bytes.set(part, written);
      written += part.length;
      yield;
    }
  }
  let [passed, next] = [0, 0];
  for (const chunk of chunks) {
    let start = 0;
    for (let value = references[next]; value && value.at <= passed + chunk.length; value = references[++next]) {
      yield* copy(chunk, start, value.at - passed);
      yield* copy(value, 0, value.length);
      start = value.at - passed;
    }
    yield* copy(chunk, start, chunk.length);
    passed += chunk.length;
  }
  return bytes;
}

function* takeReplies(results: readonly InternalResult[]): Steps<Buffer[]> {
  try {
    const sizes = results.map(({ chunks, references }) =>
      [...chunks, ...references].reduce((sum, { length }) => sum + length, 0),
    );
    if (sizes.reduce((sum, size) => sum + size) > REPLY_BYTES_MAX)
      throw new Failure('ERR the documents of a search may have at most 1 GiB');
    const replies: Buffer[] = [];
    for (const [i, result] of results.entries()) replies.push(yield* flatten(result, sizes[i] as number));
    return replies;
  } finally {
    for (const result of results) result.drop();
  }
}

async function send(context: Context, plan: Buffer, signal: AbortSignal): Promise<InternalResult[]> {
  const { ports, internal, dispatcher } = context.server;
  const { longLocks, log } = dispatcher;
  for (const { shard } of ports) {
    const error = longLocks.shards.has(shard) ? await waiting(context, longLocks.admit(shard)) : undefined;
    if (error !== undefined) throw new Failure(error);
  }
  const call = () => Promise.all(ports.map(({ shard }) => internal.call(shard, SEARCH, [plan], { signal })));
  signal.throwIfAborted();
  const results = await (log === undefined || ports.length === 1 ? call() : log.pause.during(call));
  if (signal.aborted) for (const result of results) result.drop();
  signal.throwIfAborted();
  return results;
}

/** Resolves to each shard's reply. */
export async function askShards(
  context: Context,
  command: Command,
  index: Index,
  plan: Plan,
  signal: AbortSignal,
): Promise<Buffer[]> {
  const { indexes, slices } = context.server;
  const { name } = index.definition;
  const encoded = encodePlan(index.id, plan);
  let results = await send(context, encoded, signal);
  if (results.some(({ error }) => error === NOT_HERE)) {
    for (const result of results) result.drop();
    // An index that has been created again was missing in between.
    if (indexes.find(name)?.id === index.id) await indexes.resend();
    if (indexes.find(name)?.id !== index.id) throw noSuchIndex(command, name);
    results = await send(context, encoded, signal);
  }
  return slices.run(takeReplies(results), context);
}
