/**
 * ROLE, WAIT and WAITAOF. With a log, a write is on disk on a quorum before it is acknowledged, so WAIT and WAITAOF are
 * only needed to wait for more nodes. They cover all writes that this node has accepted, not just the caller's.
 */

import { performance } from 'node:perf_hooks';
import { TIMER_MAX_MS } from '../../../base/timer.js';
import type { Topology } from '../../../cluster/topology.js';
import type { WaitResult } from '../../../message/consensus.js';
import { Failure, type Value } from '../../../message/value.js';
import { UNBLOCKED } from '../../clients/blocked.js';
import type { Client } from '../../clients/client.js';
import type { ClientParts } from '../../clients/parts.js';
import type { ClusterParts } from '../../cluster/parts.js';
import { type Answer, type CommandContext, type Handlers, NO_REPLY } from '../../handler.js';
import type { Replication } from '../../replicated/replication.js';
import { integerOf, timeoutOf } from '../arguments.js';

type Parts = ClientParts & ClusterParts;

const NO_ACKS: Pick<WaitResult, 'replicas' | 'isLocal'> = { replicas: 0, isLocal: false };

type Acks = Pick<WaitResult, 'replicas' | 'isLocal'>;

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
  const asked = log === undefined ? undefined : ask(log, server, client, replicas, timeout);
  const end = await server.blocked.wait(client, 'wait', log === undefined ? timeout : 0);
  context.waited = performance.now() - since;
  if (end === 'closed') return undefined;
  if (end === 'error') return UNBLOCKED;
  return end === 'done' && asked !== undefined ? asked : NO_ACKS;
}

/** Asks the consensus thread to wait for the replicas, then unblocks the client. */
async function ask(
  log: Replication,
  { blocked }: ClientParts,
  client: Client,
  replicas: number,
  timeout: number,
): Promise<Acks> {
  const result = await log.wait(replicas, timeout === 0 ? TIMER_MAX_MS : timeout);
  blocked.end(client, 'done');
  return result;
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
  if (context.server.replication() === undefined) {
    if (local === 1) return new Failure('ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.');
    if (replicas === 0) return [0, 0];
  }
  const result = await waitForAcks(context, replicas, timeout);
  if (result === undefined) return NO_REPLY;
  return result instanceof Failure ? result : [result.isLocal ? 1 : 0, result.replicas];
}

function role({ server, connection }: CommandContext<Parts>): Answer {
  const topology = server.cluster.isEnabled ? server.cluster.topology(connection.socket) : undefined;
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
