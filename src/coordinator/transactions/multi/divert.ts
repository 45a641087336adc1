/**
 * EXEC in a cluster of several groups. A transaction is queued here and runs where its keys are, on the relay that has its
 * watches (watched.ts) if there is one.
 */

import type { Client } from '../../../acceptor/clients/client.js';
import type { Answer } from '../../../acceptor/clients/handler.js';
import type { Watcher } from '../../../acceptor/clients/watcher.js';
import type { CommandQueue } from '../../../acceptor/connection/command-queue.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import { wakes } from '../../../config/commands/blocking.js';
import { runsScript } from '../../../config/commands/queueing.js';
import { type Command, subcommandByName } from '../../../config/commands/table.js';
import { ROUTE_HERE, ROUTE_WAIT } from '../../../engine/layout/bins.js';
import { COMMAND_FEEDS, COMMAND_LOCAL, COMMAND_UNIT, COMMAND_WRITE } from '../../../engine/layout/command.js';
import {
  PLACE_AWAY,
  PLACE_CROSS,
  PLACE_REACHING,
  PLACE_SLOT,
  WRITING_ANYWHERE,
} from '../../../engine/layout/routes.js';
import { readFrame } from '../../../rings/messages/frames.js';
import { Failure, Raw } from '../../../rings/messages/value.js';
import { lockOfSlot } from '../../partition/locks/lock-id.js';
import type { GroupId } from '../../partition/protocol/map.js';
import { answerOf, groupRequest, type Words } from '../../partition/routing/call.js';
import { BEYOND_SLOT } from '../../partition/routing/refusals.js';
import type { ExclusiveRelay } from '../../partition/routing/relays.js';
import { hasKeys, joinPlaces, type Request, routeOf } from '../../partition/routing/route-table.js';
import type { Diversion, Plan } from '../../partition/routing/routing.js';
import { mayWrite } from '../../partition/routing/single-forwarder.js';
import { mayPush, mayReach } from '../eval/may-reach.js';
import { mayHaveLostRights } from './conditions.js';
import type { TransactionParts } from './parts.js';
import { detachQueue, execAbort, nullReply } from './state.js';
import { endRemoteWatches, remoteWatches, watchedLocks } from './watched.js';

type Parts = TransactionParts;

/** A queue up to this size is encoded in one step. */
const SHORT_BYTES = 64 * 1024;
/** The same for the commands of a queue with scripts, which are sent with their sources. */
const SHORT_SCRIPTS = 64;

interface Queued {
  readonly command: Command;
  readonly args: readonly Uint8Array[];
}

/** Commands without keys whose result does not depend on the node or the connection that runs them. */
const PORTABLE: readonly string[] = ['publish', 'spublish', 'unwatch', 'time'];

/** Whether the transaction must wait for the earlier replies unless it is split, as in handlers/pipelined.ts. */
function mustFollow(server: Parts, { exchanges, forwarded }: Connection, queue: CommandQueue): boolean {
  if (forwarded.pendingSlots !== undefined) return true;
  if (exchanges.length === 0 || forwarded.writing !== WRITING_ANYWHERE) return false;
  const pushes = (frame: number): boolean => {
    const command = queue.commandOf(frame);
    return runsScript(command) ? mayPush(server, command, readQueued(server, queue, frame).args) : wakes(command);
  };
  return queue.has(COMMAND_FEEDS | COMMAND_UNIT) && queue.frames().some(pushes);
}

/** Whether the transaction certainly may run here, and now. */
export function staysHere(server: Parts, { connection, watcher }: Client, queue: CommandQueue): boolean {
  const { routing, acceptor } = server;
  const mayMeetLock = routing.mayMeetLock(connection);
  if (!routing.isDivided) return !mayMeetLock;
  if (watcher !== undefined || queue.has(COMMAND_LOCAL) || mustFollow(server, connection, queue)) return false;
  const { exports } = acceptor.engine;
  const database = acceptor.records.database(connection);
  let place = 0;
  for (const frame of queue.frames()) {
    const own = exports.locateFrame(frame, database);
    if (own === 0 || (mayMeetLock && exports.meetsLock(frame, database) !== 0)) return false;
    place = joinPlaces(place, own);
    if ((place & (PLACE_CROSS | PLACE_AWAY)) !== 0) return false;
  }
  return true;
}

/** The acceptor's commands among those without keys. */
const onAcceptor = (keyless: ReadonlySet<Command>): Command[] =>
  [...keyless].filter(({ place }) => place === 'acceptor');

