/** Shards that begin on the main thread move to their own amid their work. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Logger } from '../../dist/base/logger/index.js';
import { configOf, LiveConfig } from '../../dist/config/index.js';
import { Server } from '../../dist/lifecycle/server.js';
import { DutyCycle } from '../../dist/shards/duty-cycle.js';
import { RawClient } from '../support/raw-client.js';

it.each([false, true])('jobs, long values and saves go on, with appendonly %s', async (appendonly) => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-'));
  const leave = vi.spyOn(DutyCycle.prototype, 'leave');
  const { config } = configOf({
    port: 0,
    bind: '127.0.0.1',
    httpPort: 0,
    memcachedPort: 0,
    shards: 2,
    dir,
    appendonly,
  });
  const log = new Logger({ write: () => {} });
  const server = await Server.start({ config: new LiveConfig(config), log, deferral: { busyMs: 0, withLog: true } });
  onTestFinished(async () => {
    await server.stop({ isForced: true });
    leave.mockRestore();
    rmSync(dir, { recursive: true });
  });
  const repeat = async (step: (client: RawClient, round: number) => Promise<void>) => {
    const client = await RawClient.open(server.listeners.addresses[0]?.port as number);
    for (let round = 1, roundsOnThreads = 0; roundsOnThreads < 2; round++) {
      await step(client, round);
      if (leave.mock.results.filter(({ value }) => value).length === 2) roundsOnThreads++;
    }
    client.close();
  };
  await Promise.all([
    repeat(async (client, round) => {
      await client.call('SETBIT', 'bits', `${2 ** 27 - round}`, '1');
      await client.call('BITOP', 'NOT', '{bits}not', 'bits');
      expect(await client.call('BITCOUNT', '{bits}not')).toBe(2 ** 27 - round);
    }),
    repeat(async (client, round) => {
      const value = `${round % 10}`.repeat(3_000_000);
      await client.call('SET', 'long', value);
      expect((await client.call('GET', 'long')) === value).toBe(true);
    }),
    repeat(async (client) => expect(await client.call('SAVE')).toBe('OK')),
  ]);
});
