/** INFO keyspace: the non-empty databases. The average TTL is not tracked and is reported as 0. */

import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import { countDatabases } from '../../partition/data/databases.js';
import { presentCounts, reportedCounts, sumByDatabase } from '../../partition/everywhere/databases.js';
import type { DatabaseCount } from '../../partition/protocol/report.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { Fields, Section } from './section.js';

type Parts = Environment & RequestParts & Pick<ClusterParts, 'replication' | 'groups' | 'everywhere'>;

function fieldsOf({ replication }: Parts, counts: readonly DatabaseCount[]): Fields {
  const paxos = replication()?.status?.paxos;
  // This node's registers, tombstones included. Their expiries are not counted.
  const registers = paxos ? [{ database: paxos.database, keys: paxos.registers, expires: 0, hashes: 0 }] : [];
  const found: Record<string, string> = {};
  for (const { database, keys, expires, hashes } of sumByDatabase([...counts, ...registers])) {
    // Omitted when 0, for programs that expect the three fields of Redis 7.2.
    const subexpiry = hashes === 0 ? '' : `,subexpiry=${hashes}`;
    found[`db${database}`] = `keys=${keys},expires=${expires},avg_ttl=0${subexpiry}`;
  }
  return found;
}

/** For the whole cluster, without waiting: clients send INFO to see whether a node is ready, or on every page. */
export function reportedKeyspace(server: Parts): Fields {
  return fieldsOf(server, [...countDatabases(server), ...reportedCounts(server.groups)]);
}

/** For the whole cluster, as it is now. Throws a Failure. */
export async function presentKeyspace(server: Parts): Promise<Fields> {
  const { databases, leaderlessDatabase } = server.config.current;
  const numbers = Array.from({ length: databases }, (_, i) => i).filter((i) => i !== leaderlessDatabase);
  return fieldsOf(server, await presentCounts(server.everywhere, server.groups, numbers));
}

/** For this node's group. */
export const KEYSPACE: Section<Parts> = {
  names: ['keyspace'],
  title: 'Keyspace',
  isDefault: true,
  fields: (server) => fieldsOf(server, countDatabases(server)),
};
