import { describe, expect, it } from 'vitest';
import { UdpGuard } from '../../../../../src/acceptor/sockets/udp/guard.js';

const settings = { replyFactor: 3, rate: 5, trustLoopback: true, time: 1_700_000_000_000 };

function guardWith(changes: Partial<typeof settings> = {}): { guard: UdpGuard; now: typeof settings } {
  const now = { ...settings, ...changes };
  const guard = new UdpGuard({
    replyFactor: () => now.replyFactor,
    rate: () => now.rate,
    trustLoopback: () => now.trustLoopback,
    now: () => now.time,
  });
  return { guard, now };
}

describe('an address', () => {
  it('is verified while it has an open connection', () => {
    const { guard } = guardWith();
    expect(guard.isVerified('192.0.2.1')).toBe(false);
    guard.opened('192.0.2.1');
    guard.opened('::ffff:192.0.2.1');
    guard.closed('192.0.2.1');
    expect(guard.isVerified('::ffff:192.0.2.1')).toBe(true);
    expect(guard.isVerified('192.0.2.2')).toBe(false);
    guard.closed('192.0.2.1');
    expect(guard.isVerified('192.0.2.1')).toBe(false);
  });

  it('on loopback is verified only if trustLoopback is set', () => {
    expect(guardWith().guard.isVerified('127.0.0.1')).toBe(true);
    expect(guardWith().guard.isVerified('::1')).toBe(true);
    expect(guardWith({ trustLoopback: false }).guard.isVerified('127.0.0.1')).toBe(false);
  });

  it('is rate-limited per second', () => {
    const { guard, now } = guardWith();
    const admitted = () => Array.from({ length: 20 }, () => guard.admits('192.0.2.1')).filter(Boolean).length;
    expect(admitted()).toBe(5);
    expect(guard.admits('192.0.2.9')).toBe(true);
    now.time += 1000;
    expect(admitted()).toBe(5);
    now.rate = 0;
    expect(admitted()).toBe(20);
  });

  it('gets replies of at most replyFactor times the request size', () => {
    expect(guardWith().guard.maxReplyBytes(20)).toBe(60);
  });
});

it('uses constant memory for any number of addresses', () => {
  const { guard } = guardWith();
  let admitted = 0;
  // With more addresses than counters, addresses share counters and the limit still applies.
  for (let round = 0; round < 10; round++) {
    for (let i = 0; i < 100_000; i++) if (guard.admits(`10.${i >> 16}.${(i >> 8) & 255}.${i & 255}`)) admitted++;
  }
  expect(admitted).toBeLessThanOrEqual(65536 * 5);
});
