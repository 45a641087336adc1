/**
 * Runs engine commands that involve several shards and that the framer did not split. Requests that a handler sends
 * without awaiting in between are adjacent in every shard's queue, which makes the command atomic for other clients.
 */

import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  type Answer,
  type CommandContext,
  type Handler,
  type Handlers,
  Pieces,
} from '../../../acceptor/clients/handler.js';
import type { TrackingParts } from '../../../acceptor/clients/tracking/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import { NO_MEMORY } from '../../../acceptor/internal/internal-requests.js';
import type { InternalResult } from '../../../acceptor/internal/internal-result.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { PersistenceParts } from '../../../acceptor/persistence.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { andThen, runWork, settled, type Work } from '../../../acceptor/scheduling/work.js';
import { takeBytes } from '../../../acceptor/shards/reference.js';
import { firstKey } from '../../../config/commands/find-keys.js';
import { shardOfCursor } from '../../../rings/messages/scan-cursor.js';
import { Failure } from '../../../rings/messages/value.js';
import { errorAmong, optionsOf, piecesOf } from '../../request/replies.js';
import { isWholeScan, JoinedPages } from '../../request/whole-scan.js';
import type { SearchParts } from '../../search/indexes.js';
import type { ClusterParts } from '../../topology/parts.js';
import { runCrossShard } from './cross-shard.js';
import { Division } from './division.js';
import { mergeArrays } from './merge-arrays.js';

type Parts = Environment &
  RequestParts &
  SchedulingParts &
  TrackingParts &
  ClusterParts &
  PersistenceParts &
  SearchParts;

const SHORT_READ_KEYS = 64;

/** Sends a read to every shard. */
function readAll(context: CommandContext<Parts>): InternalResult[] | Promise<InternalResult[]> {
  const { server, command, args } = context;
  const options = optionsOf(context);
  const send = () => server.ports.map(({ shard }) => server.internal.callAtOnce(shard, command.id, args, options));
  const pause = server.ports.length === 1 ? undefined : server.dispatcher.log?.pause;
  if (pause !== undefined) return pause.during(() => Promise.all(send()));
  const results = send();
  return results.some((result) => result instanceof Promise) ? Promise.all(results) : (results as InternalResult[]);
}

/** Sends a write to every shard. `onWritten` is part of one that has succeeded, so no snapshot comes between. */
function writeAll(context: CommandContext<Parts>, onWritten?: () => Promise<void>): Promise<InternalResult[]> {
  const { server, command, args } = context;
  const options = optionsOf(context);
  const send = () =>
    Promise.all(server.ports.map((port) => server.internal.call(port.shard, command.id, args, options)));
  const write = async (): Promise<InternalResult[]> => {
    const results = await server.locks.betweenWrites(send);
    if (results.every(({ error }) => error === undefined)) await onWritten?.();
    return results;
  };
  // The write may wait on some shards after others have applied it, and a snapshot must not start in between.
  return context.isLogged === true ? write() : server.longChanges.make(write);
}

/** Returns the reply common to all shards, or the first error. */
async function allOk(context: CommandContext<Parts>): Promise<Answer> {
  return okOf(await writeAll(context));
}

/** FLUSHALL and FLUSHDB. As in Redis, tracking clients must drop their cached keys of all databases. */
async function flush(context: CommandContext<Parts>): Promise<Answer> {
  const { server, command } = context;
  const dropsIndexes = command.name === 'flushall' || optionsOf(context).database === 0;
  const results = await writeAll(context, async () => {
    server.tracking.invalidateAll();
    if (dropsIndexes) await server.indexes.flush();
  });
  if (command.name === 'flushall') await server.saves.afterFlush();
  return okOf(results);
}

function okOf(results: readonly InternalResult[]): Answer {
  return errorAmong(results) ?? piecesOf(results[0] as InternalResult);
}

function sumOf(results: readonly InternalResult[]): Answer {
  const integerOf = ({ payload }: InternalResult) => Number(payload.toString('latin1', 1, payload.length - 2));
  return errorAmong(results) ?? results.reduce((total, result) => total + integerOf(result), 0);
}

/** Each shard returns its keys without an array header. */
function joinKeys(results: readonly InternalResult[]): Answer {
  const error = errorAmong(results);
  if (error !== undefined) return error;
  const count = results.reduce((total, result) => total + result.count, 0);
  let pieces: Pieces['pieces'] = [Buffer.from(`*${count}\r\n`, 'latin1')];
  for (const result of results) pieces = pieces.concat(result.pieces);
  return new Pieces(pieces);
}

function keysByShard(context: CommandContext<Parts>): number[] {
  const { database } = optionsOf(context);
  return context.server.ports.map((port) => port.engine.exports.keysIn(database) >>> 0);
}

/** Picks a shard at random, weighted by key count, and asks it for a random key. */
function* randomkey(context: CommandContext<Parts>): Work<Answer> {
  const { server } = context;
  const counts = keysByShard(context);
  let at = Math.random() * counts.reduce((total, count) => total + count, 0);
  const drawn = counts.findIndex((count) => {
    at -= count;
    return at < 0;
  });
  // All keys of that shard may have expired, so fall back to the others.
  const order = server.ports.map((_, i) => (Math.max(drawn, 0) + i) % server.ports.length);
  let result: InternalResult | undefined;
  for (const shard of order) {
    result = yield* settled(server.internal.callAtOnce(shard, context.command.id, [], optionsOf(context)));
    if (!isNull(result.payload)) break;
  }
  return piecesOf(result as InternalResult);
}

