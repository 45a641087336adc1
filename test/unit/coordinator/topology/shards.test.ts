import { describe, expect, it } from 'vitest';
import {
  type ClusterMap,
  firstMap,
  type Group,
  newGroup,
  withGroup,
} from '../../../../src/coordinator/partition/protocol/map.js';
import { infoText, nodesText } from '../../../../src/coordinator/topology/view/nodes-text.js';
import { replicasOf, shardsOfGroups } from '../../../../src/coordinator/topology/view/shards.js';
import { PORT_OF, topologyOf } from '../../../../src/coordinator/topology/view/topology.js';
import { NOWHERE } from '../../../../src/rings/messages/client-address.js';
import { statusOf } from '../../../support/consensus-status.js';

function group(id: string, ...names: string[]): Group {
  const nodes = names.map((name, i) => ({
    name,
    peerAddress: `${name}:17000`,
    address: { host: name, port: 7000, tlsPort: i === 0 ? 0 : 7001, hostname: `${name}.example` },
    isVoter: true,
  }));
  return { ...newGroup(id), version: 1, nodes, leader: names[0] ?? '' };
}

/** Group 2 has bins 1 and 2, group 3 has none, group 4 has not described itself, and group 5 has retired. */
const others = [group('2', 'x', 'y'), group('3', 'z'), newGroup('4'), { ...group('5', 'old'), isRetired: true }];
const first = others.reduce(withGroup, firstMap('id', 3, '1'));
const MAP = {
  ...first,
  claims: first.claims.map((one, bin) => ([1, 2].includes(bin) ? { owner: '2', epoch: 3 } : one)),
};

function shards({ map = MAP as ClusterMap, down = '', portOf = PORT_OF.plain } = {}) {
  const idOf = (name: string) => name;
  const topology = topologyOf({ status: statusOf('b', 'a'), idOf, own: NOWHERE, portOf });
  const healthOf = (id: string) => ({ isUp: id !== down, report: undefined });
  return shardsOfGroups(topology, { map, own: '1', healthOf, idOf, portOf });
}

describe('a partitioned cluster as clients see it', () => {
  it('has a master for each group, with slots or without', () => {
    expect(nodesText(shards(), 5).split('\n')).toEqual([
      'a 10.0.0.1:6379@16379 master - 0 5 12 connected 0-127 384-16383',
      'b 10.0.0.2:6379@16379 myself,slave a 0 0 12 connected',
      'c 10.0.0.3:6379@16379 slave a 0 5 12 connected',
      'x x:7000@17000,x.example master - 0 5 11 connected 128-383',
      'y y:7000@17000,y.example slave x 0 5 11 connected',
      'z z:7000@17000,z.example master - 0 5 10 connected',
      '',
    ]);
    expect(infoText(shards())).toMatch(
      /known_nodes:6\s+cluster_size:2\s+cluster_current_epoch:12\s+cluster_my_epoch:12/,
    );
  });

  it('keeps the master of a group that is down, and stays usable', () => {
    const seen = shards({ down: '2' });
    expect(nodesText(seen, 5)).toContain('master,fail? - 0 0 11 disconnected 128-383');
    expect(seen.map((shard) => replicasOf(shard).length)).toEqual([2, 0, 0]);
    expect(infoText(seen)).toMatch(/state:ok.*slots_ok:16128.*slots_fail:256/s);
  });

  it('names a node that a TLS client can reach', () => {
    expect(shards({ portOf: PORT_OF.secure })[1]?.master).toMatchObject({ name: 'y', port: 7001 });
  });

  it('lowers no epoch when a group is added', () => {
    const grown = shards({ map: withGroup(MAP, newGroup('0')) });
    expect(grown.map(({ epoch }) => epoch)).toEqual([12, 11, 10]);
  });
});
