/** A server restarts with the shard count recorded in its log, on any machine. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type CreateServerOptions, createServer } from 'ringshard';
import { afterAll, expect, it } from 'vitest';

const dir = mkdtempSync(join(tmpdir(), 'ringshard-shards-'));
afterAll(() => rmSync(dir, { recursive: true }));

const LOG = {
  dir,
  appendonly: true,
  appenddirname: 'log',
  snapshotDirname: 'images',
  logSegmentSize: '1mb',
  logKeepSize: 0,
} satisfies CreateServerOptions;
const PATIENT = { timeout: 20_000 };
const isSnapshot = (name: string) => /^\d+-\d+\.rdb$/.test(name);

/** The value of `a`, and how many shards there are. */
async function readState(options: CreateServerOptions) {
  const server = await createServer(options);
  const client = server.client();
  const found = [await client.get('a'), await client.call('CONFIG', 'GET', 'shards')];
  await server.close();
  return found;
}

it('takes the shard count from the log and refuses a different one', async () => {
  const server = await createServer({ ...LOG, shards: 3 });
  const client = server.client();
  await client.set('a', 'b');
  await server.close();
  expect(await readState(LOG)).toEqual(['b', new Map([['shards', '3']])]);
  await expect(createServer({ ...LOG, shards: 2 })).rejects.toThrow('start with --shards 3');
});

it('keeps the shard count after log compaction', async () => {
  const server = await createServer(LOG);
  const client = server.client();
  const files = () => readdirSync(join(dir, LOG.appenddirname));
  const [first] = files();
  // The server retains two snapshots and the log since the older one.
  for (let i = 0; i < 2; i++) {
    for (let j = 0; j < 3; j++) await client.set('long', 'x'.repeat(900_000));
    await client.call('BGREWRITEAOF');
    await expect.poll(() => readdirSync(join(dir, LOG.snapshotDirname)).filter(isSnapshot).length, PATIENT).toBe(i + 1);
  }
  await expect.poll(files, PATIENT).not.toContain(first);
  await server.close();
  expect(await readState(LOG)).toEqual(['b', new Map([['shards', '3']])]);
});
