/** Reads the status of a partitioned cluster. */

import type { GroupDocument, GroupsDocument } from '../../coordinator/partition/document.js';
import { hostPortOf } from '../../rings/messages/client-address.js';
import { Refusal } from '../transfer/link-errors.js';
import { ask, documentIn, type Target } from './ask.js';

/** Undefined if the cluster is not partitioned, or the user's rights do not tell. */
export async function askGroups(target: Target, timeoutMs?: number): Promise<GroupsDocument | undefined> {
  try {
    return await ask(target, ['GROUP', 'STATUS'], (reply) => documentIn<GroupsDocument>(reply, 'groups'), timeoutMs);
  } catch (error) {
    if (error instanceof Refusal) return undefined;
    throw error;
  }
}

/** One for each member of each group. */
export function targetsOf(groups: readonly GroupDocument[], asked: Target): (Target & { readonly name: string })[] {
  return groups.flatMap(({ id, nodes }) =>
    nodes.map(({ name, clientAddress, isGuest }) => ({
      ...asked,
      ...hostPortOf(clientAddress),
      name,
      group: isGuest ? id : undefined,
    })),
  );
}

export function nodeNamesOf({ groups }: GroupsDocument): string[] {
  return [...new Set(groups.flatMap(({ nodes }) => nodes.map(({ name }) => name)))].sort();
}

/** Whether a group is to give its bins away, because the node whose home it was is leaving. */
export function isDissolving({ nodes }: GroupDocument): boolean {
  return nodes.every(({ isGuest, isDraining }) => isGuest || isDraining);
}

/** The voters that work and are to stay. */
export function workingNodes({ nodes }: GroupDocument): number {
  return nodes.filter((node) => node.role !== 'learner' && node.isConnected && !node.isStalled && !node.isDraining)
    .length;
}
