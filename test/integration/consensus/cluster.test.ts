/** Consensus nodes over real sockets: elections, membership changes and WAIT. */
import { afterEach, describe, expect, it } from 'vitest';
import { freePort } from '../../support/free-port.js';
import { MiniNode, type Place } from '../../support/peers/mini-node.js';
import { waitFor } from '../../support/wait.js';

const TIMEOUT_MS = 120_000;
const nodes = new Map<string, MiniNode>();
let places: Place[] = [];

afterEach(() => {
  for (const node of nodes.values()) node.close();
  nodes.clear();
});

async function begin(...ids: string[]): Promise<MiniNode[]> {
  places = await Promise.all(
    ['a', 'b', 'c', 'd'].map(async (id) => ({ id, address: `127.0.0.1:${await freePort()}` })),
  );
  const known = places.filter(({ id }) => ids.includes(id));
  await Promise.all(ids.map((id) => start(id, known, ids)));
  await waitFor(() => ids.every((id) => leaderOf(ids) !== undefined && node(id).status.leader === leaderOf(ids)?.id));
  return ids.map(node);
}

async function start(id: string, known: readonly Place[], voters: readonly string[]): Promise<void> {
  const one = new MiniNode(id, known, voters);
  nodes.set(id, one);
  await one.listen();
}

function node(id: string): MiniNode {
  return nodes.get(id) as MiniNode;
}

function leaderOf(ids: Iterable<string> = nodes.keys()): MiniNode | undefined {
  return [...ids].map(node).find(({ status }) => status.role === 'leader');
}

function leader(): MiniNode {
  return leaderOf() as MiniNode;
}

function follower(): MiniNode {
  return [...nodes.values()].find(({ id, status }) => id !== leader().id && status.leader === leader().id) as MiniNode;
}

function addressOf(id: string): string {
  return places.find((place) => place.id === id)?.address as string;
}

