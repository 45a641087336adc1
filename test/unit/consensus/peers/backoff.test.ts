import { describe, expect, it } from 'vitest';
import { Backoff } from '../../../../src/consensus/peers/outgoing.js';
import { formatAddress, parseAddress } from '../../../../src/rings/messages/peer-address.js';

describe('back-off', () => {
  it('waits twice as long each time, up to a second', () => {
    const longest = new Backoff(() => 1);
    const waits = Array.from({ length: 8 }, () => longest.next());
    expect(waits).toEqual([50, 100, 200, 400, 800, 1000, 1000, 1000]);
    longest.reset();
    expect(longest.next()).toBe(50);
  });

  it('jitters down to half of the delay', () => {
    const shortest = new Backoff(() => 0);
    expect(Array.from({ length: 6 }, () => shortest.next())).toEqual([25, 50, 100, 200, 400, 500]);
    expect(new Backoff(() => 0.5).next()).toBe(37.5);
  });
});

describe('addresses of nodes', () => {
  it.each(['host:7000', '10.0.0.1:1', '[::1]:65535', 'a-b.c_d.example:80'])('%s', (text) => {
    const address = parseAddress(text);
    expect(address && formatAddress(address)).toBe(text);
  });

  it.each(['', 'host', 'host:', ':7000', 'host:0', 'host:65536', '::1:7000', 'a b:1', '[::1:1', 'host:7000x'])(
    'rejects %j',
    (text) => {
      expect(parseAddress(text)).toBeUndefined();
    },
  );
});
