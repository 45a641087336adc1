/**
 * FT.CREATE, FT.DROPINDEX, FT._LIST and FT._DEFINITIONS. With a log, a change is checked for the client and proposed,
 * and then runs on every node as a local change. partition/everywhere/indexes.ts takes it to all groups.
 */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { InProcessParts } from '../../../acceptor/clients/in-process/connection.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import { OOM } from '../../../acceptor/scheduling/gate.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { latin1 } from '../../../config/commands/ascii.js';
import { commandId } from '../../../config/commands/table.js';
import { ACCESS_READ, ACCESS_WRITE } from '../../../engine/layout/rights.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import { createEverywhere, decidingDefinitions, dropEverywhere } from '../../partition/everywhere/indexes.js';
import { SYNTAX_ERROR } from '../../request/arguments.js';
import { checkSize, DEFINITION_BYTES_MAX, parseDefinition } from '../../search/create.js';
import { bytesOf, type Definition, isSameSource } from '../../search/definition.js';
import { INDEX_DIFFERS, INDEX_EXISTS, INDEXES_MAX, type SearchParts, UNKNOWN_INDEX } from '../../search/indexes.js';
import { OTHER_DATABASE } from '../../search/reads.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { ScriptParts } from '../../transactions/scripts/scripts.js';
import { deleteScanned } from '../cache/delete-matching.js';
import { waiting } from '../partition/everywhere/helpers.js';
import { catchUp } from './shards.js';

type Parts = Environment &
  RequestParts &
  SchedulingParts &
  InProcessParts &
  ClientParts &
  ClusterParts &
  ScriptParts &
  SearchParts;
type Context = CommandContext<Parts>;

const INDEX_PATHS = commandId('_index-paths');
const TYPE_NAMES = { HASH: 'hash', JSON: 'ReJSON-RL' };

const concernsGroups = ({ server, client }: Context): boolean => server.groups.isPartitioned && !client.isLink;

async function currentDefinitions(context: Context): Promise<readonly Definition[]> {
  const { server } = context;
  const sources = concernsGroups(context) ? await waiting(context, decidingDefinitions(server)) : undefined;
  if (sources !== undefined) return sources.map(parseDefinition);
  await catchUp(context, false);
  return server.indexes.all.map(({ definition }) => definition);
}

function checkRights({ server, connection, command }: Context, { prefixes }: Definition): void {
  const refusal = server.access.prefixRefusal(connection, command, prefixes, ACCESS_WRITE);
  if (refusal !== undefined) throw refusal;
}

/** Makes a change in this group, or proposes the command if the log has to make it. */
async function commit(context: Context, change: () => Promise<void> | Failure): Promise<Answer> {
  const { replication, indexes } = context.server;
  const log = context.isLogged ? undefined : replication();
  if (log !== undefined) return waiting(context, log.change(context));
  const sent = change();
  if (sent instanceof Failure) return sent;
  indexes.changes++;
  await waiting(context, sent);
  return OK;
}

function obstacleTo({ indexes }: Parts, { name, source }: Definition): Failure | undefined {
  const existing = indexes.find(name)?.definition;
  if (existing !== undefined) return new Failure(isSameSource(existing.source, source) ? INDEX_EXISTS : INDEX_DIFFERS);
  return indexes.count < INDEXES_MAX ? undefined : new Failure(`ERR a server may have at most ${INDEXES_MAX} indexes`);
}

function add(context: Context, definition: Definition): Promise<Answer> {
  const { server } = context;
  return commit(context, () => obstacleTo(server, definition) ?? server.indexes.add(definition));
}

/** Some clients send FT.CREATE before every write, so a refusal must cost no log entry. */
async function createHere(context: Context, definition: Definition): Promise<Answer> {
  const { server } = context;
  await catchUp(context);
  const obstacle = obstacleTo(server, definition);
  if (obstacle !== undefined) return obstacle;
  if (server.replication() === undefined && server.scripts.exceedsMemory()) return new Failure(OOM);
  if (definition.on === 'JSON') {
    const paths = definition.fields.map(({ path }) => bytesOf(path));
    const { error } = await waiting(context, server.internal.call(0, INDEX_PATHS, paths));
    if (error !== undefined) return new Failure(error);
  }
  return add(context, definition);
}

async function create(context: Context): Promise<Answer> {
  const { server, client, connection, args } = context;
  checkSize(args);
  const definition = parseDefinition(args.map(latin1));
  if (context.isLogged) return add(context, definition);
  if (server.acceptor.records.database(connection) !== 0) return new Failure('Cannot create index on db != 0');
  checkRights(context, definition);
  const answer = await (concernsGroups(context)
    ? waiting(context, createEverywhere(server, definition.source))
    : createHere(context, definition));
  const differs = answer instanceof Failure && answer.text === INDEX_DIFFERS;
  return differs && !client.isLink ? new Failure(INDEX_EXISTS) : answer;
}

/** The keys are found by a scan, because the shards' indexes lag differently on each node. */
function deleteDocuments(context: Context, { on, prefixes }: Definition): Promise<number> {
  const common = prefixes.length === 1 ? (prefixes[0] as string) : '';
  const filter = ['MATCH', bytesOf(`${common.replace(/[\\*?[]/g, '\\$&')}*`), 'TYPE', TYPE_NAMES[on]];
  const starts = prefixes.map(bytesOf);
  const isDocument = (key: Buffer): boolean => starts.some((start) => start.equals(key.subarray(0, start.length)));
  return deleteScanned(context, 0, filter, isDocument);
}

async function drop(context: Context): Promise<Answer> {
  const { server, args } = context;
  const [word, option] = args as [Uint8Array, Uint8Array?];
  if (args.length > 2 || (option !== undefined && !/^dd$/i.test(latin1(option.subarray(0, 3))))) return SYNTAX_ERROR;
  const name = latin1(word.subarray(0, DEFINITION_BYTES_MAX));
  const unknown = new Failure(UNKNOWN_INDEX);
  const remove = (): Promise<Answer> =>
    commit(context, () => (server.indexes.find(name) === undefined ? unknown : server.indexes.delete(name)));
  if (context.isLogged) return remove();
  if (server.acceptor.records.database(context.connection) !== 0) return OTHER_DATABASE;
  const definition = (await currentDefinitions(context)).find((one) => one.name === name);
  if (definition === undefined) return unknown;
  checkRights(context, definition);
  // The documents go first, so that the command can be repeated if it is interrupted.
  if (option !== undefined) await deleteDocuments(context, definition);
  return concernsGroups(context) ? waiting(context, dropEverywhere(server, name)) : remove();
}

/** A user sees the indexes whose keys it may read. */
async function visible(context: Context): Promise<readonly Definition[]> {
  const { connection, command } = context;
  const definitions = await currentDefinitions(context);
  return definitions.filter(({ prefixes }) => connection.user?.coversPrefixes(command, prefixes, ACCESS_READ) ?? true);
}

export const INDEX_CHANGE_HANDLERS: Handlers<Parts> = { 'ft.create': create, 'ft.dropindex': drop };

export const INDEX_LIST_HANDLERS: Handlers<Parts> = {
  'ft._list': async (context) => (await visible(context)).map(({ name }) => bytesOf(name)),
  'ft._definitions': async (context) => (await visible(context)).map(({ source }) => source.map(bytesOf)),
};
