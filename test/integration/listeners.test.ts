/** Clients that wait for a change hear of it without a later write or heartbeat. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { InProcessClient } from '../../dist/acceptor/clients/in-process/client.js';
import { type Mode, Racers } from '../support/racers.js';
import { waitFor } from '../support/wait.js';

const KEYS = 16;
const MODES: Mode[] = [
  { shards: 4 },
  { shards: 4, appendonly: true },
  { shards: 4, role: 'leader' },
  { shards: 4, role: 'follower' },
  { shardCounts: [2, 3, 4], role: 'follower' },
];

it.each(MODES)('frees expired keys while writes go to one shard only, with %j', async (mode) => {
  const racers = await Racers.start(mode);
  onTestFinished(() => racers.close());
  const { control } = racers;
  for (let key = 1; key <= KEYS; key++) {
    await control.call(['SET', key, 1, 'PX', 10]);
    await waitFor(async () => {
      await control.call(['INCR', 'busy']);
      return String(await control.call(['INFO', 'stats'])).includes(`expired_keys:${key}\r`);
    });
  }
  expect(await control.call(['DBSIZE'])).toBe(1);
});

describe('a follower', () => {
  const TICK_MS = 500;
  /** If a round had to wait for a tick, they would take more than three times the limit. */
  const ROUNDS = 200;
  const LIMIT_MS = 30_000;
  let racers: Racers;
  let writer: InProcessClient;

  beforeAll(async () => {
    racers = await Racers.start({ role: 'follower', shards: 2, clusterTick: TICK_MS });
    writer = new InProcessClient(racers.leader.server.parts);
  }, 90_000);
  afterAll(() => racers.close());

  it('serves a blocked client after a write at the leader', { timeout: LIMIT_MS }, async () => {
    for (let round = 0; round < ROUNDS; round++) {
      const popped = racers.client(0).call(['BLPOP', 'list', 0]);
      await waitFor(() => racers.node.server.parts.dispatcher.awaited.hasListeners);
      await writer.call(['RPUSH', 'list', round]);
      expect(String(await popped)).toBe(`list,${round}`);
    }
  });

  it('invalidates a key after a write at the leader', { timeout: LIMIT_MS }, async () => {
    const { tracking } = racers.node.server.parts;
    await racers.control.call(['CLIENT', 'TRACKING', 'ON']);
    for (let round = 0; round < ROUNDS; round++) {
      await racers.control.call(['GET', 'key']);
      await waitFor(() => tracking.counts.keys === 1);
      await writer.call(['SET', 'key', round]);
      await waitFor(() => tracking.counts.keys === 0);
    }
    expect(String(await racers.control.call(['GET', 'key']))).toBe(`${ROUNDS - 1}`);
  });
});
