/**
 * ROLE, WAIT and WAITAOF. With a log, a write is on disk on a quorum before it is acknowledged, so WAIT and WAITAOF are
 * only needed to wait for more nodes. They cover all writes that this node has accepted, not just the caller's.
 */

import { performance } from 'node:perf_hooks';
import { UNBLOCKED } from '../../../acceptor/clients/blocked.js';
import { type Answer, type CommandContext, type Handlers, NO_REPLY } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { Replication } from '../../../acceptor/replication/replication.js';
import { TIMER_MAX_MS } from '../../../base/timer.js';
import { isDiskless } from '../../../config/index.js';
import { Failure, type Value } from '../../../rings/messages/value.js';
import { type Acks, type Wait, waitInGroup } from '../../partition/everywhere/wait.js';
import type { GroupId } from '../../partition/protocol/map.js';
import { integerOf, timeoutOf } from '../../request/arguments.js';
import { announcedRole } from '../../topology/announced-role.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { Topology } from '../../topology/view/topology.js';

type Parts = Environment & ClientParts & ClusterParts;

const NO_ACKS: Acks = { replicas: 0, isLocal: false };

/**
 * Blocks until `replicas` replicas have the writes, the timeout passes or CLIENT UNBLOCK ends the wait. Returns
 * undefined if the client disconnects.
 */
async function waitForAcks(
  context: CommandContext<Parts>,
  replicas: number,
  timeout: number,
): Promise<Acks | Failure | undefined> {
  const { server, client } = context;
  // The shortest timeout; 0 would mean none.
  if (context.isQueued === true) timeout = 1;
  const since = performance.now();
  const log = server.replication();
  let isWanted = true;
  const asked = log && ask(context, log, { replicas, timeoutMs: timeout || TIMER_MAX_MS, isWanted: () => isWanted });
  const end = await server.blocked.wait(client, 'wait', log === undefined ? timeout : 0);
  isWanted = false;
  context.waited = performance.now() - since;
  if (end === 'closed') return undefined;
  if (end === 'error') return UNBLOCKED;
  return end === 'done' && asked !== undefined ? asked : NO_ACKS;
}

/** The other groups to which this node may have passed on the client's writes. */
function otherGroups({ server: { groups, routing }, client }: CommandContext<Parts>): GroupId[] {
  if (groups.map === undefined || client.isLink) return [];
  if (routing.isRedirected(client.connection)) return groups.ledByGuests;
  return [...new Set(groups.map.claims.map(({ owner }) => owner))].filter(
    (id) => id !== groups.state?.id || groups.isDeparting,
  );
}

/** Waits for the replicas in each group concerned, then unblocks the client. The smallest count holds for all. */
async function ask(context: CommandContext<Parts>, log: Replication, wait: Wait): Promise<Acks> {
  const { server, client } = context;
  const others = otherGroups(context).map((group) => waitInGroup(server, group, wait));
  const own = server.groups.isDeparting && others.length !== 0 ? [] : [log.wait(wait.replicas, wait.timeoutMs)];
  const all = await Promise.all([...own, ...others]);
  if (wait.isWanted()) server.blocked.end(client, 'done');
  return { replicas: Math.min(...all.map(({ replicas }) => replicas)), isLocal: all.every(({ isLocal }) => isLocal) };
}

async function wait(context: CommandContext<Parts>): Promise<Answer> {
  const replicas = integerOf(context.words[0]);
  const timeout = timeoutOf(context.words[1]);
  // Without a log there are no replicas to count.
  if (replicas <= 0 && context.server.replication() === undefined) return 0;
  const result = await waitForAcks(context, Math.max(replicas, 0), timeout);
  if (result === undefined) return NO_REPLY;
  return result instanceof Failure ? result : result.replicas;
}

async function waitaof(context: CommandContext<Parts>): Promise<Answer> {
  const [first, second, third] = context.words;
  const local = integerOf(first);
  if (local < 0 || local > 1) return new Failure('ERR value is out of range, value must between 0 and 1');
  const replicas = integerOf(second);
  if (replicas < 0) return new Failure('ERR value is out of range, must be positive');
  const timeout = timeoutOf(third);
  if (context.server.replication() === undefined || isDiskless(context.server.config.current)) {
    if (local === 1) return new Failure('ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.');
    if (replicas === 0 || context.server.replication() !== undefined) return [0, 0];
  }
  const result = await waitForAcks(context, replicas, timeout);
  if (result === undefined) return NO_REPLY;
  return result instanceof Failure ? result : [result.isLocal ? 1 : 0, result.replicas];
}

function role({ server, client, connection }: CommandContext<Parts>): Answer {
  const isActual = announcedRole(server.config.current, client) !== 'master';
  const topology = server.cluster.isEnabled && isActual ? server.cluster.topology(connection.socket) : undefined;
  if (topology === undefined) return ['master', server.cluster.status?.commitIndex ?? 0, []];
  return topology.self.isLeader ? roleOfLeader(topology) : roleOfFollower(topology);
}

function roleOfLeader({ nodes, self, commit }: Topology): Value {
  const others = nodes.filter((node) => node !== self && node.isConnected);
  return ['master', commit, others.map(({ host, port, offset }) => [host, String(port), String(offset)])];
}

function roleOfFollower({ leader, self }: Topology): Value {
  const state = leader === undefined ? 'connect' : leader.isConnected ? 'connected' : 'connecting';
  return ['slave', leader?.host ?? '', leader?.port ?? 0, state, self.offset];
}

export const REPLICATION_HANDLERS: Handlers<Parts> = { role, wait, waitaof };
