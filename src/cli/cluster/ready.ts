/** Waits until a cluster is ready: it has a leader, and every node serves data commands. */
import { setTimeout as after } from 'node:timers/promises';
import type { ClusterDocument } from '../../acceptor/cluster/document.js';
import { hostPortOf } from '../../message/client-address.js';
import { ask, type Target, TransientError } from './connection.js';

const POLL_MS = 100;
/** Timeout per request. It shrinks as the deadline nears, down to a minimum. */
const ANSWER_MS = 2000;
const MIN_ANSWER_MS = 1000;

/** Resolves to the node's latest status. On timeout, rejects with a `TransientError` that says what is missing. */
export async function untilReady(target: Target, waitMs: number): Promise<ClusterDocument> {
  const end = performance.now() + waitMs;
  for (;;) {
    const left = end - performance.now();
    try {
      return await ready(target, Math.min(Math.max(left, MIN_ANSWER_MS), ANSWER_MS));
    } catch (error) {
      if (!(error instanceof TransientError) || performance.now() + POLL_MS > end) throw error;
    }
    await after(POLL_MS);
  }
}

/** Rejects with a `TransientError` if any node is not ready. */
async function ready(target: Target, timeoutMs: number): Promise<ClusterDocument> {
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
  const document = JSON.parse(await ask(target, ['RAFT', 'STATUS'], timeoutMs)) as ClusterDocument;
  const { isReady, leader, missing, node } = document;
  if (isReady) return document;
  throw new TransientError(
    leader === '' ? `there is no leader${missing && `: ${missing}`}` : `node ${node} is loading`,
  );
}
