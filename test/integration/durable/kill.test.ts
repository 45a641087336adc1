/**
 * Kills a single node at random moments while clients write over every protocol. Acknowledged writes must survive;
 * unacknowledged ones are either intact or absent. Snapshots and log compaction run continuously, so some kills
 * interrupt them.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { check, Expected, openSetters, write } from '../../support/durable-writers.js';
import { freePort } from '../../support/free-port.js';
import { Random } from '../../support/random.js';
import { RawClient } from '../../support/raw-client.js';
import { SEED } from '../../support/seed.js';
import { type ServerProcess, startServer } from '../../support/server-process.js';

const ROUNDS = 4;
const LIMIT_MS = 120_000;

/** Takes snapshots in a loop until the server dies. Resolves after the first. */
async function takeSnapshots(server: ServerProcess): Promise<void> {
  const client = await RawClient.open(server.port);
  const take = () => client.call('RAFT', 'SNAPSHOT');
  const goOn = (): Promise<void> => take().then(goOn, () => {});
  expect(await take()).toBe('OK');
  void goOn();
}

it('keeps every acknowledged write across kill -9', { timeout: LIMIT_MS }, async () => {
  const random = new Random(SEED);
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-kill-'));
  const [memcached, http] = [await freePort(), await freePort()];
  const options = {
    dir,
    appendonly: 'yes',
    appendfsync: 'always',
    shards: 2,
    'memcached-item-size-max': '8m',
    'memcached-port': memcached,
    'http-port': http,
    'log-segment-size': '1mb',
    'log-keep-size': 0,
  };
  const expected = new Expected();
  const written = new Map<string, number>();
  let restored = 0;
  let server: ServerProcess | undefined;
  try {
    for (let round = 0; round <= ROUNDS; round++) {
      server = await startServer(options);
      await check(server, expected);
      if (server.output.includes('data was loaded from a snapshot')) restored++;
      if (round === ROUNDS) break;
      const setters = await openSetters(server, memcached, http);
      const writers = setters.map(async ([name, set]) => {
        const count = await write(name, expected, random, set);
        written.set(name, (written.get(name) ?? 0) + count);
      });
      await takeSnapshots(server);
      await sleep(300 + random.below(700));
      await server.kill();
      await Promise.all(writers);
    }
  } catch (error) {
    throw new Error(`seed ${SEED}: ${(error as Error).message}`, { cause: error });
  } finally {
    await server?.kill();
    rmSync(dir, { recursive: true, force: true });
  }
  expect(restored).toBeGreaterThan(0);
  for (const [name, count] of written) expect(count, name).toBeGreaterThan(ROUNDS);
});