function isNull(payload: Buffer): boolean {
  return payload[0] === 0x5f || payload.toString('latin1', 0, 3) === '$-1';
}

/** DEL, UNLINK, EXISTS, TOUCH, MSET and MGET with too many keys for the framer to split. Divides them by shard. */
async function byShard(context: CommandContext<Parts>): Promise<Answer> {
  const { server, command } = context;
  const { engine } = server.acceptor;
  const shard = shardOfShortRead(context);
  if (shard !== undefined) {
    // The caller may be in a turn, where no shard may be run.
    await Promise.resolve();
    return piecesOf(
      await server.internal.call(shard, command.id, context.args, { ...optionsOf(context), direct: true }),
    );
  }
  const frame = context.frame ?? server.internal.writeFrame(command.id, context.args);
  if (frame === 0) return new Failure(NO_MEMORY);
  const division = await server.slices.run(Division.of(engine, frame, server.ports.length), context);
  try {
    return division === undefined ? new Failure(NO_MEMORY) : await runDivided(context, division);
  } finally {
    division?.end();
    if (context.frame === undefined) engine.exports.giveRoom(frame);
  }
}

/** The shard that has all keys of a short MGET, such as this node's share of one. That need not wake a thread. */
function shardOfShortRead(context: CommandContext<Parts>): number | undefined {
  const { server, command, frame, isLogged } = context;
  if (frame !== undefined || isLogged === true || command.spec.split !== 'array') return undefined;
  if (context.args.length > SHORT_READ_KEYS) return undefined;
  const [first, ...others] = context.args.map((key) => server.internal.shardOf(key));
  return others.every((shard) => shard === first) ? first : undefined;
}

async function runDivided(context: CommandContext<Parts>, { shares, keyShards }: Division): Promise<Answer> {
  const { server, command, isLogged } = context;
  const { split } = command.spec;
  const options = optionsOf(context);
  const run = () => server.internal.callTogether(shares, command.id, options);
  // The command takes effect at one instant, but the shards process its keys gradually.
  const results = await (split !== 'array' && isLogged !== true ? server.longChanges.make(run) : run());
  if (split === 'ok') return okOf(results);
  if (split === 'sum') return sumOf(results);
  const ofShards: InternalResult[] = [];
  for (const [i, { shard }] of shares.entries()) ofShards[shard] = results[i] as InternalResult;
  return (
    errorAmong(results) ?? server.slices.run(mergeArrays(ofShards, keyShards, server.internal.longText()), context)
  );
}

/** The framer leaves a first SCAN of several shards to the acceptor, and in a partitioned cluster every one. */
function scan(context: CommandContext<Parts>): Answer | Promise<Answer> {
  const { words } = context;
  const isWhole = isWholeScan(words, () => keysByShard(context));
  return isWhole ? scanWhole(context) : andThen(scanShard(context, words[0] as string), piecesOf);
}

async function scanWhole(context: CommandContext<Parts>): Promise<Answer> {
  const { words } = context;
  const pages = new JoinedPages();
  for (let cursor = words[0] as string; ; cursor = pages.cursor) {
    const page = await scanShard(context, cursor);
    if (page.error !== undefined) return piecesOf(page);
    if (!pages.add(Buffer.concat(page.pieces.map(takeBytes)))) return new Pieces(pages.reply);
    // An idle shard answers within the turn.
    await nextTurn();
  }
}

/** The shard refuses an invalid cursor. Throws a Failure if a script keeps it busy. */
function scanShard(context: CommandContext<Parts>, cursor: string): InternalResult | Promise<InternalResult> {
  const { server, command, args } = context;
  const { longLocks } = server.dispatcher;
  const named = /^\d{1,20}$/.test(cursor) ? shardOfCursor(BigInt(cursor)) : 0;
  const shard = named < server.ports.length ? named : 0;
  const send = () =>
    server.internal.callAtOnce(shard, command.id, [Buffer.from(cursor), ...args.slice(1)], optionsOf(context));
  if (context.isLogged === true || !longLocks.shards.has(shard)) return send();
  return longLocks.admit(shard).then((error) => (error === undefined ? send() : Promise.reject(new Failure(error))));
}

const SPREAD: Handlers<Parts> = {
  dbsize: (context) => andThen(readAll(context), sumOf),
  flushall: flush,
  flushdb: flush,
  swapdb: allOk,
  'cache.invalidate': allOk,
  'cache.stale': allOk,
  keys: (context) => andThen(readAll(context), joinKeys),
  randomkey: (context) => runWork(randomkey(context)),
  scan,
};

/** Runs any engine command on the shards that it involves. */
export const spread: Handler<Parts> = (context) => {
  const { server, command } = context;
  if (command.isCrossShard) return runCrossShard(context);
  if (command.spec.split !== undefined) return byShard(context);
  const handler = SPREAD[command.name];
  if (handler !== undefined) return handler(context);
  const { args } = context;
  const key = firstKey(command, args);
  if (key === undefined && command.place !== 'anywhere') {
    return new Failure(`ERR ${command.name} can't be run on several shards`);
  }
  const shard = key === undefined ? 0 : server.internal.shardOf(key);
  const send = () => andThen(server.internal.callAtOnce(shard, command.id, args, optionsOf(context)), piecesOf);
  const { longLocks } = server.dispatcher;
  if (context.isLogged === true || !longLocks.shards.has(shard)) return send();
  return longLocks.admit(shard).then<Answer>((error) => (error === undefined ? send() : new Failure(error)));
};
