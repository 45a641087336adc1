/** CLIENT LIST and CLIENT INFO: a line about each client, in the format of Redis 7.4. */

import type { Client } from '../../../acceptor/clients/client.js';
import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import { Subscriptions } from '../../../acceptor/pubsub/registry.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { memoryOf } from '../../../acceptor/stats/client-memory.js';
import { ownValue } from '../../../base/own.js';
import { handleOf } from '../../../base/socket/handle.js';
import { commandById } from '../../../config/commands/table.js';
import { Failure, Verbatim } from '../../../rings/messages/value.js';
import { integerOf, SYNTAX_ERROR } from '../../request/arguments.js';
import { inSlices } from '../../request/in-slices.js';
import { LongText } from '../../request/long-reply.js';

type Parts = Environment & RequestParts & SchedulingParts & ClientParts;

const NO_ID = new Failure('ERR Invalid client ID');

export type ClientType = 'normal' | 'master' | 'replica' | 'pubsub';

const TYPES: Readonly<Record<string, ClientType>> = {
  normal: 'normal',
  master: 'master',
  replica: 'replica',
  slave: 'replica',
  pubsub: 'pubsub',
};

/** Parses the argument of a TYPE filter. Throws a Failure if it is invalid. */
export function clientType(word: string): ClientType {
  const type = ownValue(TYPES, word.toLowerCase());
  if (type === undefined) throw new Failure(`ERR Unknown client type '${word}'`);
  return type;
}

/** Never `master` or `replica`: Redis's replication protocol is not supported. */
export function typeOf(client: Client): ClientType {
  return client.isSubscribed ? 'pubsub' : 'normal';
}

/** A TLS socket has its file descriptor only in its handle. */
function descriptorOf({ connection }: Client): number {
  return (connection.socket as { readonly fd?: number }).fd ?? handleOf(connection.socket)?.fd ?? -1;
}

const NO_SUBSCRIPTIONS = new Subscriptions();

function flagsOf({ blocked }: ClientParts, client: Client): string {
  const flags = [
    client.isMonitor ? 'O' : '',
    client.isSubscribed ? 'P' : '',
    client.connection.queue === undefined ? '' : 'x',
    client.tracking === undefined ? '' : 't',
    client.tracking?.isBroken ? 'R' : '',
    client.tracking?.broadcast ? 'B' : '',
    blocked.has(client) ? 'b' : '',
    client.watcher?.isWritten ? 'd' : '',
    client.isEnding ? 'c' : '',
    client.connection.socket.path === undefined ? '' : 'U',
    client.noEvict ? 'e' : '',
    client.noTouch ? 'T' : '',
  ].join('');
  return flags === '' ? 'N' : flags;
}

function lastCommandOf({ acceptor }: RequestParts, { connection, lastLocal }: Client): string {
  const command = commandById(acceptor.records.lastCommand(connection));
  if (command === undefined) return 'NULL';
  return lastLocal?.container === command.name ? lastLocal.name : command.name;
}

/** Only a client that waits has this field, because some libraries refuse an unknown one in their own line. */
function waitOf({ connection }: Client): string {
  const names = new Set(connection.waitReasons.map(({ name }) => name));
  return names.size === 0 ? '' : ` wait=${[...names].join()}`;
}

/** `end` has further fields. */
function lineOf(server: Parts, client: Client, end = ''): string {
  const { acceptor, elapsed } = server;
  const { connection, subscriber, tracking } = client;
  const { input, request, output, total } = memoryOf(acceptor, client);
  const seconds = (since: number) => Math.max(0, Math.floor((elapsed() - since) / 1000));
  const { channel, pattern, shard } = subscriber?.subscriptions ?? NO_SUBSCRIPTIONS;
  // Clients share one read buffer and have no fixed reply buffer, so qbuf-free, rbs and similar fields are 0.
  return (
    `id=${client.id} addr=${client.address} laddr=${client.localAddress} fd=${descriptorOf(client)} name=${client.name}` +
    ` age=${seconds(client.since)} idle=${seconds(connection.lastActive)} flags=${flagsOf(server, client)}` +
    ` db=${acceptor.records.database(connection)} sub=${channel.size} psub=${pattern.size} ssub=${shard.size}` +
    ` multi=${connection.queue?.length ?? -1} watch=${client.watcher?.keys.length ?? 0} qbuf=${input} qbuf-free=0 argv-mem=${request}` +
    ` multi-mem=${connection.queue?.bytes ?? 0} rbs=0 rbp=0 obl=0 oll=${connection.output.pieces}` +
    ` omem=${output} tot-mem=${total} events=${connection.isWaiting ? '' : 'r'}${output > 0 ? 'w' : ''}` +
    ` cmd=${lastCommandOf(server, client)} user=${client.user} redir=${tracking?.redirect ?? -1}` +
    ` resp=${acceptor.records.protocol(connection)} lib-name=${client.libraryName} lib-ver=${client.libraryVersion}${end}\n`
  );
}

/** Returns the connection's CLIENT LIST line, or `UDP` for a datagram, which has no client. */
export function describeConnection(server: Parts, connection: Connection): string {
  const client = server.clients.find(connection);
  return client === undefined ? 'UDP' : lineOf(server, client).trimEnd();
}

function* wantedClients({ server, words }: CommandContext<Parts>): Steps<readonly Client[]> {
  const { clients } = server;
  const [filter] = words;
  const values = words.slice(1);
  if (filter === undefined) return [...clients];
  const kind = filter.toLowerCase();
  if (kind === 'type' && values.length === 1) {
    const type = clientType(values[0] as string);
    return [...clients].filter((client) => typeOf(client) === type);
  }
  if (kind !== 'id' || values.length === 0) throw SYNTAX_ERROR;
  const found: Client[] = [];
  for (const word of values) {
    const client = clients.byId(integerOf(word, NO_ID));
    if (client !== undefined) found.push(client);
    yield;
  }
  return found;
}

function* list(context: CommandContext<Parts>): Steps<Answer> {
  const { server } = context;
  const text = new LongText(context);
  for (const client of yield* wantedClients(context)) {
    // The client may have disconnected between slices.
    if (server.clients.find(client.connection) !== undefined)
      text.add(lineOf(server, client, client === context.client ? '' : waitOf(client)));
    yield;
  }
  return text.end();
}

function info({ server, client }: CommandContext<Parts>): Answer {
  return new Verbatim(lineOf(server, client));
}

export const CLIENT_LIST_HANDLERS: Handlers<Parts> = { 'client|list': inSlices(list), 'client|info': info };
