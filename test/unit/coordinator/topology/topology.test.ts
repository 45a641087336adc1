import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { infoText, nodesText } from '../../../../src/coordinator/topology/view/nodes-text.js';
import { replicasOf, soleShard } from '../../../../src/coordinator/topology/view/shards.js';
import { PORT_OF, topologyOf } from '../../../../src/coordinator/topology/view/topology.js';
import { NOWHERE } from '../../../../src/rings/messages/client-address.js';
import type { ConsensusStatus } from '../../../../src/rings/messages/consensus.js';
import { statusOf } from '../../../support/consensus-status.js';

const idOf = (name: string) => createHash('sha1').update(name).digest('hex');
const own = { host: '127.0.0.1', port: 7000, tlsPort: 7001, hostname: '' };
const topology = (status: ConsensusStatus, portOf = PORT_OF.plain) => topologyOf({ status, idOf, own, portOf });
const shards = (status: ConsensusStatus) => [soleShard(topology(status))];

function without(status: ConsensusStatus, name: string): ConsensusStatus {
  return { ...status, peers: status.peers.map((peer) => (peer.id === name ? { ...peer, isConnected: false } : peer)) };
}

describe('the cluster as clients see it', () => {
  it('has one master with all slots, in the lines of CLUSTER NODES', () => {
    const lines = nodesText(shards(statusOf('b', 'a')), 1234).split('\n');
    const [a, b, c] = ['a', 'b', 'c'].map(idOf);
    expect(lines).toEqual([
      `${a} 10.0.0.1:6379@16379 master - 0 1234 7 connected 0-16383`,
      `${b} 10.0.0.2:6379@16379 myself,slave ${a} 0 0 7 connected`,
      `${c} 10.0.0.3:6379@16379 slave ${a} 0 1234 7 connected`,
      '',
    ]);
  });

  it('shows this node as master while the leader or its address is unknown', () => {
    const [a, b, c] = ['a', 'b', 'c'].map(idOf);
    expect(nodesText(shards(statusOf('b', '')), 5).split('\n')).toEqual([
      `${a} 10.0.0.1:6379@16379 slave ${b} 0 5 7 connected`,
      `${b} 10.0.0.2:6379@16379 myself,master - 0 0 7 connected 0-16383`,
      `${c} 10.0.0.3:6379@16379 slave ${b} 0 5 7 connected`,
      '',
    ]);
    const status = statusOf('b', 'a');
    const peers = status.peers.map((peer) => (peer.id === 'a' ? { ...peer, clientAddress: NOWHERE } : peer));
    const seen = topology({ ...status, peers });
    expect(seen).toMatchObject({ leader: { name: 'a' }, master: { name: 'b' } });
    expect(replicasOf(seen).map(({ name }) => name)).toEqual(['c']);
  });

  it('says that no slot can be served without a leader', () => {
    const seen = topology(statusOf('b', ''));
    expect(infoText([soleShard(seen)])).toContain('cluster_state:fail\r\n');
    expect(infoText([soleShard(seen)])).toContain('cluster_slots_fail:16384\r\n');
    expect(infoText(shards(statusOf('b', 'a')))).toContain('cluster_state:ok\r\n');
  });

  it('does not offer replicas that are not connected', () => {
    const status = without(statusOf('a', 'a'), 'c');
    expect(replicasOf(topology(status)).map(({ name }) => name)).toEqual(['b']);
    expect(nodesText(shards(status), 5)).toMatch(/10\.0\.0\.3:6379@16379 slave,fail\? \w+ 0 0 7 disconnected/);
  });

  it('lists itself, with its listening address, when it is not a member', () => {
    const alone = statusOf('x', '', { peers: [] });
    expect(topology(alone).self).toMatchObject({ name: 'x', host: '127.0.0.1', port: 7000, isLeader: false });
  });

  it('does not offer a non-member for reads, because its data goes stale', () => {
    const seen = topology(statusOf('x', ''));
    expect(seen.nodes.map(({ name }) => name)).toEqual(['x', 'a', 'b', 'c']);
    expect(seen.master.name).toBe('a');
    expect(replicasOf(seen).map(({ name }) => name)).toEqual(['b', 'c']);
  });

  it('picks the plain or TLS port, and skips nodes that the client cannot reach', () => {
    const status = statusOf('b', 'a');
    expect(topology(status, PORT_OF.secure).master).toMatchObject({ name: 'a', port: 6380 });
    const withoutTls = (name: string) =>
      status.peers.map((peer) =>
        peer.id === name ? { ...peer, clientAddress: { ...peer.clientAddress, tlsPort: 0 } } : peer,
      );
    expect(topology({ ...status, peers: withoutTls('a') }, PORT_OF.secure).master.name).toBe('b');
    expect(topology({ ...status, peers: withoutTls('a') }).master.name).toBe('a');
    expect(replicasOf(topology({ ...status, peers: withoutTls('c') }, PORT_OF.secure)).map(({ name }) => name)).toEqual(
      ['b'],
    );
  });
});
