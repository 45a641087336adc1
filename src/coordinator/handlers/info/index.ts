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
import { Verbatim } from '../../../rings/messages/value.js';
import type { BlockingParts } from '../../blocking/blocking.js';
import type { LeaderlessParts } from '../../leaderless/leaderless.js';
import { knownNames } from '../../request/arguments.js';
import { inSlices } from '../../request/in-slices.js';
import type { SearchParts } from '../../search/indexes.js';
import { announcedRole } from '../../topology/announced-role.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { FunctionParts } from '../../transactions/functions/libraries.js';
import type { LoggedUnitParts } from '../../transactions/logged/logged-units.js';
import type { UnitParts } from '../../transactions/parts.js';
import type { ScriptParts } from '../../transactions/scripts/scripts.js';
import type { WatchParts } from '../../transactions/watches.js';
import { CLIENTS } from './clients.js';
import { CLUSTER } from './cluster.js';
import { COMMANDSTATS } from './commandstats.js';
import { CPU } from './cpu.js';
import { DATABASES } from './databases.js';
import { ERRORSTATS } from './errorstats.js';
import { KEYSPACE } from './keyspace.js';
import { LATENCYSTATS } from './latencystats.js';
import { MEMORY } from './memory.js';
import { MODULES } from './modules.js';
import { PAXOS } from './paxos.js';
import { PERSISTENCE } from './persistence.js';
import { RAFT } from './raft.js';
import { REPLICATION } from './replication.js';
import { RINGSHARD } from './ringshard.js';
import { type Fields, renderSections, type Section, selectSections } from './section.js';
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
  RINGSHARD,
  RAFT,
  PAXOS,
];

function* info({ server, client, connection, words }: CommandContext<InfoParts>): Steps<Answer> {
  const sections: { readonly title: string; readonly fields: Fields }[] = [];
  const names = yield* knownNames(words, (name) => selectSections([name], SECTIONS).length !== 0);
  const database = server.acceptor.records.database(connection);
  for (const { title, fields } of selectSections(names, SECTIONS)) {
    const role = announcedRole(server.config.current, client);
    sections.push({ title, fields: fields(server, connection.socket, role, database) });
    yield;
  }
  return new Verbatim(renderSections(sections));
}

export const INFO_HANDLERS: Handlers<InfoParts> = { info: inSlices(info) };
