/** Blocking commands with real sockets, timers and threads, with and without a log. See also fuzz/blocking. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { type RawClient, request } from '../support/raw-client.js';
import { useServer, useServers } from '../support/servers.js';
import { names } from '../support/values.js';
import { waitFor } from '../support/wait.js';
import { block, blockedClients, consume } from '../support/waiters.js';

const root = mkdtempSync(join(tmpdir(), 'ringshard-blocking-'));
afterAll(() => rmSync(root, { recursive: true }));

/** The keys d, a and x lie on different shards. */
const options = () => ({
  shards: 4,
  dir: mkdtempSync(join(root, 'd')),
  appendfsync: 'no',
  'enable-debug-command': 'yes',
});

describe.each([{ dispatch: 'ring' }, { appendonly: 'yes' }] as Record<string, string>[])('%j', (mode) => {
  const { open } = useServer({ ...options(), ...mode });
  let admin: RawClient;
  const run = (line: string) => admin.callWith(line.split(' '));
  const waiter = async (line: string) => block(admin, await open(), line);
  beforeEach(async () => {
    admin = await open();
    await waitFor(async () => (await blockedClients(admin)) === 0);
    await run('FLUSHALL');
  });

  it('serves in order of arrival, along chains, and before a newcomer', async () => {
    const waiters = [await waiter('BLMOVE a x LEFT LEFT 0'), await waiter('BLPOP d a 0'), await waiter('BLPOP a 0')];
    waiters.push(await waiter('BRPOP x 0'));
    admin.send('RPUSH a 1 2 3 4\r\nBLPOP a 0\r\n');
    expect(String(await admin.replies(2))).toBe('4,a,4');
    expect(await Promise.all(waiters.map((reply) => reply()))).toEqual(['1', ['a', '2'], ['a', '3'], ['x', '1']]);
  });

  it.each([
    ['DEL a', 'LPUSH a token'],
    ['LPUSH a token', 'DEL a'],
    [`RPUSH a token${'.'.repeat(10_000)}`, 'DEL a'],
    ['MULTI', 'DEL a', 'LPUSH a token', 'EXEC'],
    ['RPUSH x token', 'RENAME x a', 'LTRIM a 1 0'],
    ['SELECT 1', 'RPUSH a token', 'SWAPDB 0 1', 'SELECT 0', 'DEL a'],
  ])('serves a waiter before the next request of the pipeline, case %#', async (...lines) => {
    const waiters = [await waiter('BLPOP a 0'), await waiter('BLPOP a 0'), await waiter('BLPOP a 0')];
    admin.send(`${lines.join('\r\n')}\r\n`.repeat(3));
    await admin.replies(3 * lines.length);
    expect(await blockedClients(admin)).toBe(0);
    for (const reply of waiters) expect(String(await reply()).slice(0, 7)).toBe('a,token');
  });

  it('answers a push when its element has reached the end of a chain', async () => {
    for (const line of ['BLMOVE a x LEFT LEFT 0', 'BLMOVE x d LEFT LEFT 0']) await waiter(line);
    const reader = await open();
    await run('LPUSH a 1');
    expect(await reader.call('LLEN', 'd')).toBe(1);
  });

  it('lets a woken client take from its first key, also if a move has just filled it', async () => {
    const waiters = [await waiter('BLMOVE x d LEFT LEFT 0')];
    for (let i = 0; i < 3; i++) waiters.push(await waiter('BRPOP d a x 0'));
    admin.send('MULTI\r\nRPUSH x 1 2\r\nRPUSH a 3\r\nEXEC\r\n');
    await admin.replies(4);
    expect((await Promise.all(waiters.map((reply) => reply()))).join(' ')).toBe('1 d,1 a,3 x,2');
  });

  it.runIf(mode.appendonly)('does not stop a pipeline of pushes for workers that come back meanwhile', async () => {
    const entries = async () => Number(/raft_commit_index:(\d+)/.exec(String(await run('INFO raft')))?.[1]);
    const worker = await open();
    const first = await block(admin, worker, 'BLMPOP 0 1 a LEFT COUNT 1000');
    // Its further waits are there as soon as it is served.
    worker.send('BLMPOP 0 1 a LEFT COUNT 1000\r\n'.repeat(200));
    const before = await entries();
    admin.send('RPUSH a e\r\n'.repeat(200));
    await Promise.all([admin.replies(200), first()]);
    expect((await entries()) - before).toBeLessThan(100);
  });

  it.each([70_000, 200_000])('hands a waiter an element of %d bytes before the next request', async (bytes) => {
    const [element, served] = ['0123456789'.repeat(bytes / 10), await waiter('BLPOP a 0')];
    admin.send(Buffer.concat([request('RPUSH', 'a', element, 'next'), request('LPOP', 'a')]));
    expect(String(await admin.replies(2))).toBe('2,next');
    expect(await served()).toEqual(['a', element]);
  });

  it('takes from the first key that has a value', async () => {
    for (const line of ['RPUSH a 1 2 3', 'SET x text']) await run(line);
    expect(await run('BLMPOP 0 4 d d a x RIGHT COUNT 2')).toEqual(['a', ['3', '2']]);
    expect(await run('BLPOP d x a 0')).toMatch(/^-WRONGTYPE/);
    const moved = await waiter('BLMOVEM a d LEFT RIGHT 0 EXACTLY 2 BULK');
    await run('RPUSH a 4');
    expect(await moved()).toEqual(['1', '4']);
  });

  it('times out no earlier than asked, and only then runs the next request', async () => {
    const since = performance.now();
    admin.send('BLPOP a 0.05\r\nRPUSH a 1\r\nBLPOP d a 0.0001\r\nBZPOPMIN a -1\r\n');
    expect(await admin.reply()).toBeNull();
    expect(performance.now() - since).toBeGreaterThanOrEqual(50);
    expect(await admin.replies(3)).toMatchObject([
      1,
      [Buffer.from('a'), Buffer.from('1')],
      { text: 'ERR timeout is negative' },
    ]);
  });

  it('loses nothing to timeouts that race with pushes', async () => {
    const elements = names('e', 150);
    const taken: string[] = [];
    const consumers = [['a'], ['a'], ['d'], ['d', 'a'], ['a', 'd']].map(async (keys) =>
      consume(await open(), ['BRPOP', ...keys, 0.001], taken, () => taken.length >= elements.length),
    );
    for (const [i, element] of elements.entries()) await admin.call('LPUSH', i % 2 ? 'a' : 'd', element);
    await Promise.all(consumers);
    expect(taken.sort()).toEqual(elements.sort());
  });

  it('gives nothing to clients that have left', async () => {
    const [closed, killed, halfClosed] = [await open(), await open(), await open()];
    await block(admin, closed, 'BLPOP a 0');
    const id = await killed.call('CLIENT', 'ID');
    await block(admin, killed, 'BLPOP a 0');
    expect(await run(`CLIENT LIST ID ${id}`)).toMatch(/flags=b .*cmd=blpop/);
    closed.close();
    await run(`CLIENT KILL ID ${id}`);
    halfClosed.socket.end(request('BLPOP', 'a', 0));
    expect(await halfClosed.closed()).toEqual([]);
    await waitFor(async () => (await blockedClients(admin)) === 0);
    await run('RPUSH a 1');
    expect(await run('LPOP a')).toBe('1');
  });

  it('notices values that are swapped, moved, restored or stored into place', async () => {
    const replies = [await waiter('BLPOP a 0'), await waiter('BLPOP d 0'), await waiter('BZPOPMIN x 0')];
    for (const line of ['RPUSH l 1', 'COPY l a DB 1', 'ZADD z 5 m', 'ZRANGESTORE x z 0 -1']) await run(line);
    admin.send('DUMP l\r\n');
    await admin.call('RESTORE', 'd', 0, (await admin.reply()) as Buffer);
    expect([await replies[2]?.(), await replies[1]?.()].join()).toBe('x,m,5,d,1');
    await run('SWAPDB 0 1');
    expect(await replies[0]?.()).toEqual(['a', '1']);
    const moved = await waiter('BLPOP l 0');
    for (const line of ['SELECT 1', 'MOVE l 0']) await run(line);
    expect(await moved()).toEqual(['l', '1']);
  });

  it('gives a new entry to all readers, and to one consumer of each group', async () => {
    for (const line of ['XADD a 1 f old', 'XGROUP CREATE a g $', 'XGROUP CREATE a h $']) await run(line);
    const reads = [
      await waiter('XREAD BLOCK 0 STREAMS d a $ $'),
      await waiter('XREADGROUP GROUP g 1 BLOCK 0 STREAMS a >'),
    ];
    const second = await waiter('XREADGROUP GROUP g 2 BLOCK 0 STREAMS a >');
    reads.push(await waiter('XREADGROUP GROUP h 1 BLOCK 0 STREAMS a >'), await waiter('XREAD BLOCK 0 STREAMS a $'));
    expect(await run('INFO clients')).toMatch(/total_blocking_keys:2\s+total_blocking_keys_on_nokey:1/);
    await run('XADD a 2 f new');
    for (const reply of reads) expect(String(await reply())).toBe('a,2-0,f,new');
    await run('XADD a 3 f last');
    expect(String(await second())).toBe('a,3-0,f,last');
    expect(String(await run('XREADGROUP GROUP h 2 COUNT 1 BLOCK 0 STREAMS a >'))).toBe('a,3-0,f,last');
    expect(String(await run('XREADGROUP GROUP h 3 COUNT 1 BLOCK 0 CLAIM 60 STREAMS a >'))).toMatch(/^a,2-0,f,new,/);
  });

  it.runIf(mode.appendonly)('does not let one group wait for the commits of another', async () => {
    for (const key of ['a', 'x']) for (const group of ['g', 'h']) await run(`XGROUP CREATE ${key} ${group} 0 MKSTREAM`);
    for (const id of [1, 2, 3]) await run(`XADD x ${id} f v`);
    const waiters = [];
    for (const name of ['g 1', 'g 2', 'g 3', 'h 1'])
      waiters.push(await waiter(`XREADGROUP GROUP ${name} COUNT 1 BLOCK 0 STREAMS a >`));
    await run('RENAME x a');
    const replies = await Promise.all(waiters.map((reply) => reply()));
    expect(replies.map(String)).toEqual([1, 2, 3, 1].map((id) => `a,${id}-0,f,v`));
    const seen =
      String(await run('XINFO STREAM a FULL'))
        .match(/(?<=seen-time,)\d+/g)
        ?.map(Number) ?? [];
    expect(seen[3]).toBeLessThanOrEqual(seen[1] as number);
  });

  it.each(['DEL a', 'FLUSHALL', 'SWAPDB 0 1', 'MOVE a 1', 'PEXPIRE a 1', 'XGROUP DESTROY a g', 'SET a text'])(
    'ends the wait of a consumer after %s',
    async (line) => {
      await run('XGROUP CREATE a g $ MKSTREAM');
      const reply = await waiter('XREADGROUP GROUP g c BLOCK 0 STREAMS a >');
      await run(line);
      expect(await reply()).toMatch(line.startsWith('SET') ? /^-WRONGTYPE/ : /^-NOGROUP/);
    },
  );
});

