/**
 * CACHE.INVALIDATE and CACHE.STALE in a partitioned cluster. Each group gets its bins like a forwarded write, on the
 * relay that has the client's other requests. So an invalidation keeps its place among them without waiting for a reply.
 * While bins change hands, it waits for the earlier requests and follows the bins (`cover`).
 */
import type { Answer, CommandContext, Handlers } from '../../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../../acceptor/clients/parts.js';
import type { Environment } from '../../../../acceptor/environment.js';
import type { RequestParts } from '../../../../acceptor/internal/parts.js';
import type { Replication } from '../../../../acceptor/replication/replication.js';
import type { SchedulingParts } from '../../../../acceptor/scheduling/parts.js';
import type { StatsParts } from '../../../../acceptor/stats/parts.js';
import { commandByName } from '../../../../config/commands/table.js';
import { BINS, ROUTE_HERE, ROUTE_WAIT } from '../../../../engine/layout/bins.js';
import { INVALIDATED_MAX } from '../../../../engine/layout/tags.js';
import { Failure, OK } from '../../../../rings/messages/value.js';
import { cover, type Scope } from '../../../partition/everywhere/keyspace.js';
import { coverageOf } from '../../../partition/everywhere/part.js';
import type { GroupState } from '../../../partition/protocol/state.js';
import type { Received } from '../../../partition/routing/call.js';
import { errorOf, isLone, isShort, parcelOf, runShare } from '../../../partition/routing/single-forwarder.js';
import { measure } from '../../../request/measure.js';
import { RequestContext } from '../../../request/request-context.js';
import type { ClusterParts } from '../../../topology/parts.js';
import { isInvalidation } from '../../pipelined.js';
import { waiting } from './helpers.js';

type Parts = Environment & ClusterParts & RequestParts & SchedulingParts & ClientParts & StatsParts;
type Context = CommandContext<Parts>;

const HAS_MOVED = new Failure('TRYAGAIN slots are changing hands');

export function invalidate(context: Context, scope: Scope): Promise<Answer> {
  const byRoute = new Map<number, number[]>();
  for (const bin of scope.bins) {
    const route = context.server.routing.table.routeOfBin(bin);
    if (byRoute.get(route)?.push(bin) === undefined) byRoute.set(route, [bin]);
  }
  return waiting(context, mayOverlap(context, byRoute) ? overlap(context, scope, byRoute) : follow(context, scope));
}

function mayOverlap({ server, connection, args }: Context, byRoute: ReadonlyMap<number, unknown>): boolean {
  const { groups, routing, pause } = server;
  if (byRoute.has(ROUTE_WAIT) || connection.awaitsForwarded || pause.mode !== undefined || !isShort(args)) return false;
  if (byRoute.size === 1 && byRoute.has(ROUTE_HERE)) return true;
  return connection.hops === 0 && !groups.links.hasEarlierRelease && !routing.singles.relays.isRestricted(connection);
}

async function follow(context: Context, scope: Scope): Promise<Answer> {
  // The invalidation follows any move by itself, so none needs to wait for it.
  context.connection.isDiverted = true;
  await context.server.routing.singles.afterEarlier(context.connection);
  return coverBins(context, scope);
}

async function coverBins({ server, command, args }: Context, scope: Scope): Promise<Answer> {
  await cover(server.everywhere, scope, [command.name, ...args.slice(0, INVALIDATED_MAX + 1)]);
  return OK;
}

async function overlap(context: Context, scope: Scope, byRoute: ReadonlyMap<number, number[]>): Promise<Answer> {
  const { server, connection, command, args } = context;
  const { table, singles } = server.routing;
  const { commands } = connection;
  const parcels = [...byRoute]
    .filter(([route]) => route !== ROUTE_HERE)
    .map(([route, bins]) =>
      parcelOf(table.ownerOf(route), [['group|invalidate', [Buffer.from(bins), command.name, ...args]]], true),
    );
  const own = byRoute.get(ROUTE_HERE);
  const [replies, reply = []] = await singles.scatter(connection, parcels, own && (() => runHere(context, own)));
  const error = [reply, ...replies].map(errorOf).find((text) => text !== undefined);
  if (error === undefined) return OK;
  // An invalidation may be repeated, but not behind a later request. A node of an earlier release leaves no choice.
  if (connection.commands !== commands && !isLone(connection) && !error.startsWith('ERR unknown subcommand'))
    return new Failure(error);
  connection.hold();
  return coverBins(context, scope).finally(() => connection.release());
}

/** A move waits for this, but not for ever. So it checks afterwards that the group still has the bins. */
async function runHere(context: Context, bins: readonly number[]): Promise<Received> {
  const { server, connection } = context;
  const log = server.replication() as Replication;
  const before = server.groups.state as GroupState;
  const goOn = (): void => {
    if (log.lane.mayGoOn(connection, true)) connection.onProposed?.();
  };
  const reply = await runShare(connection, () => log.change(context, goOn));
  const coverage = coverageOf(before, server.groups.state ?? before);
  return bins.every((bin) => (coverage[bin] as number) > 0) ? reply : HAS_MOVED;
}

/** GROUP INVALIDATE bins command tag... Each byte of `bins` is a bin of the connection's database. */
function invalidateBins({ server, client, connection, args, words, isQueued }: Context): Answer | Promise<Answer> {
  const command = commandByName(words[1] as string);
  const bins = [...(args[0] as Uint8Array).subarray(0, BINS)];
  if (command === undefined || !isInvalidation(command) || isQueued || bins.some((bin) => bin >= BINS))
    throw new Error('syntax error');
  if (!server.groups.isPartitioned) throw new Error('this cluster is not partitioned');
  const database = server.acceptor.records.database(connection);
  const context = new RequestContext(server, client, command, { args: args.slice(2) });
  const refusal = server.gate.refusal(command);
  return refusal === undefined ? measure(() => invalidate(context, { database, bins }), context) : new Failure(refusal);
}

export const INVALIDATE_HANDLERS: Handlers<Parts> = { 'group|invalidate': invalidateBins };
