/** GROUP SPREAD, MEET, STATUS and GOSSIP. */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import { hostPortOf } from '../../../rings/messages/client-address.js';
import { ALL_REPLICAS, REPLICAS_MAX } from '../../../rings/messages/peer-address.js';
import { Failure, OK, Verbatim } from '../../../rings/messages/value.js';
import type { LeaderlessParts } from '../../leaderless/leaderless.js';
import { checkMap, parseCount } from '../../partition/protocol/parse.js';
import { whyLoading } from '../../topology/document.js';
import type { ClusterParts } from '../../topology/parts.js';
import { refuseWithoutDisks } from '../cluster/helpers.js';

type Parts = ClusterParts & Environment & LeaderlessParts;
type Context = CommandContext<Parts>;

const ONLY_BY_JOIN = 'a partitioned cluster is started with join';

/** A member of 0.5.0 may have the option too. It would not start again in a partitioned cluster. */
function refuseLeaderless({ leaderless }: Parts): void {
  if (leaderless.database !== undefined)
    throw new Error('this node has leaderless-database set, so its cluster stays as it was founded');
}

async function spread({ server, words }: Context): Promise<Answer> {
  const isAll = words[0]?.toLowerCase() === 'all';
  const replicas = isAll ? ALL_REPLICAS : parseCount(words[0] as string);
  if (!isAll && (replicas < 1 || replicas > REPLICAS_MAX))
    throw new Error(`the number of replicas is 1 to ${REPLICAS_MAX}, or all`);
  if (server.config.current.peers === '') throw new Error('this node has no peer port: start it with --replicas');
  refuseLeaderless(server);
  refuseWithoutDisks(server, ONLY_BY_JOIN);
  await server.groups.found(replicas);
  return OK;
}

async function meet({ server, words }: Context): Promise<Answer> {
  const { groups } = server;
  refuseLeaderless(server);
  refuseWithoutDisks(server, ONLY_BY_JOIN);
  const address = hostPortOf(words[0] as string);
  if (address.port <= 0 || address.port > 65535) throw new Error('the address of a node is host:port');
  const { keys } = await groups.data.sizes();
  if (keys.some((count) => count !== 0)) throw new Error('only an empty cluster can become a group of another');
  await groups.meet(address);
  return OK;
}

function status({ server }: Context): Answer {
  const document = server.groups.document();
  if (document === undefined) throw new Error('this cluster is not partitioned');
  return new Verbatim(JSON.stringify(document));
}

function gossip({ server, words: [digest = '', map = '', ages] }: Context): Answer {
  const { groups, replication } = server;
  if (replication()?.isRecovered !== true) throw new Failure(whyLoading(server));
  const heard = map === '' ? undefined : checkMap(JSON.parse(map), groups.map);
  return new Verbatim(
    JSON.stringify(groups.gossip.answer(digest, heard, ages === undefined ? ages : { ...JSON.parse(ages) })),
  );
}

export const MAP_HANDLERS: Handlers<Parts> = {
  'group|gossip': gossip,
  'group|meet': meet,
  'group|spread': spread,
  'group|status': status,
};
