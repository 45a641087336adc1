/**
 * WATCH in a cluster of several groups. Each group keeps the watches of its own keys. For another group, they belong to a
 * relay that the client has to itself until its EXEC.
 */
import type { Client } from '../../../acceptor/clients/client.js';
import type { Answer } from '../../../acceptor/clients/handler.js';
import { Watcher } from '../../../acceptor/clients/watcher.js';
import { atOnce } from '../../../acceptor/scheduling/slices.js';
import type { Command } from '../../../config/commands/table.js';
import { ROUTE_HERE, ROUTE_WAIT } from '../../../engine/layout/bins.js';
import { PLACE_SCATTERED } from '../../../engine/layout/routes.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import { type LockId, locksOfRequest } from '../../partition/locks/lock-id.js';
import type { GroupId } from '../../partition/protocol/map.js';
import { answerOf, begins, errorOf, type Received, transaction } from '../../partition/routing/call.js';
import type { ExclusiveRelay } from '../../partition/routing/relays.js';
import type { Request } from '../../partition/routing/route-table.js';
import { type Diversion, type Plan, WAIT } from '../../partition/routing/routing.js';
import { type Here, runShare } from '../../partition/routing/single-forwarder.js';
import { divide } from '../../partition/routing/split.js';
import type { TransactionParts } from './parts.js';
import { areUnchangedHere } from './watch.js';

export type RemoteWatches = ExclusiveRelay & { readonly group: GroupId };

/** What a plain client watches. */
interface Watched {
  /** The slots of all its keys. */
  readonly locks: Set<LockId>;
  /** By group and database. */
  readonly remotes: Map<string, RemoteWatches>;
}

const WATCHED = new WeakMap<Watcher, Watched>();
const EMPTY_TRANSACTION = transaction([]);

function watchedBy(client: Client): Watched {
  client.watcher ??= new Watcher();
  return WATCHED.getOrInsertComputed(client.watcher, () => ({ locks: new Set(), remotes: new Map() }));
}

export const watchedLocks = (watcher: Watcher | undefined): ReadonlySet<LockId> =>
  (watcher && WATCHED.get(watcher)?.locks) ?? new Set();

export const remoteWatches = (watcher: Watcher | undefined): RemoteWatches[] => [
  ...((watcher && WATCHED.get(watcher)?.remotes.values()) ?? []),
];

export function divertWatch(
  server: TransactionParts,
  client: Client,
  command: Command,
  request: Request,
  runHere: Here['run'],
): Diversion {
  const { connection } = client;
  if (connection.queue !== undefined) return undefined;
  const diverted = server.routing.carryOut(connection, () => planWatch(server, client, command, request, runHere));
  // A pipelined EXEC must not run unguarded. A client that gets MOVED starts over at the other node.
  const guard = <T>(answer: T): T => {
    if (!(answer instanceof Failure) || answer.text.startsWith('MOVED')) return answer;
    client.watcher ??= new Watcher();
    client.watcher.isWritten = true;
    return answer;
  };
  return diverted instanceof Promise ? diverted.then(guard) : guard(diverted);
}

function planWatch(
  server: TransactionParts,
  client: Client,
  command: Command,
  request: Request,
  runHere: Here['run'],
): Plan {
  const { routing, acceptor } = server;
  const { table, crossSlot } = routing;
  const { connection } = client;
  const database = acceptor.records.database(connection);
  const place = table.locate(command, request, database);
  const takesAny = crossSlot.modeOf(client) === 'split';
  if (table.isCross(place) && !takesAny) return crossSlot.refuse(client);
  if (routing.isDivided && !routing.isRedirected(connection)) {
    const { locks } = watchedBy(client);
    const added = atOnce(locksOfRequest(database, command, request.args));
    if (table.hasSlotRules && !takesAny && added.union(locks).size > 1) return crossSlot.refuse(client);
    for (const lock of added) locks.add(lock);
  }
  if ((place & PLACE_SCATTERED) === 0)
    return routing.planFor(connection, place, async (group) =>
      answerOf(await watchElsewhere(server, client, group, request.args)),
    );
  const shares = atOnce(divide(command, request.args, (key) => table.routeOfKey(database, key)));
  if (shares.some(({ group: route }) => route === ROUTE_WAIT)) return WAIT;
  const watches = shares.map(({ group: route, args }): (() => Promise<Received>) => {
    const group = table.ownerOf(route);
    if (route === ROUTE_HERE) return () => runShare(connection, () => runHere(args));
    return () => watchElsewhere(server, client, group, args);
  });
  return async (): Promise<Answer> => {
    const errors = (await Promise.all(watches.map((watch) => watch()))).flatMap((reply) => errorOf(reply) ?? []);
    return errors[0] === undefined ? OK : new Failure(errors[0]);
  };
}

async function watchElsewhere(
  { routing: { singles }, acceptor }: TransactionParts,
  client: Client,
  group: GroupId,
  keys: readonly Uint8Array[],
): Promise<Received> {
  const { connection } = client;
  const { remotes } = watchedBy(client);
  const watcher = client.watcher as Watcher;
  const remote = remotes.getOrInsertComputed(`${group} ${acceptor.records.database(connection)}`, () => ({
    ...singles.relays.exclusive(group, connection, connection.user),
    group,
  }));
  remote.relay.isPinned = true;
  watcher.onClear = () => {
    for (const { end } of remotes.values()) end();
    remotes.clear();
  };
  const reply = await singles.ask(remote.relay, connection, [['watch', keys]], { writes: false });
  if (!begins(reply, '+')) watcher.isWritten = true;
  if (client.isGone) watcher.onClear();
  return reply;
}

/** Call when each relay has carried an EXEC, which has ended the watches there. It can then serve others. */
export function endRemoteWatches(watcher: Watcher): void {
  for (const { relay } of remoteWatches(watcher)) relay.isPinned = false;
  watcher.onClear?.();
  watcher.isWritten = true;
}

/** Whether no watched key has changed. The caller has locked them all, and can ask only once. */
export async function areUnchanged(server: TransactionParts, client: Client, watcher: Watcher): Promise<boolean> {
  const { singles } = server.routing;
  const how = { writes: false, count: EMPTY_TRANSACTION.length };
  const isIntact = async ({ relay }: RemoteWatches): Promise<boolean> =>
    !relay.isClosed && begins(await singles.ask(relay, client.connection, EMPTY_TRANSACTION, how), '*0');
  const all = await Promise.all([areUnchangedHere(server, client, watcher), ...remoteWatches(watcher).map(isIntact)]);
  endRemoteWatches(watcher);
  return all.every(Boolean);
}

/** GROUP AWAIT: resolves when the client's watched key has been written, or after `ms`. */
export async function awaitChange({ routing }: TransactionParts, client: Client, ms: number): Promise<Answer> {
  const { watcher, connection } = client;
  if (watcher === undefined || watcher.isWritten) return OK;
  const [remote] = remoteWatches(watcher);
  if (remote !== undefined)
    return answerOf(
      await routing.singles.ask(remote.relay, connection, [['group|await', [ms]]], { writes: false, isPatient: true }),
    );
  const { promise, resolve } = Promise.withResolvers<void>();
  const timer = setTimeout(resolve, ms).unref();
  watcher.onWritten = resolve;
  await promise;
  clearTimeout(timer);
  return OK;
}
