/** CLIENT TRACKING, TRACKINGINFO, CACHING and GETREDIR. */

import type { Client } from '../../../acceptor/clients/client.js';
import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { TrackingParts } from '../../../acceptor/clients/tracking/parts.js';
import { nameOf } from '../../../acceptor/clients/tracking/tracking.js';
import type { TrackingMode } from '../../../acceptor/clients/tracking-state.js';
import { TRACKING } from '../../../acceptor/connection/special-states.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { ownValue } from '../../../base/own.js';
import { commandId } from '../../../config/commands/table.js';
import { CONN_SINGLE, CONN_TRACKED } from '../../../engine/layout/connection.js';
import { Failure, OK, SetOf, type Value } from '../../../rings/messages/value.js';
import { choice, integerOf, SYNTAX_ERROR } from '../../request/arguments.js';
import { inSlices } from '../../request/in-slices.js';
import type { ClusterParts } from '../../topology/parts.js';
import { missesOtherGroups } from '../partition/everywhere/helpers.js';

type Parts = RequestParts & ClientParts & TrackingParts & ClusterParts;

const CLIENT = commandId('client');

interface RequestedMode extends TrackingMode {
  readonly prefixes: readonly string[];
}

const FLAGS = { bcast: 'broadcast', optin: 'optIn', optout: 'optOut', noloop: 'noLoop' } as const;

function* readMode({ server, args, words }: CommandContext<Parts>): Steps<RequestedMode> {
  const flags = { broadcast: false, optIn: false, optOut: false, noLoop: false };
  const prefixes: string[] = [];
  let redirect = 0;
  for (let i = 1; i < words.length; i++) {
    const word = words.at(i)?.toLowerCase() ?? '';
    const hasMore = i + 1 < words.length;
    const flag = ownValue(FLAGS, word);
    if (flag !== undefined) flags[flag] = true;
    else if (word === 'prefix' && hasMore) prefixes.push(nameOf(args.at(++i) as Uint8Array));
    else if (word === 'redirect' && hasMore) redirect = readRedirect(server, redirect, words[++i]);
    else throw SYNTAX_ERROR;
    yield;
  }
  return { redirect, ...flags, prefixes };
}

function readRedirect({ clients }: ClientParts, before: number, word: string | undefined): number {
  if (before !== 0) throw new Failure('ERR A client can only redirect to a single other client');
  const id = integerOf(word);
  if (clients.byId(id) === undefined) throw new Failure('ERR The client ID you want redirect to does not exist');
  return id;
}

const SWITCH = 'before disabling tracking for this client, and then re-enabling it with a different mode.';

/** Returns an error message if the requested options conflict with each other or with the client's current mode. */
function* conflict({ tracking }: Client, wanted: RequestedMode): Steps<string | undefined> {
  const { broadcast, optIn, optOut, prefixes } = wanted;
  if (!broadcast && prefixes.length !== 0) return 'PREFIX option requires BCAST mode to be enabled';
  if (tracking !== undefined && tracking.broadcast !== broadcast) return `You can't switch BCAST mode on/off ${SWITCH}`;
  if (broadcast && (optIn || optOut)) return 'OPTIN and OPTOUT are not compatible with BCAST';
  if (optIn && optOut) return "You can't specify both OPTIN mode and OPTOUT mode";
  if ((optIn && tracking?.optOut) || (optOut && tracking?.optIn)) return `You can't switch OPTIN/OPTOUT mode ${SWITCH}`;
  return yield* overlap([...(tracking?.prefixes ?? [])], prefixes);
}

function* overlap(own: readonly string[], wanted: readonly string[]): Steps<string | undefined> {
  const rule = 'Prefixes for a single client must not overlap.';
  const collide = (a: string, b: string) => a.startsWith(b) || b.startsWith(a);
  for (const [i, prefix] of wanted.entries()) {
    yield;
    const old = own.find((other) => collide(prefix, other));
    if (old !== undefined) return `Prefix '${prefix}' overlaps with an existing prefix '${old}'. ${rule}`;
    const other = wanted.slice(i + 1).find((next) => collide(prefix, next));
    if (other !== undefined) return `Prefix '${prefix}' overlaps with another provided prefix '${other}'. ${rule}`;
  }
  return undefined;
}