const servers = useServers();

it('waits through failures, reloads, a new memory and switches of the log, but not through a shutdown', async () => {
  const server = await servers.start({
    ...options(),
    shards: 1,
    maxmemory: '512mb',
    'maxmemory-policy': 'allkeys-lru',
  });
  const admin = await servers.open(server);
  const run = (line: string) => admin.callWith(line.split(' '));
  const info = (pattern: RegExp) => waitFor(async () => pattern.test(String(await run('INFO everything'))));
  const logged = (text: string) => waitFor(() => server.output.includes(text));
  const events: (() => Promise<unknown>)[] = [
    () => run('DEBUG SHARD 0 TRAP').then(() => logged('has been restarted')),
    async () => expect(await run('DEBUG RELOAD')).toBe('OK'),
    async () => {
      for (const line of ['SETRANGE big 80000000 x', 'DEL big', 'MEMORY PURGE']) await run(line);
      await logged('memory was given back');
    },
    () => run('CONFIG SET appendonly yes').then(() => info(/aof_enabled:1\s+aof_rewrite_in_progress:0/)),
    () => run('CONFIG SET appendonly no').then(() => info(/aof_enabled:0/)),
  ];
  const replies: (() => Promise<unknown>)[] = [];
  for (const _ of events) replies.push(await block(admin, await servers.open(server), 'BLPOP a 0'));
  const last = await servers.open(server);
  await block(admin, last, 'BLPOP a 0');
  for (const [i, event] of events.entries()) {
    await event();
    await run(`RPUSH a ${i}`);
    expect(await replies[i]?.()).toEqual(['a', `${i}`]);
  }
  await run('CONFIG SET shutdown-timeout 1000');
  server.signal('SIGTERM');
  expect(await last.closed()).toEqual([]);
}, 120_000);
