import { expect, it } from 'vitest';
import { isIndispensable } from '../../../../src/coordinator/topology/tolerance.js';
import type { PeerStatus } from '../../../../src/rings/messages/consensus.js';
import { statusOf } from '../../../support/consensus-status.js';

/** Node c is in two groups, whose leaders' last reports say that all is well. It knows this of node b in one of them. */
function partsOf(group: string, ofB: Partial<PeerStatus>) {
  const status = statusOf('c', 'a');
  const peersIn = (id: string) =>
    status.peers.map((peer) => (id === group && peer.id === 'b' ? { ...peer, ...ofB } : peer));
  const nodes = status.peers.map(({ id }) => ({ name: id, isVoter: true, isWorking: true }));
  const groups = {
    standing: {},
    membership: {},
    state: { id: 'home' },
    view: () => ({ groups: ['home', 'visited'].map((id) => ({ id, nodes, bins: [1] })) }),
    guests: { list: () => [{ group: 'visited', peers: peersIn('visited') }] },
  };
  return { groups, cluster: { status: { ...status, peers: peersIn('home') } } } as never;
}

it.each(['home', 'visited'])('a node stays for its group "%s" although the last report misses no voter', (group) => {
  const known = [{}, { isConnected: false }, { mayBeBlank: true }, { isVoter: false }];
  expect(known.map((ofB) => isIndispensable(partsOf(group, ofB)))).toEqual([false, true, true, true]);
});
