/** Tags and leases against their model: with one shard and several, with and without a log, and through restarts. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'ringshard';
import { expect, it, onTestFailed, onTestFinished } from 'vitest';
import { Random } from '../../support/random.js';
import { RawClient } from '../../support/raw-client.js';
import { SEED, sized } from '../../support/seed.js';
import { waitFor } from '../../support/wait.js';
import { TagModel } from './model.js';
import { play, SHORT_MAX_MS } from './play.js';

const ROUNDS = Number(process.env.ROUNDS ?? 3);
const MOVES = sized(400);
/** So far ahead that the machine's clock does not catch up at a restart. */
const START = Date.UTC(2100, 0);

it.each([
  { shards: [1], appendonly: false },
  { shards: [4, 2], appendonly: false },
  { shards: [1, 3], appendonly: true },
  { shards: [4, 1], appendonly: true },
])('agree with the model: %j', async ({ shards, appendonly }) => {
  onTestFailed(() => console.error(`replay: SEED=${SEED} ROUNDS=${ROUNDS} npx vitest run test/fuzz/tags`));
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-tags-'));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  const [random, model, tokens] = [new Random(SEED + (shards[0] as number)), new TagModel(START), []];
  for (let round = 0; round < ROUNDS; round++) {
    await using server = await createServer({
      dir,
      appendonly,
      save: '3600 1',
      shards: shards[round % shards.length] as number,
    });
    server.clock.freeze();
    // A log keeps the time.
    if (!appendonly) server.clock.set(new Date(model.now));
    const client = await RawClient.open(server.port);
    const table = {
      random,
      model,
      tokens,
      call: client.call.bind(client),
      advance: (ms: number) => server.clock.advance(ms),
    };
    await client.call('SELECT', model.database);
    await play(table, MOVES / 2);
    await client.call(...(appendonly ? ['RAFT', 'SNAPSHOT'] : ['BGSAVE']));
    await play(table, MOVES / 2);
    if (round === ROUNDS - 1) {
      await client.call('FLUSHALL');
      await waitFor(async () => String(await client.call('INFO', 'memory')).includes('mem_tags:0\r\n'));
      expect(await client.call('DBSIZE')).toBe(0);
    }
    client.close();
    model.now += SHORT_MAX_MS;
    server.clock.advance(SHORT_MAX_MS);
    await server.client().set('time', 'is logged');
  }
});
