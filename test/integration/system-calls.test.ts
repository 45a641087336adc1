/** The reads and writes that a request costs the whole process, as Linux counts them. Waking the acceptor is a write. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { useServers } from '../support/servers.js';

const servers = useServers();
const REQUESTS = 101;
/** `npm run test:io-threads` would give the client to an I/O thread, which adds a wake-up in each direction. */
const ON_MAIN_THREAD = { 'io-threads': 1 };

function callsOf(pid: number): { readonly reads: number; readonly writes: number } {
  const text = readFileSync(`/proc/${pid}/io`, 'latin1');
  return { reads: Number(/syscr: (\d+)/.exec(text)?.[1]), writes: Number(/syscw: (\d+)/.exec(text)?.[1]) };
}

/** The median leaves out the calls of timers and of the compiler's threads. */
async function callsPer(pid: number, request: () => Promise<unknown>): Promise<ReturnType<typeof callsOf>> {
  const reads: number[] = [];
  const writes: number[] = [];
  for (let i = 0, before = callsOf(pid); i < REQUESTS; i++) {
    await request();
    const after = callsOf(pid);
    reads.push(after.reads - before.reads);
    writes.push(after.writes - before.writes);
    before = after;
  }
  const median = (counts: number[]): number => counts.sort((a, b) => a - b)[REQUESTS >> 1] as number;
  return { reads: median(reads), writes: median(writes) };
}

describe.runIf(existsSync('/proc/self/io'))('a client that waits for each reply', () => {
  it('costs one read and one write for a GET, and one write for a SET of any size', async () => {
    const server = await servers.start(ON_MAIN_THREAD);
    const client = await servers.open(server);
    for (const bytes of [64, 16 * 1024, 64 * 1024, 256 * 1024]) {
      const value = 'v'.repeat(bytes);
      // The reads of a long request depend on how its packets arrive.
      const set = await callsPer(server.pid, () => client.call('SET', 'key', value));
      expect(set.writes, `SET of ${bytes} B`).toBe(1);
      expect(await client.call('STRLEN', 'key')).toBe(bytes);
      if (bytes > 64 * 1024) continue;
      const get = await callsPer(server.pid, () => client.call('GET', 'key'));
      expect(get, `GET of ${bytes} B`).toEqual({ reads: 1, writes: 1 });
    }
  });

  it.each([
    'WATCH a; GET a; UNWATCH',
    'SET a 1; SELECT 0',
    'SET a 1; SELECT 0; PUBLISH news 1; GET a; SELECT 0',
    'SET a 1; SELECT 1; GET a; SELECT 0; GET a',
    'RPUSH list 1; BLPOP list 0; RPUSH list 2; BLPOP list 0; LLEN list',
  ])('costs one write for the pipeline %s', async (pipeline) => {
    const server = await servers.start({ ...ON_MAIN_THREAD, shards: 1 });
    const client = await servers.open(server);
    const lines = pipeline.split('; ');
    const { writes } = await callsPer(server.pid, () => {
      client.send(`${lines.join('\r\n')}\r\n`);
      return client.replies(lines.length);
    });
    expect(writes).toBe(1);
  });

  it('costs one more write with a log, and wakes no thread, up to the size of a page', async () => {
    // After a slow write the log is left to the consensus thread for a while, hence the polling.
    const dir = mkdtempSync(join(tmpdir(), 'ringshard-calls-'));
    servers.later(() => rmSync(dir, { recursive: true }));
    const server = await servers.start({ ...ON_MAIN_THREAD, dir, appendonly: 'yes', maxmemory: '64mb' });
    const client = await servers.open(server);
    for (const bytes of [64, 16 * 1024, 100 * 1024]) {
      const value = 'v'.repeat(bytes);
      const writes = async () => (await callsPer(server.pid, () => client.call('SET', 'key', value))).writes;
      await expect.poll(writes, { message: `SET of ${bytes} B` }).toBe(2);
    }
    await server.kill();
  });
});