const isPortable = ({ name }: Command): boolean => PORTABLE.includes(name);

/**
 * Whether the transaction may start while earlier requests are in flight to other groups. One with SELECT, HELLO or AUTH
 * may not, because later requests would take other relays. One with a PUBLISH may only if it follows all those requests
 * on one relay, or its message could overtake them.
 */
export function mayOverlap(server: Parts, client: Client): boolean {
  const { connection, watcher } = client;
  const { queue, forwarded } = connection;
  if (watcher !== undefined) return false;
  if (queue?.has(COMMAND_WRITE | COMMAND_LOCAL) && !server.routing.crossSlot.mayOverlap(client)) return false;
  if (forwarded.count === 0 || !queue?.has(COMMAND_LOCAL)) return true;
  const { place, keyless } = locateAll(server, queue, server.acceptor.records.database(connection));
  const own = onAcceptor(keyless);
  if (own.length === 0) return true;
  const isForwarded = (place & (PLACE_AWAY | PLACE_CROSS)) === PLACE_AWAY && routeOf(place) !== ROUTE_WAIT;
  return own.every(isPortable) && isForwarded && forwarded.soleGroup === server.routing.table.ownerOf(routeOf(place));
}

/**
 * Undefined if the transaction runs in this group. Otherwise EXEC's reply: that of the group which has the keys, a
 * redirect or an error. BEYOND_SLOT says that it is to be split.
 */
export function divertExec(server: Parts, client: Client, queue: CommandQueue): Diversion {
  if (queue.hasFailed || staysHere(server, client, queue)) return undefined;
  const { routing } = server;
  const { connection } = client;
  return routing.carryOut(connection, () => {
    const plan = routing.isDivided ? planExec(server, client, queue) : undefined;
    if (routing.isDivided && !(plan instanceof Failure) && mustFollow(server, connection, queue))
      return routing.planAfterEarlier(connection);
    return plan ?? routing.planForLocks(connection, () => queuedRequests(server, queue));
  });
}

function* queuedRequests(server: Parts, queue: CommandQueue): Generator<[Command, Request]> {
  for (const frame of queue.frames()) {
    const outer = queue.commandOf(frame);
    const inner = outer.subcommands.size === 0 ? undefined : readQueued(server, queue, frame);
    yield [inner?.command ?? outer, inner ?? { args: [], frame }];
  }
}

function locateAll(server: Parts, queue: CommandQueue, database: number): { place: number; keyless: Set<Command> } {
  const { routing } = server;
  let place = 0;
  const keyless = new Set<Command>();
  for (const [command, request] of queuedRequests(server, queue)) {
    place = joinPlaces(place, routing.table.locate(command, request, database));
    if (!hasKeys(command)) keyless.add(command);
  }
  return { place, keyless };
}

function planExec(server: Parts, client: Client, queue: CommandQueue): Plan {
  const { routing, acceptor } = server;
  const { connection, watcher } = client;
  const database = acceptor.records.database(connection);
  const { place, keyless } = locateAll(server, queue, database);
  const isRedirected = routing.isRedirected(connection);
  const [remote] = remoteWatches(watcher);
  const watched = watchedLocks(watcher);
  const hasHome = place !== 0 || watched.size !== 0;
  const odd = [...keyless].find((command) => !isAllowed(command, hasHome, isRedirected));
  const isWide = odd !== undefined || (place & PLACE_CROSS) !== 0;
  const slots = watched.size + Number(place !== 0 && !watched.has(lockOfSlot(database, place & PLACE_SLOT)));
  const leavesWatched = routing.table.hasSlotRules && slots > 1;
  // The atomic attempt of a script that turns out to need further slots would use up the watches.
  const mayLeaveWatched = (): boolean => watcher !== undefined && hasReachingScript(server, queue);
  if (routing.crossSlot.splits(client) && (isWide || leavesWatched || mayLeaveWatched())) return BEYOND_SLOT;
  if (odd !== undefined) return execAbort(`'${odd.name}' is not allowed in this transaction in a partitioned cluster`);
  if (routing.table.isCross(place) || (place !== 0 && leavesWatched)) return routing.crossSlot.refuse(client);
  if (watcher !== undefined && isSpoiled(server, watcher, place))
    return async () => new Raw(Buffer.from(nullReply(server, client)));
  if (remote !== undefined) return () => execElsewhere(server, client, queue, remote);
  return routing.planFor(connection, place, (group) => {
    const isPlain = watcher === undefined && (place & PLACE_REACHING) === 0 && onAcceptor(keyless).every(isPortable);
    return isPlain && mayShareRelay(server, connection, queue)
      ? execShared(server, client, queue, group)
      : execElsewhere(server, client, queue, routing.singles.relays.exclusive(group, connection, connection.user));
  });
}

