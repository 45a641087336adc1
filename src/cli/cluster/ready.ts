/** Waits until a cluster is ready: it has a leader, and every node serves data commands. */
import { setTimeout as after } from 'node:timers/promises';
import type { GroupDocument, GroupsDocument } from '../../coordinator/partition/document.js';
import type { ClusterDocument } from '../../coordinator/topology/document.js';
import { hostPortOf } from '../../rings/messages/client-address.js';
import type { PaxosStatus } from '../../rings/messages/registers.js';
import { TransientError } from '../transfer/link-errors.js';
import { ask, askStatus, type Target } from './ask.js';
import { askGroups, nodeNamesOf, targetsOf } from './groups.js';
import { tooSmallText } from './too-small.js';

const POLL_MS = 200;
/** Timeout per request. It shrinks as the deadline nears, down to a minimum. */
const ANSWER_MS = 2000;
const MIN_ANSWER_MS = 1000;
/** Between two moves, the balancer pauses for less than this. */
const SETTLED_MS = 3000;

export interface Wanted {
  /** The least number of nodes. */
  readonly nodes: number;
  /** No bins or guests are moving, no node is being drained, and each complete group has bins. */
  readonly isSettled: boolean;
}

export interface Ready {
  /** Of the asked node's group. */
  readonly leader: string;
  readonly nodes: number;
  /** Undefined unless the cluster is partitioned. */
  readonly groups?: number;
}

/** On timeout, rejects with a `TransientError` that says what is missing. */
export async function untilReady(target: Target, waitMs: number, wanted: Wanted): Promise<Ready> {
  const end = performance.now() + waitMs;
  for (let since: number | undefined = performance.now(); ; await after(POLL_MS)) {
    const left = end - performance.now();
    try {
      const ready = await readyCluster(target, Math.min(Math.max(left, MIN_ANSWER_MS), ANSWER_MS), wanted);
      if (ready.nodes < wanted.nodes) throw new TransientError(`there are ${ready.nodes} of ${wanted.nodes} nodes`);
      since ??= performance.now();
      if (!wanted.isSettled || performance.now() - since >= Math.min(SETTLED_MS, waitMs)) return ready;
      if (left <= 0) throw new TransientError('it has only just come to rest');
    } catch (error) {
      if (!(error instanceof TransientError) || performance.now() + POLL_MS > end) throw error;
      since = undefined;
    }
  }
}

async function readyCluster(target: Target, timeoutMs: number, { isSettled }: Wanted): Promise<Ready> {
  const { leader, nodes, isCluster } = await readyGroup(target, timeoutMs);
  if (!isCluster) return { leader, nodes: nodes.length };
  // The asked node may be the last to hear that its cluster has been spread.
  const leading = nodes.find(({ name, isSelf, clientAddress }) => name === leader && !isSelf && clientAddress !== '');
  const document =
    (await askGroups(target, timeoutMs)) ??
    (leading && (await askGroups({ ...target, ...hostPortOf(leading.clientAddress) }, timeoutMs)));
  if (document === undefined) return { leader, nodes: nodes.length };
  checkGroups(document, isSettled);
  const members = await Promise.all(
    targetsOf(document.groups, target).map(async (member) => {
      const status = await readyNode(member, timeoutMs);
      if (member.group !== undefined) return status;
      const own = await askGroups(member, timeoutMs);
      if (own === undefined || ownersOf(own, isSettled) !== ownersOf(document, isSettled))
        throw new TransientError(`node ${member.name} has another map of the cluster`);
      checkGroups(own, isSettled);
      return status;
    }),
  );
  // Otherwise there is no leaderless database, or the nodes are still being restarted with the option.
  if (members.every(({ paxos }) => paxos !== undefined)) members.forEach(checkAcceptors);
  return { leader, nodes: nodeNamesOf(document).length, groups: document.groups.length };
}

