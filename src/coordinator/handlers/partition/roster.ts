/** GROUP ROSTER and FENCE, between the nodes of a cluster without disks (partition/roster). */
import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import { isDiskless } from '../../../config/index.js';
import { Failure, Verbatim } from '../../../rings/messages/value.js';
import { NOT_JOINED } from '../../partition/membership/join-protocol.js';
import { parseGroupId } from '../../partition/protocol/parse.js';
import { parseRosterMessage } from '../../partition/roster/roster.js';
import type { ClusterParts } from '../../topology/parts.js';
import { refuseStranger } from './link.js';

type Parts = ClusterParts & Environment;
type Context = CommandContext<Parts>;

function roster(context: Context): Answer {
  refuseStranger(context);
  const { server, words } = context;
  const { groups, config, replication } = server;
  const { keeper } = groups.standing;
  if (keeper !== undefined) return new Verbatim(JSON.stringify(keeper.answer(parseRosterMessage(words[0] as string))));
  const node = config.current.nodeId === '' ? 'it' : `node ${config.current.nodeId}`;
  if (!isDiskless(config.current)) throw new Error(`${node} has cluster-storage disk`);
  if (replication() === undefined) throw new Failure(NOT_JOINED);
  throw new Error(`${node} has fixed peers, and no other node can join them`);
}

/** Replies with the map. */
async function fence({ server: { groups }, words }: Context): Promise<Answer> {
  const lost = words.map(parseGroupId);
  if (!lost.every((group) => groups.standing.isLost(group))) throw new Error('this node has not given up these groups');
  await groups.propose({ type: 'fence', lost });
  return new Verbatim(JSON.stringify(groups.map));
}

export const ROSTER_HANDLERS: Handlers<Parts> = { 'group|fence': fence, 'group|roster': roster };
