/**
 * CACHE.INVALIDATE and CACHE.STALE in a partitioned cluster. Each group gets its bins like a forwarded write, on the
 * relay that has the client's other requests. So an invalidation keeps its place among them without waiting for a reply.
 * While bins change hands, it waits for the earlier requests and follows the bins (`cover`).
 *
 * An invalidation covers all keys of a group, also those that are just arriving from another. The client's earlier requests
 * for those may still be on a detour. So a group with other bins than its sender thinks first asks whether they are answered.
 *
 * Each group spends a log entry on it, so consecutive ones in a pipeline are merged into the first.
 */

import type { Answer, CommandContext, Handlers } from '../../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../../acceptor/clients/parts.js';
import { nameOf } from '../../../../acceptor/clients/tracking/tracking.js';
import type { Connection } from '../../../../acceptor/connection/connection.js';
import type { Environment } from '../../../../acceptor/environment.js';
import type { RequestParts } from '../../../../acceptor/internal/parts.js';
import type { Replication } from '../../../../acceptor/replication/replication.js';
import type { SchedulingParts } from '../../../../acceptor/scheduling/parts.js';
import type { StatsParts } from '../../../../acceptor/stats/parts.js';
import { commandByName } from '../../../../config/commands/table.js';
import { BINS, ROUTE_ELSEWHERE, ROUTE_HERE, ROUTE_WAIT } from '../../../../engine/layout/bins.js';
import { INVALIDATED_MAX, TAG_BYTES_MAX } from '../../../../engine/layout/tags.js';
import { Failure, OK } from '../../../../rings/messages/value.js';
import { failureOfGroup, HAS_MOVED } from '../../../partition/everywhere/everywhere.js';
import { cover, type Scope } from '../../../partition/everywhere/keyspace.js';
import { coverageOf } from '../../../partition/everywhere/part.js';
import { binsOfDatabase } from '../../../partition/protocol/map.js';
import { parseCount, parseGroupId } from '../../../partition/protocol/parse.js';
import type { GroupState } from '../../../partition/protocol/state.js';
import { errorOf, groupRequest, type Received } from '../../../partition/routing/call.js';
import { isInvalidation } from '../../../partition/routing/route-table.js';
import { awaitsForwarded } from '../../../partition/routing/send-window.js';
import { isLone, isShort, runShare } from '../../../partition/routing/single-forwarder.js';
import { measure } from '../../../request/measure.js';
import { RequestContext } from '../../../request/request-context.js';
import type { ClusterParts } from '../../../topology/parts.js';
import { waiting } from './helpers.js';
import { nextInvalidations } from './next-invalidations.js';

type Parts = Environment & ClusterParts & RequestParts & SchedulingParts & ClientParts & StatsParts;
type Context = CommandContext<Parts>;

/** By connection: the answer to its commands up to this value of `CommandState.ended`. */
const MERGED = new WeakMap<Connection, { readonly last: number; readonly answer: Promise<Answer> }>();

export async function invalidate(context: Context, scope: Scope): Promise<Answer> {
  const { server, client, connection, command, args } = context;
  const commands = connection.command.ended;
  const merged = MERGED.get(connection);
  if (merged !== undefined && commands <= merged.last) {
    connection.onProposed?.(true);
    return waiting(context, merged.answer);
  }
  // The rest of the read has then been saved.
  await Promise.resolve();
  const isValid = isShort(args) && args.every(({ length }) => length <= TAG_BYTES_MAX);
  const next = isValid ? nextInvalidations(connection.unframed.head, command.name) : [];
  if (next.length === 0) return waiting(context, send(context, scope, 1));
  const all = new RequestContext(server, client, command, { args: [...args, ...next.flat()] });
  const answer = send(all, scope, 1 + next.length);
  MERGED.set(connection, { last: commands + next.length, answer });
  return waiting(context, answer);
}

/** `count` is the number of requests that the context stands for. */
function send(context: Context, scope: Scope, count: number): Promise<Answer> {
  const byRoute = new Map<number, number[]>();
  for (const bin of scope.bins) {
    const route = context.server.routing.table.routeOfBin(bin);
    if (byRoute.get(route)?.push(bin) === undefined) byRoute.set(route, [bin]);
  }
  return mayOverlap(context, byRoute) ? overlap(context, scope, byRoute, count) : follow(context, scope);
}

const isMoving = (state: GroupState | undefined): boolean => (state?.incoming ?? state?.outgoing) !== undefined;

function mayOverlap({ server, connection, args }: Context, byRoute: ReadonlyMap<number, unknown>): boolean {
  const { groups, pause } = server;
  // The engine refuses an invalidation while any bin of the database is sealed.
  const isHandingOver = byRoute.has(ROUTE_WAIT) || (groups.state?.outgoing?.phase ?? 'copying') !== 'copying';
  if (isHandingOver || awaitsForwarded(connection) || pause.mode !== undefined || !isShort(args)) return false;
  if (connection.forwarded.count !== 0 && connection.hops === 0 && (isMoving(groups.state) || !byRoute.has(ROUTE_HERE)))
    return false;
  if (byRoute.size === 1 && byRoute.has(ROUTE_HERE)) return true;
  return connection.hops === 0;
}

