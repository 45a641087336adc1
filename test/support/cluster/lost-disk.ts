/** Helpers to wipe a node's disk and to check that all nodes are voters again. */
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterDocument } from '../../../src/coordinator/topology/document.js';
import type { Cluster } from './cluster.js';
import type { ClusterNode } from './node.js';
import { ask } from './retry.js';

/** The node must not be running. Keeps the folder itself, which may be a mount point. */
export function emptyDisk({ directory }: ClusterNode): void {
  for (const name of readdirSync(directory)) rmSync(join(directory, name), { recursive: true, force: true });
}

export async function statusOf(node: ClusterNode): Promise<ClusterDocument> {
  return JSON.parse(String(await ask(node, 'RAFT', 'STATUS'))) as ClusterDocument;
}

/** Whether `node` knows a leader and lists every node as a voter. */
export async function saysAllVote({ nodes }: Cluster, node: ClusterNode): Promise<boolean> {
  const { nodes: known, leader } = await statusOf(node);
  return leader !== '' && known.length === nodes.length && known.every(({ role }) => role !== 'learner');
}
