/** WAIT for writes that this node has passed on to other groups. */
import { setTimeout as after } from 'node:timers/promises';
import type { Environment } from '../../../acceptor/environment.js';
import type { WaitResult } from '../../../rings/messages/consensus.js';
import { REPLICAS_MAX } from '../../../rings/messages/peer-address.js';
import type { Groups } from '../groups.js';
import type { GroupId } from '../protocol/map.js';

/** The longest wait within one request, and what it may take besides. */
const HOLD_MS = 1000;
const GRACE_MS = 500;
const RETRY_MS = 50;

export type Acks = Pick<WaitResult, 'replicas' | 'isLocal'>;

export interface Wait {
  readonly replicas: number;
  readonly timeoutMs: number;
  /** False once the client has stopped waiting. */
  readonly isWanted: () => boolean;
}

type Parts = Pick<Environment, 'elapsed'> & { readonly groups: Groups };

/** How many nodes of a group, besides the one asked, have all that it has acknowledged so far. 0 if it does not answer. */
export async function waitInGroup({ elapsed, groups }: Parts, group: GroupId, wait: Wait): Promise<Acks> {
  const deadline = elapsed() + wait.timeoutMs;
  let best: Acks = { replicas: 0, isLocal: false };
  for (;;) {
    const holdMs = Math.ceil(Math.min(Math.max(deadline - elapsed(), 1), HOLD_MS));
    const acks = await askGroup(groups, group, wait.replicas, holdMs).catch(() => undefined);
    if (acks !== undefined && acks.replicas >= best.replicas) best = acks;
    if (best.replicas >= wait.replicas || elapsed() >= deadline || !wait.isWanted()) return best;
    if (acks === undefined) await after(RETRY_MS);
  }
}

async function askGroup(
  { links }: Groups,
  group: GroupId,
  replicas: number,
  holdMs: number,
): Promise<Acks | undefined> {
  const [node] = links.nodesOf(group);
  if (node === undefined) return undefined;
  // A wait that cannot be satisfied must not delay those for fewer nodes.
  const options = { purpose: `wait-${Math.min(replicas, REPLICAS_MAX)}`, timeoutMs: holdMs + GRACE_MS };
  // The read brings the node up to date, and a wait covers all that a node has applied.
  const [, reply] = await Promise.all([
    links.callNode(node, ['DBSIZE'], options),
    links.callNode(node, ['WAITAOF', 0, replicas, holdMs], options),
  ]);
  const [local, count] = reply as [number, number];
  return { replicas: count, isLocal: local === 1 };
}
