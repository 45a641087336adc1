/** Finds the nodes that are too small for their data. Only they know: to their peers they are ordinary followers. */

import type { GroupsDocument } from '../../coordinator/partition/document.js';
import type { ClusterDocument } from '../../coordinator/topology/document.js';
import { hostPortOf } from '../../rings/messages/client-address.js';
import { askStatus, type Target } from './ask.js';
import { targetsOf } from './groups.js';

const ANSWER_MS = 1000;

export const tooSmallText = (name: string): string => `node ${name} is too small for its data: see its server log`;

/** Resolves to their names. `own` is the status of `asked`. A node that does not answer is left out. */
export async function findTooSmall(
  asked: Target,
  own: ClusterDocument,
  partitioning: GroupsDocument | undefined,
): Promise<string[]> {
  const isAskable = (node: { isConnected: boolean; clientAddress: string }) =>
    node.isConnected && node.clientAddress !== '';
  const groups = partitioning?.groups.map((group) => ({ ...group, nodes: group.nodes.filter(isAskable) }));
  const peers = own.nodes.filter((node) => !node.isSelf && isAskable(node));
  const targets =
    groups === undefined
      ? peers.map(({ clientAddress }) => ({ ...asked, ...hostPortOf(clientAddress) }))
      : targetsOf(groups, asked);
  const others = await Promise.all(targets.map((target) => askStatus(target, ANSWER_MS).catch(() => undefined)));
  return [...new Set([own, ...others].flatMap((document) => (document?.isTooSmall ? document.node : [])))].sort();
}
