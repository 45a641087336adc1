/** INFO keyspace: the non-empty databases. The average TTL is not tracked and is reported as 0. */

import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { Fields, Section } from './section.js';

type Parts = Environment & RequestParts & Pick<ClusterParts, 'replication'>;

function fields({ config, ports, replication }: Parts): Fields {
  const paxos = replication()?.status?.paxos;
  const found: Record<string, string> = {};
  for (let database = 0; database < config.current.databases; database++) {
    // This node's registers, tombstones included. Their expiries are not counted.
    let keys = database === paxos?.database ? paxos.registers : 0;
    let expires = 0;
    let hashes = 0;
    for (const { engine } of ports) {
      const { exports } = engine;
      keys += exports.keysIn(database) >>> 0;
      if (keys === 0) continue;
      expires += exports.volatileKeysIn(database) >>> 0;
      hashes += exports.expiringHashesIn(database) >>> 0;
    }
    // Omitted when 0, for programs that expect the three fields of Redis 7.2.
    const subexpiry = hashes === 0 ? '' : `,subexpiry=${hashes}`;
    if (keys > 0) found[`db${database}`] = `keys=${keys},expires=${expires},avg_ttl=0${subexpiry}`;
  }
  return found;
}

export const KEYSPACE: Section<Parts> = {
  names: ['keyspace'],
  title: 'Keyspace',
  isDefault: true,
  fields,
};
