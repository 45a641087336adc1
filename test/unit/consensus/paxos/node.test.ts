import { describe, expect, it } from 'vitest';
import { NO_BYTES } from '../../../../src/consensus/paxos/bytes.js';
import { nodesOf } from '../../../../src/consensus/paxos/configuration.js';
import { PaxosGroup, TIMEOUT_MS } from '../../../support/paxos-group.js';

const ABC = ['a', 'b', 'c'];
const GET = { op: 'get' } as const;
const COUNT = { op: 'count' } as const;
const DELETE = { op: 'delete' } as const;

function typesSentBy(group: PaxosGroup, id: string, action: () => void) {
  group.step(3);
  group.sent.length = 0;
  action();
  return [...new Set(group.sent.filter(({ from }) => from === id).map(({ type }) => type))];
}

const sizes = (group: PaxosGroup) => ABC.map((id) => group.stores.get(id)?.registers.size);

describe('a change', () => {
  it('needs no prepare at the node that has made the last one', () => {
    const group = new PaxosGroup(ABC);
    const count = (id: string) => typesSentBy(group, id, () => group.run(id, 'k', COUNT));
    expect(['a', 'a', 'b', 'a'].map(count)).toEqual([
      ['prepare', 'accept'],
      ['accept'],
      ['prepare', 'accept'],
      ['prepare', 'accept'],
    ]);
  });

  it.each([COUNT, GET])('keeps its round while the machine is spent, as does a read: %j', (command) => {
    const group = new PaxosGroup(ABC);
    const replies: unknown[] = [];
    group.node('a').submit('k', command, command === GET, (_failure, reply) => replies.push(reply));
    group.step();
    group.isSpent = true;
    group.step(5);
    expect(replies).toEqual([]);
    group.isSpent = false;
    group.sent.length = 0;
    group.step(5);
    expect(replies).toEqual(['']);
    expect(group.sent.filter(({ type }) => type === 'prepare' || type === 'read')).toEqual([]);
  });

  it('waits only briefly for a proposer that dies between its phases', () => {
    const group = new PaxosGroup(ABC);
    group.node('a').submit('k', COUNT, false, () => {});
    group.step(2);
    group.down.add('a');
    const { reply, ms } = group.run('b', 'k', COUNT);
    expect(reply).toBe('');
    expect(ms).toBeLessThan(20);
  });

  it('runs once if another proposer has finished it', () => {
    const group = new PaxosGroup(ABC);
    const replies: unknown[] = [];
    group.passes = (message, to) => message.type !== 'accept' || to === 'b';
    group.node('a').submit('k', COUNT, false, (_, reply) => replies.push(reply));
    group.step(3);
    group.down.add('a');
    group.step();
    group.passes = () => true;
    expect(group.run('b', 'k', COUNT).reply).toBe('1');
    group.down.clear();
    group.step(500);
    expect([...replies, group.run('c', 'k', GET).reply]).toEqual(['', '2']);
  });

  it('fails as unavailable before its value is sent, and as unknown after', () => {
    const group = new PaxosGroup(ABC);
    group.run('a', 'owned', COUNT);
    group.down.add('b').add('c');
    expect(group.run('a', 'other', COUNT)).toEqual({ reply: 'unavailable', ms: TIMEOUT_MS });
    expect(group.run('a', 'owned', COUNT)).toEqual({ reply: 'unknown', ms: TIMEOUT_MS });
  });

  it('gets its turn at every node that competes for a key', () => {
    const group = new PaxosGroup(ABC);
    const waits: number[] = [];
    const repeat = (id: string, began = group.now) =>
      group.node(id).submit('k', COUNT, false, () => {
        waits.push(group.now - began);
        repeat(id);
      });
    for (const id of ABC) repeat(id);
    group.step(2000);
    expect(waits.length).toBeGreaterThan(300);
    expect(Math.max(...waits)).toBeLessThan(40);
    for (const id of ABC) expect(group.node(id).counters.slowChanges).toBeGreaterThan(50);
  });
});

describe('a read', () => {
  it('writes nothing, and sends nothing under a lease', () => {
    const group = new PaxosGroup(ABC);
    group.run('a', 'k', COUNT);
    const read = () => typesSentBy(group, 'b', () => expect(group.run('b', 'k', GET).reply).toBe('1'));
    expect([read(), read(), read()]).toEqual([['read'], ['lease'], []]);
  });

  it('asks a quorum again after a suspend, although the monotonic clock has not moved', () => {
    const group = new PaxosGroup(ABC);
    group.run('a', 'k', COUNT);
    const read = () => typesSentBy(group, 'b', () => group.run('b', 'k', GET));
    expect([read(), read(), read()]).toEqual([['read'], ['lease'], []]);
    group.suspendedMs = 3000;
    expect(read()).toEqual(['lease']);
  });

  it("delays another node's write by the lease, but not its own", () => {
    const group = new PaxosGroup(ABC);
    group.run('a', 'k', COUNT);
    const writeAfterReads = (reader: string) => {
      for (let i = 0; i < 3; i++) group.run(reader, 'k', GET);
      return group.run('a', 'k', COUNT).ms;
    };
    expect(writeAfterReads('a')).toBeLessThan(5);
    expect(writeAfterReads('b')).toSatisfy((ms: number) => ms > 16 && ms < 30);
    expect(group.run('b', 'k', GET).reply).toBe('3');
  });
});