function* tracking(context: CommandContext<Parts & Environment>): Steps<Answer> {
  const { server, client, words } = context;
  const wanted = yield* readMode(context);
  if (!choice(words[0], 'on', 'off')) {
    endTracking(server, client);
    return OK;
  }
  const reason = yield* conflict(client, wanted);
  if (reason !== undefined) return new Failure(`ERR ${reason}`);
  // Tracking enabled after the client has closed would leak.
  if (client.connection.closed) return OK;
  const { prefixes, ...mode } = wanted;
  if (mode.broadcast && missesOtherGroups(context))
    return new Failure(
      "ERR BCAST would cover only this node's group: track without it, or use a cluster client whose connections are named 'cluster-client'",
    );
  server.tracking.enable(client, mode, prefixes);
  server.redirects.apply(client);
  updateReadTracking(server, client);
  return OK;
}

export function endTracking(server: Parts, client: Client): void {
  server.tracking.disable(client);
  server.redirects.apply(client);
  updateReadTracking(server, client);
}

/** Sets whether the engine reports the keys that the client's next command reads. */
function updateReadTracking({ acceptor }: RequestParts, { connection, tracking: state }: Client): void {
  const isOn = state !== undefined && !state.broadcast && (state.optIn ? state.caching : !state.caching);
  acceptor.records.setFlag(connection, TRACKING, state !== undefined);
  acceptor.records.setFlag(connection, CONN_TRACKED, isOn);
}

/** CLIENT CACHING applies to the next command other than CLIENT. Until then, requests are framed one at a time. */
function caching({ server, client, connection, words }: CommandContext<Parts>): Answer {
  const state = client.tracking;
  if (state === undefined) return new Failure(`ERR ${NOT_TRACKING}`);
  const isYes = choice(words[0], 'yes', 'no');
  if (isYes && !state.optIn) {
    return new Failure('ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode.');
  }
  if (!isYes && !state.optOut) {
    return new Failure('ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.');
  }
  const { records } = server.acceptor;
  state.caching = true;
  updateReadTracking(server, client);
  records.setFlag(connection, CONN_SINGLE, true);
  connection.afterRequest = () => {
    if (records.lastCommand(connection) === CLIENT) return;
    // A transaction counts as one command. It may read long after it was framed, and so may a script.
    if (connection.queue !== undefined || connection.command.isRunning) return;
    connection.afterRequest = undefined;
    if (client.tracking !== undefined) client.tracking.caching = false;
    updateReadTracking(server, client);
    if (connection.replyMode.skips === 0) records.setFlag(connection, CONN_SINGLE, false);
  };
  return OK;
}

const NOT_TRACKING =
  'CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled';

function flagsOf({ tracking: state }: Client): string[] {
  if (state === undefined) return ['off'];
  const flags: (readonly [boolean, string])[] = [
    [true, 'on'],
    [state.broadcast, 'bcast'],
    [state.optIn, 'optin'],
    [state.optIn && state.caching, 'caching-yes'],
    [state.optOut, 'optout'],
    [state.optOut && state.caching, 'caching-no'],
    [state.noLoop, 'noloop'],
    [state.isBroken, 'broken_redirect'],
  ];
  return flags.filter(([isSet]) => isSet).map(([, name]) => name);
}

function trackinginfo({ client }: CommandContext<Parts>): Answer {
  const prefixes = [...(client.tracking?.prefixes ?? [])].sort();
  return new Map<Value, Value>([
    ['flags', new SetOf(flagsOf(client))],
    ['redirect', client.tracking?.redirect ?? -1],
    ['prefixes', prefixes.map((prefix) => Buffer.from(prefix, 'latin1'))],
  ]);
}

export const CLIENT_TRACKING_HANDLERS: Handlers<Parts & Environment & SchedulingParts> = {
  'client|tracking': inSlices(tracking),
  'client|trackinginfo': trackinginfo,
  'client|caching': caching,
  'client|getredir': ({ client }) => client.tracking?.redirect ?? -1,
};