async function follow(context: Context, scope: Scope): Promise<Answer> {
  // The invalidation follows any move by itself, so none needs to wait for it.
  context.connection.command.setDiverted(true);
  await context.server.routing.singles.afterEarlier(context.connection);
  return coverBins(context, scope);
}

async function coverBins({ server, command, args }: Context, scope: Scope): Promise<Answer> {
  await cover(server.everywhere, scope, [command.name, ...args.slice(0, INVALIDATED_MAX + 1)]);
  return OK;
}

async function overlap(
  context: Context,
  scope: Scope,
  byRoute: ReadonlyMap<number, number[]>,
  count: number,
): Promise<Answer> {
  const { server, connection, command, args } = context;
  const { table, singles } = server.routing;
  const commands = connection.command.ended;
  const last = connection.forwarded.count === 0 ? undefined : connection.exchanges.at(-1);
  const earlier = last && [server.groups.state?.id, server.config.current.nodeId, connection.id, last.id].join(' ');
  const outgoing = [...byRoute]
    .filter(([route]) => route !== ROUTE_HERE)
    .map(([route, bins]) =>
      groupRequest(
        table.ownerOf(route),
        [['group|invalidate', [Buffer.from(bins), earlier ?? '', command.name, ...args]]],
        true,
      ),
    );
  const own = byRoute.get(ROUTE_HERE);
  const tags = outgoing.length === 0 ? [] : args.map(nameOf);
  connection.forwarded.countTags(tags, 1);
  connection.command.setDiverted(true);
  const [replies, reply = []] = await singles
    .scatter(connection, outgoing, own && (() => runHere(context, own)))
    .finally(() => connection.forwarded.countTags(tags, -1));
  const error = [reply, ...replies].map(errorOf).find((text) => text !== undefined);
  if (error === undefined) return OK;
  // A retry must not follow a later request of the client.
  if (connection.command.ended !== commands && !isLone(connection, count)) return new Failure(error);
  const repeated = coverBins(context, scope);
  connection.waitUntil('other-groups', Promise.allSettled([repeated]));
  return repeated;
}

/** A move waits for this, but not for ever. So it checks afterwards that the group still has the bins. */
async function runHere(context: Context, bins: readonly number[]): Promise<Received> {
  const { server, connection } = context;
  const log = server.replication() as Replication;
  const before = server.groups.state as GroupState;
  const goOn = (): void => {
    if (log.lane.mayGoOn(connection, true)) connection.onProposed?.();
  };
  const reply = await runShare(connection, () =>
    server.routing.afterLocks(connection, () => log.change(context, goOn)),
  );
  const coverage = coverageOf(before, server.groups.state ?? before);
  return bins.every((bin) => (coverage[bin] as number) > 0) ? reply : HAS_MOVED;
}

/** Whether this group has just these bins of the database, and is getting or losing none. */
function hasJust({ groups, routing }: Parts, { database, bins }: Scope): boolean {
  const own = binsOfDatabase(database).filter((bin) => routing.table.routeOfBin(bin) < ROUTE_ELSEWHERE);
  return !isMoving(groups.state) && own.length === bins.length && own.every((bin, i) => bin === bins[i]);
}

/** `earlier` has the sender's group, node, connection and last exchange. Throws a Failure if that node does not answer. */
async function awaitEarlier({ groups: { links }, everywhere }: Parts, earlier: string): Promise<void> {
  const [group = '', name, ...exchange] = earlier.split(' ');
  const node = links.nodesOf(parseGroupId(group)).find((one) => one.name === name);
  if (node === undefined) return;
  await everywhere
    .persist(
      async () =>
        (await links.callNode(node, ['GROUP', 'ANSWERED', ...exchange], { purpose: 'answered' })) || undefined,
    )
    .catch((error: unknown) => Promise.reject(failureOfGroup(group, error, false)));
}

/** GROUP INVALIDATE bins earlier command tag... Each byte of `bins` is a bin of the connection's database. */
async function invalidateBins({ server, client, connection, args, words, isQueued }: Context): Promise<Answer> {
  const [, earlier = '', name = ''] = words;
  const command = commandByName(name);
  const bins = [...(args[0] as Uint8Array).subarray(0, BINS)];
  if (command === undefined || !isInvalidation(command) || isQueued || bins.some((bin) => bin >= BINS))
    throw new Error('syntax error');
  if (!server.groups.isPartitioned) throw new Error('this cluster is not partitioned');
  const scope = { database: server.acceptor.records.database(connection), bins };
  if (earlier !== '' && !hasJust(server, scope)) await awaitEarlier(server, earlier);
  const context = new RequestContext(server, client, command, { args: args.slice(3) });
  // From here on, a move waits for it (routing/settle.ts).
  client.lastLocal = command;
  const refusal = server.gate.refusal(command);
  return refusal === undefined
    ? measure(() => waiting(context, send(context, scope, 1)), context)
    : new Failure(refusal);
}

export const INVALIDATE_HANDLERS: Handlers<Parts> = {
  'group|answered': ({ server, words }) => {
    const [connection = 0, exchange = 0] = words.map(parseCount);
    return Number(server.acceptor.connections[connection]?.find(exchange) === undefined);
  },
  'group|invalidate': invalidateBins,
};