/** A shared relay takes only what is short, and needs no check of the user's rules. */
function mayShareRelay(server: Parts, connection: Connection, queue: CommandQueue): boolean {
  if (queue.bytes > SHORT_BYTES || mayHaveLostRights(server, connection, queue)) return false;
  return !queue.has(COMMAND_UNIT) || (queue.length <= SHORT_SCRIPTS && connection.user?.isUnrestricted !== false);
}

function hasReachingScript(server: Parts, queue: CommandQueue): boolean {
  return [...queue.frames()].some(
    (frame) =>
      runsScript(queue.commandOf(frame)) &&
      mayReach(server, queue.commandOf(frame), readQueued(server, queue, frame).args),
  );
}

/**
 * Whether a command without keys may be in the transaction. The rule must not depend on where the keys are now, or a
 * program would begin to fail when they move.
 */
function isAllowed(command: Command, hasKeys: boolean, isRedirected: boolean): boolean {
  const { name, place, container } = command;
  if (place === 'anywhere' || PORTABLE.includes(name) || runsScript(command)) return true;
  if (name === 'select') return !hasKeys;
  // DBSIZE and its like would see one group only, which is what a cluster client expects.
  return isRedirected || (!hasKeys && (place === 'acceptor' || container !== undefined));
}

/** Whether a watched key has changed, or has changed its group. */
function isSpoiled({ routing: { table } }: Parts, watcher: Watcher, place: number): boolean {
  if (watcher.isWritten) return true;
  const [remote, other] = remoteWatches(watcher);
  if (remote === undefined) {
    const isSplit = watcher.keys.length !== 0 && (place & PLACE_AWAY) !== 0 && watchedLocks(watcher).size !== 0;
    return isSplit || watcher.keys.some(({ database, key }) => table.routeOfKey(database, key) !== ROUTE_HERE);
  }
  return (
    other !== undefined ||
    remote.relay.isClosed ||
    !remote.fits() ||
    watcher.keys.length !== 0 ||
    (place !== 0 && table.ownerOf(routeOf(place)) !== remote.group)
  );
}

function readQueued({ acceptor }: Parts, queue: CommandQueue, frame: number): Queued {
  const command = queue.commandOf(frame);
  const { args } = readFrame(acceptor.engine.bytes, frame);
  const inner = args[0] && command.subcommands.size !== 0 && subcommandByName(command, Buffer.from(args[0]).toString());
  return inner ? { command: inner, args: args.slice(1) } : { command, args };
}

async function execShared(server: Parts, client: Client, queue: CommandQueue, group: GroupId): Promise<Answer> {
  const how = { writes: false };
  const requests = [...requestsOf(server, client, queue, how)];
  // A transaction that runs alone may come back to be split.
  if (client.connection.onProposed !== undefined) {
    queue.free();
    detachQueue(server, client.connection);
  }
  const request = { ...groupRequest(group, requests, how.writes), isUnit: true };
  return answerOf(await server.routing.singles.send(client.connection, request));
}

async function execElsewhere(
  server: Parts,
  client: Client,
  queue: CommandQueue,
  { relay, end }: ExclusiveRelay,
): Promise<Answer> {
  const { singles } = server.routing;
  const { watcher } = client;
  const how = { writes: false, count: queue.length + 2 };
  await singles.afterEarlier(client.connection);
  const reply = await singles.ask(relay, client.connection, requestsOf(server, client, queue, how), how);
  if (watcher !== undefined && remoteWatches(watcher).length !== 0) endRemoteWatches(watcher);
  else if (!relay.isPinned) end();
  return answerOf(reply);
}

/** Sets `how.writes` when it meets a write. */
function* requestsOf(server: Parts, client: Client, queue: CommandQueue, how: { writes: boolean }): Generator<Words> {
  const { singles } = server.routing;
  yield ['multi', []];
  for (const frame of queue.frames()) {
    const { command, args } = readQueued(server, queue, frame);
    how.writes ||= mayWrite(command) || command.group === 'pubsub';
    singles.forbidCaching(client, command, args);
    yield singles.withSource(command, args);
  }
  yield ['exec', []];
}
