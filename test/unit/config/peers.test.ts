import { describe, expect, it } from 'vitest';
import { problemWithPeers } from '../../../src/config/peers.js';

const A = { id: 'a', address: 'hosta:7000' };
const B = { id: 'b', address: 'hostb:7000' };

describe('the list of peers', () => {
  it('has no problem if it is valid', () => {
    expect(problemWithPeers([A, B], 'b')).toBeUndefined();
  });

  it.each([
    ['this node, c, is not among them', [A, B], 'c'],
    ['node a is there twice', [A, B, { ...A, address: 'x:1' }], 'b'],
    ['nodes a and c have the same address', [A, B, { ...A, id: 'c' }], 'a'],
    ['node-id must say which of them this node is', [A, B], ''],
    ["'x y' is no node id", [{ ...A, id: 'x y' }], 'a'],
    ["'hosta' is no address of node a: host:port", [{ ...A, address: 'hosta' }], 'a'],
  ])('%s', (problem, peers, own) => {
    expect(problemWithPeers(peers, own)).toContain(problem);
  });
});
