/** The embedded client's lock and examples/lock. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { type Client, createServer, type EmbeddedServer, LOCK_SCRIPTS, type Lock } from 'ringshard';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ReplyError } from '../../../src/acceptor/clients/in-process/reply-parser.js';
import { Lock as SourceLock } from '../../../src/library/embed/lock.js';

let server: EmbeddedServer;
let client: Client;
beforeAll(async () => {
  server = await createServer({ leaderlessDatabase: 15 });
  client = server.client({ database: 15 });
});
afterAll(() => server.close());

const take = async (key: string) => (await client.lock(key, { lease: '1h' })) as Lock;

it('has one holder, and a greater token for each', async () => {
  const first = await take('one');
  expect(first.token).toBe(1);
  expect(first.remainingMs).toBeGreaterThan(0);
  expect(await client.lock('one', { lease: '1h', wait: 10 })).toBeNull();
  const waiting = client.lock('one', { lease: '1h', wait: '1h' });
  expect([await first.release(), first.remainingMs]).toEqual([true, 0]);
  expect((await waiting)?.token).toBe(2);
  expect([await first.release(), await first.renew()]).toEqual([false, false]);
  await (await waiting)?.[Symbol.asyncDispose]();
  expect((await take('one')).token).toBe(3);
});

it('ends with its lease unless it is renewed', async () => {
  const first = await take('lease');
  server.clock.advance('40m');
  expect([await first.renew(), await first.renew(1)]).toEqual([true, true]);
  server.clock.advance('40m');
  expect(await take('lease')).toBeNull();
  server.clock.advance('40m');
  expect([await first.renew(), first.remainingMs]).toEqual([false, 0]);
  expect((await take('lease')).token).toBe(2);
  expect(await first.release()).toBe(false);
  expect(await take('lease')).toBeNull();
});

it('keeps its token when an acquisition is repeated, but not for a late copy', async () => {
  const acquire = () => client.eval(LOCK_SCRIPTS.acquire, 'twice', ['me', 3_600_000]);
  expect([await acquire(), await acquire()]).toEqual([1, 1]);
  server.clock.advance('2h');
  expect(await acquire()).toBe(2);
  expect(await client.eval(LOCK_SCRIPTS.renew, 'twice', ['me', 1, 1000])).toBe(0);
});

it('settles an unknown outcome by repeating the step', async () => {
  let failures = 2;
  const lossy: Pick<Client, 'eval'> = {
    async eval(...args) {
      const reply = await client.eval<never>(...args);
      if (failures-- > 0) throw new ReplyError('UNKNOWNOUTCOME no reply');
      return reply;
    },
  };
  expect((await SourceLock.acquire(lossy, 'lossy', { lease: '1h' }))?.token).toBe(1);
  failures = 3;
  await expect(SourceLock.acquire(lossy, 'lost', { lease: '1h' })).rejects.toThrow('UNKNOWNOUTCOME');
  failures = 5;
  expect((await SourceLock.acquire(lossy, 'waited', { lease: '1h', wait: '1h' }))?.token).toBe(1);
});

it('rejects bad input and an aborted wait', async () => {
  await expect(client.lock('bad', { lease: 0 })).rejects.toThrow('at least 1 ms');
  await client.set('text', 'x');
  await expect(client.lock('text', { lease: 1, wait: '1h' })).rejects.toThrow('WRONGTYPE');
  await take('busy');
  const signal = AbortSignal.timeout(5);
  await expect(client.lock('busy', { lease: 1, wait: '1h', signal })).rejects.toMatchObject({ name: 'TimeoutError' });
});

it('fences a stalled holder in both examples', async () => {
  const run = (name: string, ...args: string[]) =>
    promisify(execFile)(process.execPath, [
      fileURLToPath(new URL(`../../../examples/lock/${name}.mjs`, import.meta.url)),
      ...args,
    ]);
  for (const { stdout } of await Promise.all([run('embedded'), run('redis-client', `${server.url}/15`)])) {
    expect(stdout).toBe(
      'token 1: wrote "first"\ntoken 2: wrote "second"\ntoken 1: refused "late"\nrenewed: first false, second true\n',
    );
  }
});
