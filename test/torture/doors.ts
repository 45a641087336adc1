/** A node's door is the proxy through which other groups reach it. Clients reach it directly. */
import { Link } from '../support/cluster/link.js';
import type { ClusterNode } from '../support/cluster/node.js';

export const DOOR_FAULTS: readonly { readonly name: string; readonly act: (door: Link) => void }[] = [
  { name: 'held off from other groups', act: (door) => door.hold() },
  { name: 'broken off from other groups', act: (door) => door.break() },
  { name: 'far from other groups', act: (door) => door.slow({ delayMs: 100 }) },
];

/** Call before the node starts. The caller closes the door. */
export async function openDoor(node: ClusterNode): Promise<Link> {
  const door = await Link.open('', node.id, node.ports.client);
  node.override({ 'cluster-announce-port': door.port });
  return door;
}
