/** The INFO command and its list of sections. Each section has its own file in this folder. */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { TrackingParts } from '../../../acceptor/clients/tracking/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { Lifecycle } from '../../../acceptor/lifecycle.js';
import type { PersistenceParts } from '../../../acceptor/persistence.js';
import type { PubSubParts } from '../../../acceptor/pubsub/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import type { LimitParts } from '../../../acceptor/shards/database-limits.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import type { TlsParts } from '../../../acceptor/tls/parts.js';
import { isWord } from '../../../config/commands/find-keys.js';
import { Verbatim } from '../../../rings/messages/value.js';
import type { BlockingParts } from '../../blocking/blocking.js';
import type { LeaderlessParts } from '../../leaderless/leaderless.js';
import { knownNames } from '../../request/arguments.js';
import type { SearchParts } from '../../search/indexes.js';
import { announcedRole } from '../../topology/announced-role.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { FunctionParts } from '../../transactions/functions/libraries.js';
import type { LoggedUnitParts } from '../../transactions/logged/logged-units.js';
import type { UnitParts } from '../../transactions/parts.js';
import type { ScriptParts } from '../../transactions/scripts/scripts.js';
import type { WatchParts } from '../../transactions/watches.js';
import { missesOtherGroups, waiting } from '../partition/everywhere/helpers.js';
import { CLIENTS } from './clients.js';
import { CLUSTER } from './cluster.js';
import { COMMANDSTATS } from './commandstats.js';
import { CPU } from './cpu.js';
import { CURVE } from './curve.js';
import { DATABASES } from './databases.js';
import { DISK_CACHE } from './disk-cache.js';
import { ERRORSTATS } from './errorstats.js';
import { KEYSPACE, presentKeyspace, reportedKeyspace } from './keyspace.js';
import { LATENCYSTATS } from './latencystats.js';
import { MEMORY } from './memory.js';
import { MODULES } from './modules.js';
import { PAXOS } from './paxos.js';
import { PERSISTENCE } from './persistence.js';
import { RAFT } from './raft.js';
import { REPLICATION } from './replication.js';
import { RINGSHARD } from './ringshard.js';
import { type Fields, type Section, SectionText, selectSections } from './section.js';
import { SERVER } from './server.js';
import { STATS } from './stats.js';

/** INFO reports on every group of parts. Only modules that contain or embed it should need this type. */
export type InfoParts = Environment &
  Lifecycle &
  FunctionParts &
  RequestParts &
  SchedulingParts &
  LimitParts &
  ClientParts &
  PubSubParts &
  TrackingParts &
  WatchParts &
  StatsParts &
  BlockingParts &
  ClusterParts &
  ScriptParts &
  SearchParts &
  LeaderlessParts &
  LoggedUnitParts &
  TlsParts &
  UnitParts &
  PersistenceParts;

/** In the order in which Redis shows them. */
export const SECTIONS: readonly Section<InfoParts>[] = [
  SERVER,
  CLIENTS,
  MEMORY,
  PERSISTENCE,
  STATS,
  REPLICATION,
  CPU,
  MODULES,
  COMMANDSTATS,
  ERRORSTATS,
  LATENCYSTATS,
  CLUSTER,
  KEYSPACE,
  DATABASES,
  DISK_CACHE,
  CURVE,
  RINGSHARD,
  RAFT,
  PAXOS,
];

const TEXTS = new Map(SECTIONS.map((section) => [section, new SectionText(section.title)]));
const DEFAULT_SECTIONS = selectSections([], SECTIONS);

type Context = CommandContext<InfoParts>;

function fieldsOf(context: Context, section: Section<InfoParts>): Fields {
  const { server, client, connection } = context;
  if (section === KEYSPACE && missesOtherGroups(context)) return reportedKeyspace(server);
  const role = announcedRole(server.config.current, client);
  return section.fields(server, connection.socket, role, server.acceptor.records.database(connection));
}

function textOf(context: Context, section: Section<InfoParts>, fields: Fields = fieldsOf(context, section)): string {
  return (TEXTS.get(section) as SectionText).render(fields);
}

function* namedSections(context: Context): Steps<Answer> {
  const texts: string[] = [];
  const names = yield* knownNames(context.words, (name) => selectSections([name], SECTIONS).length !== 0);
  for (const section of selectSections(names, SECTIONS)) {
    // The default sections together take less than a slice.
    if (!section.isDefault) yield;
    texts.push(textOf(context, section));
  }
  return new Verbatim(texts.join('\r\n'));
}

function info(context: Context): Answer | Promise<Answer> {
  const { server, args, isQueued } = context;
  if (args.length === 0) return new Verbatim(DEFAULT_SECTIONS.map((section) => textOf(context, section)).join('\r\n'));
  // Tools choose the databases to dump by this reply. A transaction holds shards, and so cannot wait for it.
  if (args.length === 1 && isWord(args[0], 'keyspace') && isQueued !== true && missesOtherGroups(context))
    return waiting(context, presentKeyspace(server)).then((fields) => new Verbatim(textOf(context, KEYSPACE, fields)));
  return server.slices.run(namedSections(context), context);
}

export const INFO_HANDLERS: Handlers<InfoParts> = { info };