/** The acceptors follow the voters. Until they have, the leaderless database may depend on the founder alone. */
function checkAcceptors({ node, nodes, paxos }: ClusterDocument): void {
  const { acceptors, nextAcceptors, problem } = paxos as PaxosStatus;
  if (problem !== '') throw new TransientError(`node ${node} can't serve the leaderless database: ${problem}`);
  const voters = nodes.flatMap(({ name, role, isNominee }) => (role !== 'learner' || isNominee ? name : []));
  if (nextAcceptors.length !== 0 || String(acceptors.toSorted()) !== String(voters.toSorted()))
    throw new TransientError('the leaderless database is being copied to other acceptors');
}

/** What all nodes must agree on. */
function ownersOf({ groups }: GroupsDocument, withBins: boolean): string {
  return JSON.stringify(groups.map(({ id, bins }) => [id, withBins && bins]));
}

function checkGroups(document: GroupsDocument, isSettled: boolean): void {
  for (const group of document.groups) {
    const problem = problemWith(group) ?? (isSettled ? unrestOf(group, document) : undefined);
    if (problem !== undefined) throw new TransientError(`group ${group.id} ${problem}`);
  }
  if (isSettled && document.isSeating) throw new TransientError('groups are getting their nodes');
  if (isSettled && document.isGathering) throw new TransientError('the keys are moving to one group');
}

function problemWith({ reach, nodes }: GroupDocument): string | undefined {
  if (reach === 'unknown') return 'has not reported yet';
  if (reach !== 'up' || nodes.length === 0) return 'has no leader that answers';
  const silent = nodes.find(({ isConnected }) => !isConnected);
  if (silent !== undefined) return `can't reach node ${silent.name}`;
  const stalled = nodes.find(({ isStalled }) => isStalled);
  return stalled && `waits for node ${stalled.name} to store its entries`;
}

function unrestOf({ isMoving, nodes, bins }: GroupDocument, document: GroupsDocument): string | undefined {
  const { replicas } = document;
  if (isMoving) return 'is moving bins';
  if (nodes.some(({ isDraining }) => isDraining)) return 'is draining a node';
  if (nodes.some(({ role, isGuest }) => role === 'leader' && isGuest)) return 'is led by a guest';
  const isOwedBins = nodes.length >= replicas && nodeNamesOf(document).length > replicas;
  return bins.length === 0 && isOwedBins ? 'has no bins yet' : undefined;
}

/** Rejects with a `TransientError` if any node of the asked node's group is not ready. */
async function readyGroup(target: Target, timeoutMs: number): Promise<ClusterDocument> {
  const document = await readyNode(target, timeoutMs);
  await Promise.all(
    document.nodes.map(async ({ name, clientAddress, isSelf, isConnected }) => {
      if (isSelf) return;
      if (!isConnected) throw new TransientError(`node ${name} can't be reached by node ${document.node}`);
      // A node may have no port for our kind of connection (plain or TLS).
      if (clientAddress !== '') await readyNode({ ...target, ...hostPortOf(clientAddress) }, timeoutMs);
    }),
  );
  return document;
}

async function readyNode(target: Target, timeoutMs: number): Promise<ClusterDocument> {
  const document = await askStatus(target, timeoutMs);
  const { isReady, isCluster, leader, missing, node } = document;
  if (document.isTooSmall) throw new TransientError(tooSmallText(node));
  if (leader === '') throw new TransientError(`there is no leader${missing ? `: ${missing}` : ''}`);
  if (!isReady) throw new TransientError(`node ${node} is loading, or cannot reach the leader or its disk`);
  if (isCluster && target.group === undefined && !(await hasSlots(target, timeoutMs)))
    throw new TransientError(`node ${node} does not answer CLUSTER SLOTS yet`);
  return document;
}

/** Whether a cluster client can start from this node. True also if the user may not ask, or the topology is hidden. */
function hasSlots(target: Target, timeoutMs: number): Promise<boolean> {
  return ask(target, ['CLUSTER', 'SLOTS'], (ranges) => Array.isArray(ranges) && ranges.length !== 0, timeoutMs).catch(
    ({ message }: Error) => /: NOPERM |cluster support disabled/.test(message),
  );
}