describe('a cluster', { timeout: TIMEOUT_MS }, () => {
  it('elects a leader and replicates its writes', async () => {
    const all = await begin('a', 'b', 'c');
    leader().write(500);
    await waitFor(() => all.every(({ applied }) => applied >= 500));
    expect(new Set(all.map(({ status }) => status.leader)).size).toBe(1);
  });

  it('transfers leadership on a request to any node', async () => {
    await begin('a', 'b', 'c');
    const heir = follower().id;
    expect(await follower().administer({ action: 'transfer', target: heir })).toBeUndefined();
    expect(leader().id).toBe(heir);
    await waitFor(() => [...nodes.values()].every(({ status }) => status.leader === heir));
    expect(await leader().administer({ action: 'transfer', target: 'z' })).toBe('ERR there is no voter z');
    expect(await follower().administer({ action: 'transfer', target: 'z' })).toBe('ERR there is no voter z');
  });

  it('adds a node and distributes its address through the log', async () => {
    await begin('a', 'b', 'c');
    leader().write(300);
    const [known] = [places.filter(({ id }) => id !== 'd')];
    await start('d', [...(known as Place[]), { id: 'd', address: addressOf('d') }], ['a', 'b', 'c']);
    const add = { action: 'add', id: 'd', address: addressOf('d'), asVoter: true } as const;
    expect(await follower().administer(add)).toBeUndefined();
    expect(leader().status.membership.voters).toEqual(['a', 'b', 'c', 'd']);
    await waitFor(() => ['a', 'b', 'c'].every((id) => node(id).peers.isConnected('d')));
    await waitFor(() => node('d').applied === leader().applied);
    expect(node('d').status.membership.addresses).toEqual({ d: addressOf('d') });
    expect(await leader().administer(add)).toBe('ERR node d is there already');
    expect(await leader().administer({ action: 'transfer', target: 'd' })).toBeUndefined();
    expect(node('d').status.role).toBe('leader');
  });

  it('adds a learner and promotes it later', async () => {
    await begin('a', 'b');
    await start('d', [...places.filter(({ id }) => id !== 'c')], ['a', 'b']);
    const add = { action: 'add', id: 'd', address: addressOf('d'), asVoter: false } as const;
    expect(await leader().administer(add)).toBeUndefined();
    expect(leader().status.membership.learners).toEqual(['d']);
    expect(await follower().administer({ action: 'promote', id: 'd' })).toBeUndefined();
    expect(leader().status.membership.voters).toEqual(['a', 'b', 'd']);
    expect(await leader().administer({ action: 'promote', id: 'd' })).toBe('ERR node d is a voter already');
    expect(await leader().administer({ action: 'promote', id: 'z' })).toBe('ERR there is no node z');
    const again = { ...add, id: 'e' };
    expect(await leader().administer(again)).toBe(`ERR '${addressOf('d')}' is the address of node d`);
  });

  it('promotes a node once it has caught up, even after a leader change', async () => {
    await begin('a', 'b', 'c');
    const add = { action: 'add', id: 'd', address: addressOf('d'), asVoter: true } as const;
    const added = leader().administer(add);
    await waitFor(() => [...nodes.values()].every(({ status }) => status.membership.nominees?.includes('d') === true));
    const heir = follower().id;
    expect(await leader().administer({ action: 'transfer', target: heir })).toBeUndefined();
    expect(await added).toBe('node d votes as soon as it has caught up');
    leader().write(300);
    await start('d', places, ['a', 'b', 'c']);
    await waitFor(() => [...nodes.values()].every(({ status }) => status.membership.voters.includes('d')));
    expect(leader().status.membership).toMatchObject({ voters: ['a', 'b', 'c', 'd'], learners: [] });
    expect(leader().status.membership.nominees).toBeUndefined();
  });

  it('removes a node, which logs it and stops campaigning', async () => {
    await begin('a', 'b', 'c');
    const gone = follower();
    const other = [...nodes.values()].find(({ id }) => id !== gone.id && id !== leader().id) as MiniNode;
    expect(await other.administer({ action: 'remove', id: gone.id })).toBeUndefined();
    await waitFor(() => gone.duties.isRemoved);
    expect(gone.lines.filter((line) => line.startsWith('this node was removed from the cluster')).length).toBe(1);
    const { term } = gone.status;
    leader().write(10);
    await waitFor(() => other.applied === leader().applied);
    expect(gone.status.term).toBe(term);
    // It comes back when it is added again.
    const add = { action: 'add', id: gone.id, address: addressOf(gone.id), asVoter: true } as const;
    expect(await leader().administer(add)).toBeUndefined();
    await waitFor(() => !gone.duties.isRemoved && gone.applied === leader().applied);
  });

  it('removes its leader and elects another', async () => {
    await begin('a', 'b', 'c');
    const old = leader();
    expect(await old.administer({ action: 'remove', id: old.id })).toBeUndefined();
    await waitFor(() => old.duties.isRemoved && leaderOf(['a', 'b', 'c'].filter((id) => id !== old.id)) !== undefined);
    expect(leader().status.membership.voters).not.toContain(old.id);
  });

  it('removes no voter that the quorum needs', async () => {
    await begin('a', 'b', 'c');
    const [first, dead] = [leader(), follower()];
    dead.close();
    nodes.delete(dead.id);
    const silence = () => first.status.peers.find(({ id }) => id === dead.id)?.silentTicks ?? Number.POSITIVE_INFINITY;
    await waitFor(() => silence() > 3);
    for (const { id } of nodes.values()) {
      const refusal = `ERR without node ${id}, 2 of 2 voters would be needed; can't be reached: ${dead.id}`;
      expect(await leader().administer({ action: 'remove', id })).toBe(refusal);
    }
    expect(await leader().administer({ action: 'remove', id: dead.id })).toBeUndefined();
    expect(leader().status.membership.voters).toEqual([...nodes.keys()].sort());
  });

  it('ignores removal notices that are stale or from unknown nodes', async () => {
    const [a] = (await begin('a', 'b', 'c')) as [MiniNode];
    expect(a.duties.take('b', { kind: 'removed', index: a.status.membershipIndex })).toBe(true);
    expect(a.duties.take('z', { kind: 'removed', index: 1e9 })).toBe(true);
    expect(a.duties.isRemoved).toBe(false);
  });

  it('refuses invalid requests', async () => {
    await begin('a', 'b', 'c');
    const one = leader();
    expect(await one.administer({ action: 'remove', id: 'z' })).toBe('ERR there is no node z');
    expect(await one.administer({ action: 'add', id: 'x y', address: 'h:1', asVoter: true })).toContain(
      'is no node id',
    );
    expect(await one.administer({ action: 'add', id: 'x', address: 'h', asVoter: true })).toContain('is no address');
    node('a').duties.take('b', { kind: 'ask', number: 1, body: { what: 'admin', action: { action: 'x' } } });
  });

  it('answers WAIT on any node', async () => {
    await begin('a', 'b', 'c');
    leader().write(20);
    expect(await leader().wait(2, 0)).toBe(2);
    await waitFor(() => follower().applied === leader().applied);
    expect(await follower().wait(2, 0)).toBe(2);
    const lost = follower();
    const other = [...nodes.values()].find(({ id }) => id !== lost.id && id !== leader().id) as MiniNode;
    lost.close();
    leader().write(20);
    await waitFor(() => leader().applied === leader().status.lastIndex);
    expect(await leader().wait(2, 300)).toBe(1);
    await waitFor(() => other.applied === leader().applied);
    expect(await other.wait(1, 0)).toBe(1);
    expect(await other.wait(2, 300)).toBe(1);
  });
});
