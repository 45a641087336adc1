/** Reads the status of a partitioned cluster. */
import type { GroupDocument, GroupsDocument } from '../../acceptor/groups/document.js';
import { hostPortOf } from '../../message/client-address.js';
import { ask, type Target, TransientError } from './connection.js';

/** Undefined if the cluster is not partitioned, or the node's release or the user's rights do not tell. */
export async function askGroups(target: Target, timeoutMs?: number): Promise<GroupsDocument | undefined> {
  try {
    return JSON.parse(await ask(target, ['GROUP', 'STATUS'], timeoutMs));
  } catch (error) {
    if (error instanceof TransientError) throw error;
    return undefined;
  }
}

export function targetsOf(groups: readonly GroupDocument[], asked: Target): (Target & { readonly name: string })[] {
  return groups.flatMap(({ nodes }) =>
    nodes.map(({ name, clientAddress }) => ({ ...asked, ...hostPortOf(clientAddress), name })),
  );
}

/** The voters that work and are to stay. */
export function workingNodes({ nodes }: GroupDocument): number {
  return nodes.filter(({ role, isConnected, isDraining }) => role !== 'learner' && isConnected && !isDraining).length;
}
