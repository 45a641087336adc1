/** CLUSTER FAILOVER and RAFT. Also rejects the Redis Cluster admin commands that do not apply to a Raft cluster. */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { AdminAction } from '../../../rings/messages/consensus.js';
import { Failure, OK, Status, Verbatim } from '../../../rings/messages/value.js';
import { SYNTAX_ERROR } from '../../request/arguments.js';
import { clusterDocument, whyUnknown } from '../../topology/document.js';
import type { ClusterParts } from '../../topology/parts.js';
import { inCluster, refuseWithoutDisks, topologyFor } from './helpers.js';

const REFUSED = [
  ...['addslots', 'addslotsrange', 'bumpepoch', 'delslots', 'delslotsrange', 'flushslots', 'forget', 'meet'],
  ...['replicate', 'reset', 'saveconfig', 'set-config-epoch', 'setslot'],
];

function refused({ server, command }: CommandContext<ClusterParts>): Answer {
  const name = command.name.toUpperCase().replace('|', ' ');
  const reason = server.groups.isPartitioned
    ? 'it assigns slots itself. Use CLUSTER MIGRATION to move some, serve --join to add a node and cluster drain to remove one'
    : 'all nodes have all slots, and RAFT ADD and REMOVE say who is one';
  return new Failure(`ERR ${name} is not for this cluster: ${reason}`);
}

async function administer({ server }: CommandContext<ClusterParts>, action: AdminAction): Promise<Answer> {
  const { error, later } = (await server.replication()?.administer(action)) ?? {};
  if (error !== undefined) return new Failure(error);
  return later === undefined ? OK : new Status(`LATER ${later}`);
}

function failover(context: CommandContext<ClusterParts>): Promise<Answer> | Answer {
  const [option] = context.words;
  const word = option?.toLowerCase();
  if (context.words.length > 1 || (word !== undefined && word !== 'force' && word !== 'takeover')) return SYNTAX_ERROR;
  if (word === 'takeover') return new Failure('ERR a node leads when most nodes have voted for it, not otherwise');
  const { self } = topologyFor(context);
  if (self.isLeader) return new Failure('ERR You should send CLUSTER FAILOVER to a replica');
  return administer(context, { action: 'transfer', target: self.name });
}

function add(context: CommandContext<ClusterParts>): Promise<Answer> | Answer {
  const [id = '', address = '', option] = context.words;
  if (context.words.length > 3 || (option !== undefined && option.toLowerCase() !== 'voter')) return SYNTAX_ERROR;
  if (!/^[A-Za-z0-9._-]{1,40}$/.test(id)) {
    return new Failure('ERR the name of a node has 1 to 40 letters, digits, dots and dashes');
  }
  if (!/^.+:\d{1,5}$/.test(address)) return new Failure('ERR the address of a node is host:port');
  return administer(context, { action: 'add', id, address, asVoter: option !== undefined });
}

function quorum(context: CommandContext<ClusterParts & Environment>): Promise<Answer> | Answer {
  refuseWithoutDisks(context.server, 'a write needs a majority');
  const word = (context.words[0] as string).toLowerCase();
  if (!/^(\d{1,3}|majority)$/.test(word)) return new Failure('ERR the write quorum is a number of voters, or MAJORITY');
  return administer(context, { action: 'quorum', size: word === 'majority' ? 0 : Number(word) });
}

async function remove(context: CommandContext<ClusterParts>): Promise<Answer> {
  const id = context.words[0] as string;
  const peers = context.server.replication()?.status?.peers ?? [];
  if (peers.some((peer) => peer.isVoter && peer.id !== id)) await context.server.groups.membership.dismiss(id);
  return administer(context, { action: 'remove', id });
}

async function recover(context: CommandContext<ClusterParts & Environment>): Promise<Answer> {
  refuseWithoutDisks(context.server, 'a group that has lost its majority comes back by itself');
  const { logCheck, seniority } = context.server.groups;
  if (seniority.doubt !== '') {
    seniority.setOlder([]);
    return OK;
  }
  if (!logCheck.isOutdated) return administer(context, { action: 'recover', gone: context.words });
  return logCheck.accept().then(
    () => OK,
    ({ message }: Error) => new Failure(`ERR ${message}`),
  );
}

function status({ server, connection }: CommandContext<ClusterParts>): Answer {
  const document = clusterDocument(server, connection.socket);
  return document === undefined ? new Failure(whyUnknown(server)) : new Verbatim(JSON.stringify(document));
}

async function snapshot({ server }: CommandContext<ClusterParts>): Promise<Answer> {
  const log = server.replication();
  if (log === undefined) return new Failure('ERR this server keeps no log');
  const error = await log.snapshot();
  return error === undefined ? OK : new Failure(error);
}

export const CLUSTER_CHANGE_HANDLERS: Handlers<ClusterParts & Environment> = {
  ...inCluster({
    ...Object.fromEntries(REFUSED.map((name) => [`cluster|${name}`, refused])),
    'cluster|failover': failover,
    'raft|add': add,
    'raft|promote': (context) => administer(context, { action: 'promote', id: context.words[0] as string }),
    'raft|quorum': quorum,
    'raft|recover': recover,
    'raft|remove': remove,
    'raft|transfer': (context) => administer(context, { action: 'transfer', target: context.words[0] as string }),
  }),
  'raft|status': status,
  'raft|snapshot': snapshot,
};
