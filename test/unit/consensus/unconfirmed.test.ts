import { expect, it } from 'vitest';
import type { CallBody } from '../../../src/consensus/group/calls.js';
import { UnconfirmedPeers } from '../../../src/consensus/group/unconfirmed.js';

it('doubts a peer from each new connection until it answers that it is not blank', () => {
  const answers: (CallBody | undefined)[] = [undefined, { isBlank: true }, { isBlank: false }];
  let questions = 0;
  const peers = new UnconfirmedPeers((_to, _body, _until, done) => done(answers[questions++]));
  peers.connected('b', true);
  const seen = [0, 1, 1000, 2000, 3000].map((now) => {
    peers.work(now);
    return [questions, peers.has('b')];
  });
  expect(seen).toEqual([
    [1, true],
    [1, true],
    [2, true],
    [3, false],
    [3, false],
  ]);
  peers.connected('b', true);
  expect(peers.has('b')).toBe(true);
  peers.connected('b', false);
  peers.work(4000);
  expect(questions).toBe(3);
});
