/**
 * Waits until a learner has caught up and become a voter, and shows progress. Promotion does not depend on this wait.
 */
import { setTimeout as after } from 'node:timers/promises';
import { humanBytes } from '../../base/human-bytes.js';
import type { ClusterDocument, NodeDocument } from '../../coordinator/topology/document.js';
import { hostPortOf } from '../../rings/messages/client-address.js';
import { askStatus, type Target } from './ask.js';

const POLL_MS = 500;
const ANSWER_MS = 2000;
/** How long to tolerate getting no answer from any node, for example during an election. */
const UNREACHABLE_TIMEOUT_MS = 60_000;

/** Calls `show` with a progress line after each poll. Rejects with a one-line error. */
export async function untilVoter(target: Target, name: string, show: (line: string) => void): Promise<void> {
  let targets = [target];
  let heardAt = performance.now();
  for (;;) {
    const document = await firstAnswer(targets).catch((error) => {
      if (performance.now() - heardAt > UNREACHABLE_TIMEOUT_MS) throw error;
    });
    if (document !== undefined) {
      heardAt = performance.now();
      const node = document.nodes.find((one) => one.name === name);
      if (node === undefined && isFromLeader(document)) throw new Error(`node ${name} was removed meanwhile`);
      if (node !== undefined && node.role !== 'learner') return;
      show(node === undefined || document.leader === '' ? 'there is no leader' : `node ${name} ${progressText(node)}`);
      targets = [...targetsIn(document, target), target];
    }
    await after(POLL_MS);
  }
}

/** The status from the first node that answers. */
async function firstAnswer(targets: readonly Target[]): Promise<ClusterDocument> {
  let failure: unknown;
  for (const target of targets) {
    try {
      return await askStatus(target, ANSWER_MS);
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

function isFromLeader({ nodes }: ClusterDocument): boolean {
  return nodes.some(({ isSelf, role }) => isSelf && role === 'leader');
}

/** The voters' addresses, leader first: only the leader knows the others' progress. */
function targetsIn({ nodes }: ClusterDocument, asked: Target): Target[] {
  const leaders = nodes.filter(({ role }) => role === 'leader');
  return [...leaders, ...nodes.filter(({ role }) => role === 'follower')]
    .filter(({ clientAddress }) => clientAddress !== '')
    .map(({ clientAddress }) => ({ ...asked, ...hostPortOf(clientAddress) }));
}

/** Describes a lagging node's progress, as reported by the leader. */
export function progressText({ isConnected, image, lag }: NodeDocument): string {
  if (!isConnected) return "can't be reached";
  if (image !== null && image.size !== 0) {
    const share = Math.floor((image.sent / image.size) * 100);
    return `gets a snapshot of the data: ${humanBytes(image.sent)} of ${humanBytes(image.size)} (${share} %)`;
  }
  if (lag === null || lag === 0) return 'is catching up';
  return `lacks ${lag.toLocaleString('en')} entries of the log`;
}
