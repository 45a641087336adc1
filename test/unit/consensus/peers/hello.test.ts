import { describe, expect, it } from 'vitest';
import { Malformed } from '../../../../src/consensus/peers/frame.js';
import {
  encodeHello,
  type Hello,
  helloTo,
  NO_GUEST,
  problemWith,
  readHello,
  readRefusal,
} from '../../../../src/consensus/peers/hello.js';
import { addFrame, framesOf, readFrames } from '../../../support/peers/wire.js';

const OWN = {
  cluster: 'c1',
  from: 'b',
  address: 'hostb:7001',
  client: { host: 'hostb', port: 6379, tlsPort: 0, hostname: '' },
  level: 11,
  maxLevel: 12,
};
const HELLO: Hello = {
  cluster: 'c1',
  from: 'a',
  to: 'b',
  address: '[::1]:7000',
  client: { host: 'fe80::1', port: 6379, tlsPort: 6380, hostname: 'a.example' },
  isOwnWish: true,
  level: 11,
  maxLevel: 12,
};

/** As release 0.5.0 sends it. */
const SENT = {
  ...{ ...HELLO, client: '[fe80::1]:6379', clientTlsPort: 6380, clientHostname: 'a.example' },
  ...{ answers: true, streams: true, withdraws: true, compressesLong: true },
};

describe('the handshake', () => {
  it('round-trips a hello', () => {
    const [frame] = readFrames(framesOf((batch) => addFrame(batch, 1, encodeHello(HELLO))));
    expect(readHello(frame?.body as Uint8Array)).toEqual(HELLO);
  });

  it('is that of release 0.5.0, and tells an earlier one', () => {
    expect(JSON.parse(Buffer.from(encodeHello(HELLO)).toString())).toEqual(SENT);
    const earlier = readHello(Buffer.from(JSON.stringify({ ...SENT, compressesLong: undefined })));
    expect(problemWith(earlier, { own: OWN })).toMatch(/^node a runs a release before 0.5.0: upgrade all nodes/);
  });

  it('accepts a matching hello', () => {
    expect(problemWith(HELLO, { own: OWN })).toBeUndefined();
    expect(problemWith(HELLO, { own: OWN }, 'a')).toBeUndefined();
  });

  it('refuses a node with another log, once both know theirs', () => {
    const own = { ...OWN, group: '00000001' };
    for (const group of ['', own.group]) expect(problemWith({ ...HELLO, group }, { own })).toBeUndefined();
    expect(problemWith({ ...HELLO, group: '00000002' }, { own: OWN })).toBeUndefined();
    expect(problemWith({ ...HELLO, group: '00000002' }, { own })).toMatch(/log of group 00000002, .* that of 00000001/);
  });

  it('lets only a guest take a connection for its group', () => {
    const [resident, guest] = [
      { ...OWN, group: '00000001' },
      { ...OWN, address: 'hostb:7001/00000002', group: '00000002' },
    ];
    const hello = helloTo({ id: 'b', address: guest.address }, { ...HELLO, group: '00000002' });
    expect(problemWith(hello, { own: guest })).toBeUndefined();
    for (const own of [resident, OWN]) expect(problemWith(hello, { own })).toBe(NO_GUEST);
  });

  it('refuses a node that does not know its group, where that could be any', () => {
    const own = { ...OWN, group: '00000001' };
    expect(problemWith(HELLO, { own, hasGuests: true })).toMatch(/does not know its group/);
    expect(problemWith({ ...HELLO, group: own.group }, { own, hasGuests: true })).toBeUndefined();
  });

  it.each([
    [{ cluster: 'c2' }, undefined, "node a belongs to cluster 'c2', node b to 'c1'"],
    [{ from: 'b' }, undefined, 'there are two nodes with the id b'],
    [{ to: 'c' }, undefined, 'node a expects node c where node b is'],
    [{}, 'c', 'node a is where node c should be'],
    [{ level: 1, maxLevel: 11 }, undefined, undefined],
    [{ level: 12, maxLevel: 19 }, undefined, undefined],
    [{ level: 9, maxLevel: 9 }, undefined, 'node a has max-feature-level 9: remove that option'],
    [
      { level: 1, maxLevel: 10 },
      undefined,
      'the cluster is at feature level 11, but node a supports only level 10: upgrade that node, or raise its max-feature-level',
    ],
    [
      { level: 13, maxLevel: 13 },
      undefined,
      'the cluster is at feature level 13, but node b supports only level 12: upgrade that node, or raise its max-feature-level',
    ],
  ])('refuses %j', (change, expected, problem) => {
    expect(problemWith({ ...HELLO, ...change }, { own: OWN }, expected)).toBe(problem);
  });

  it.each([
    ['no JSON', '{'],
    ['nothing', 'null'],
    ['a number', '5'],
    ['no id', JSON.stringify({ ...SENT, from: '' })],
    ['an id with a blank', JSON.stringify({ ...SENT, to: 'a b' })],
    ['no cluster', JSON.stringify({ ...SENT, cluster: undefined })],
    ['a line break in the cluster name', JSON.stringify({ ...SENT, cluster: 'a\nb' })],
    ['no address', JSON.stringify({ ...SENT, address: 'host' })],
    ['an invalid client address', JSON.stringify({ ...SENT, client: 'a b' })],
    ['an invalid client port', JSON.stringify({ ...SENT, clientTlsPort: '6380' })],
    ['an invalid isOwnWish', JSON.stringify({ ...SENT, isOwnWish: 1 })],
    ['no level', JSON.stringify({ ...SENT, level: '2' })],
    ['no highest level', JSON.stringify({ ...SENT, maxLevel: 0 })],
  ])('rejects a hello with %s', (_, text) => {
    expect(() => readHello(Buffer.from(text))).toThrow(Malformed);
  });

  it('shows a refusal in one line', () => {
    expect(readRefusal(Buffer.from('no\nreally'))).toBe('no?really');
  });
});
