/** WATCH. It locks the keys' shards like a transaction, and so has its place in the order of requests. */

import type { Client } from '../../../acceptor/clients/client.js';
import type { Answer, CommandContext } from '../../../acceptor/clients/handler.js';
import { Watcher } from '../../../acceptor/clients/watcher.js';
import { outcomeOf, runWork, settled, type Work } from '../../../acceptor/scheduling/work.js';
import { ShardSet } from '../../../base/shard-set.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import { readBarrier } from '../../request/up-to-date.js';
import type { Execution } from '../scheduler/execution.js';
import { AGAIN, DONE, type Progress } from '../scheduler/unit.js';
import { WATCHES_PER_STEP } from '../watches.js';
import type { TransactionParts } from './parts.js';

type Context = CommandContext<TransactionParts>;

/**
 * The most memory for one client's watches. They are objects on the JavaScript heap, which may be smaller than
 * `client-query-buffer-limit`.
 */
const BYTES_MAX = 128 * 1024 * 1024;

export function watch(context: Context): Answer | Promise<Answer> {
  if (context.connection.queue !== undefined) return new Failure('ERR WATCH inside MULTI is not allowed');
  context.client.watcher ??= new Watcher();
  return runWork(watchAll(context, context.client.watcher));
}

function* watchAll(context: Context, watcher: Watcher): Work<Answer> {
  const { server, connection, args } = context;
  // Loading may yet write any key, and changes the hashes by which watches know their keys.
  if (server.gate.isLoading) watcher.isWritten = true;
  let error = watcher.isWritten ? undefined : yield* settled(readBarrier(server, connection));
  for (let at = 0; at < args.length && error === undefined && !watcher.isWritten; at += WATCHES_PER_STEP) {
    if (at !== 0) yield;
    if (watcher.bytes > Math.min(server.config.current.clientQueryBufferLimit, BYTES_MAX)) {
      error = new Failure('ERR too many watched keys');
    } else {
      error = yield* settled(watchSome(context, watcher, [...args.slice(at, at + WATCHES_PER_STEP)]));
    }
  }
  // A pipelined EXEC must not run unguarded.
  if (error !== undefined) watcher.isWritten = true;
  return error ?? OK;
}

function watchSome(
  { server, client, connection }: Context,
  watcher: Watcher,
  keys: readonly Uint8Array[],
): Failure | undefined | Promise<Failure | undefined> {
  const { watches, internal, units, acceptor } = server;
  const database = acceptor.records.database(connection);
  const shards = new ShardSet();
  for (const key of keys) shards.add(internal.shardOf(key));
  const run = ({ session }: Execution): Progress =>
    client.isGone || keys.every((key) => watches.add(watcher, database, key, session.nowMs)) ? DONE : AGAIN;
  return outcomeOf((done) => {
    units.submit({ client, shards, run, end: (error) => done(error === undefined ? error : new Failure(error)) });
  });
}

/** Whether none of the watched keys of this node's group has changed, by all writes that have been answered anywhere. */
export async function areUnchangedHere(server: TransactionParts, client: Client, watcher: Watcher): Promise<boolean> {
  const { watches, units, replication } = server;
  if (watcher.keys.length === 0) return !watcher.isWritten;
  const [confirmed] = await Promise.allSettled([replication()?.confirmed()]);
  if (confirmed.status === 'rejected') return false;
  let isUnchanged = false;
  const run = ({ session }: Execution): Progress => {
    if (watcher.keys.some((one) => watches.isUnsettled(one))) return AGAIN;
    isUnchanged = !watcher.keys.some((one) => watches.hasChanged(one, session.nowMs));
    return DONE;
  };
  return new Promise((resolve) => {
    units.submit({ client, shards: watcher.shards, run, end: (error) => resolve(error === undefined && isUnchanged) });
  });
}