describe('a tombstone', () => {
  it('stays while a member is down, as does that of an expired value', () => {
    const group = new PaxosGroup(ABC);
    group.run('a', 'k', COUNT);
    group.run('a', 'expiring', { op: 'append', word: 'w', lifeMs: 500 });
    group.step(3);
    group.down.add('c');
    group.run('a', 'k', DELETE);
    group.step(10_000);
    expect(sizes(group)).toEqual([2, 2, 2]);
    group.down.clear();
    group.step(20_000);
    expect(sizes(group)).toEqual([0, 0, 0]);
  });

  it('stays while a member that has missed it would accept an older ballot', () => {
    const group = new PaxosGroup(ABC);
    group.passes = ({ type }, to) => to !== 'c' || (type !== 'prepare' && type !== 'accept');
    group.run('a', 'k', COUNT);
    group.run('a', 'k', DELETE);
    group.step(10_000);
    expect(sizes(group)).toEqual([1, 1, 0]);
  });

  it('is not removed by a late order that was meant for an earlier one', () => {
    const group = new PaxosGroup(ABC);
    group.run('a', 'k', DELETE);
    group.step(3);
    const forget = { type: 'forget', number: 1, key: 'k', ballot: 0, content: NO_BYTES } as const;
    group.node('b').take('a', { epoch: 1, seat: 1, store: 0, configuration: undefined, messages: [forget] });
    expect(sizes(group)).toEqual([1, 1, 1]);
  });
});

describe('the voters', () => {
  const voters = ({ configuration }: PaxosGroup) => nodesOf(configuration, configuration.voters);

  it('can all be replaced, and the old ones end up empty', () => {
    const group = new PaxosGroup(ABC, ['d', 'e']);
    group.run('a', 'k', COUNT);
    group.changeTo({ voters: ['d', 'e'], learners: [] });
    expect([voters(group), sizes(group)]).toEqual([
      ['d', 'e'],
      [0, 0, 0],
    ]);
    for (const id of ABC) group.down.add(id);
    expect(group.run('e', 'k', GET).reply).toBe('1');
  });

  it('start their ballots above all promises of the former ones', () => {
    const group = new PaxosGroup(ABC, ['d']);
    const prepare = { type: 'prepare', number: 1, key: 'k', ballot: 9000, content: NO_BYTES } as const;
    for (const id of ['a', 'b'])
      group.node(id).take('c', { epoch: 1, seat: 3, store: 0, configuration: undefined, messages: [prepare] });
    group.changeTo({ voters: ['d', 'c'], learners: [] });
    group.run('d', 'k', COUNT);
    expect(group.sent.find(({ type }) => type === 'accept')).toMatchObject({
      ballot: expect.toSatisfy((ballot: number) => ballot > 9000),
    });
  });

  it('do not count a node with a new disk until it has a new seat', () => {
    const group = new PaxosGroup(ABC);
    group.down.add('c');
    group.run('a', 'k', COUNT);
    group.start('b');
    group.down.clear();
    group.down.add('a');
    expect(group.run('c', 'k', GET).reply).toBe('unavailable');
    group.down.clear();
    group.changeTo({ voters: ABC, learners: [] });
    group.down.add('a');
    expect([group.node('b').seat, group.run('c', 'k', GET).reply]).toEqual([4, '1']);
  });

  it("are not replaced on the word of a node that has lost its seat's registers", () => {
    const group = new PaxosGroup(ABC);
    group.start('b');
    group.start('c');
    group.changeTo({ voters: ABC, learners: [] });
    expect(group.configuration).toMatchObject({ voters: [1, 2, 3], nextVoters: [1, 4, 5] });
  });

  it('stay when a learner comes, which can propose and catch up', () => {
    const group = new PaxosGroup(ABC, ['d']);
    group.run('a', 'old', COUNT);
    group.changeTo({ voters: ABC, learners: ['d'] });
    expect([group.configuration.epoch, voters(group), group.run('d', 'new', COUNT).reply]).toEqual([2, ABC, '']);
    const results: boolean[] = [];
    group.node('d').catchUp((isDone) => results.push(isDone));
    group.step(20);
    expect([...(group.stores.get('d')?.registers.keys() ?? [])]).toEqual(['new', 'old']);
    group.down.add('a').add('b');
    group.node('d').catchUp((isDone) => results.push(isDone));
    group.step(TIMEOUT_MS + 20);
    expect(results).toEqual([true, false]);
  });
});
