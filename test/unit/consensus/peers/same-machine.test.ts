import { networkInterfaces } from 'node:os';
import { expect, it } from 'vitest';
import { isOnThisMachine } from '../../../../src/consensus/peers/same-machine.js';
import { formatAddress } from '../../../../src/rings/messages/peer-address.js';

it('knows the addresses of this machine', () => {
  const own = Object.values(networkInterfaces()).flatMap((all) => all ?? []);
  for (const { address: host } of own) expect(isOnThisMachine(formatAddress({ host, port: 1 }))).toBe(true);
  for (const here of ['localhost:1', '127.0.0.2:1']) expect(isOnThisMachine(here)).toBe(true);
  for (const elsewhere of ['192.0.2.1:1', 'example.com:1', '[2001:db8::1]:1', '']) {
    expect(isOnThisMachine(elsewhere)).toBe(false);
  }
});
