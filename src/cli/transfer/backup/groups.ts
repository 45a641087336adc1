/** Finds the groups of a server or cluster, and the nodes that have their keys. */

import type { GroupsDocument } from '../../../coordinator/partition/document.js';
import { hostPortOf } from '../../../rings/messages/client-address.js';
import type { Dialer } from '../../shared/dialer.js';
import type { Address } from '../address.js';
import { Link } from '../link.js';

export interface Group {
  /** Undefined, like `bins`, for a server or cluster that is not partitioned: it has all keys. */
  readonly id?: string;
  readonly bins?: readonly number[];
  /** The leader first, and those that seem to be down last. */
  readonly nodes: readonly Address[];
}

/** The other nodes get the login of `address`, and TLS if it has that. */
export function findGroups(address: Address, dialer: Dialer): Promise<Group[]> {
  return Link.use(address, dialer, async (link) => {
    if (!(await link.info('cluster')).has('cluster_groups')) return [{ nodes: [address] }];
    const { groups }: GroupsDocument = JSON.parse(String(await link.call('GROUP', 'STATUS')));
    return groups.map(({ id, bins, nodes }) => {
      const ranked = nodes.map((node) => ({ node, rank: node.isConnected ? Number(node.role !== 'leader') : 2 }));
      const addresses = ranked
        .sort((a, b) => a.rank - b.rank)
        .map(({ node: { clientAddress, tlsPort } }) => {
          const { host, port } = hostPortOf(clientAddress);
          return { ...address, host, port: (address.isSecure && tlsPort) || port };
        });
      return { id, bins, nodes: addresses };
    });
  });
}

/** Opens a link to a node's member of a group, which may be a guest. */
export function useMember<T>(
  { id }: Group,
  node: Address,
  dialer: Dialer,
  use: (link: Link) => Promise<T>,
): Promise<T> {
  return Link.use(node, dialer, async (link) => {
    if (id !== undefined) await link.call('GROUP', 'ENTER', id);
    return use(link);
  });
}
