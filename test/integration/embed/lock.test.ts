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
  expect(first.remainingMs).toBeGreaterThan(0);
  expect(await client.lock('one', { lease: '1h', wait: 10 })).toBeNull();
  const waiting = client.lock('one', { lease: '1h', wait: '1h' });
  expect([await first.release(), first.remainingMs]).toEqual([true, 0]);
  const second = (await waiting) as Lock;
  expect(second.token).toBeGreaterThan(first.token);
  expect([await first.release(), await first.renew()]).toEqual([false, false]);
  await second[Symbol.asyncDispose]();
  expect((await take('one')).token).toBeGreaterThan(second.token);
});

it('ends with its lease unless it is renewed', async () => {
  const first = await take('lease');
  server.clock.advance('40m');
  expect([await first.renew(), await first.renew(1)]).toEqual([true, true]);
  server.clock.advance('40m');
  expect(await take('lease')).toBeNull();
  server.clock.advance('40m');
  expect([await first.renew(), first.remainingMs]).toEqual([false, 0]);
  expect((await take('lease')).token).toBeGreaterThan(first.token);
  expect(await first.release()).toBe(false);
  expect(await take('lease')).toBeNull();
});

it('keeps its token when an acquisition is repeated, but not for a late copy', async () => {
  const acquire = () => client.eval<number>(LOCK_SCRIPTS.acquire, 'twice', ['me', 3_600_000]);
  const token = await acquire();
  expect(await acquire()).toBe(token);
  server.clock.advance('2h');
  expect(await acquire()).toBeGreaterThan(token);
  expect(await client.eval(LOCK_SCRIPTS.renew, 'twice', ['me', token, 1000])).toBe(0);
});

it('gives any client greater tokens after a flush and a restart', async () => {
  let last = 0;
  for (let starts = 0; starts < 2; starts++) {
    await using own = await createServer();
    const other = own.client();
    for (const owner of ['a', 'b', 'c']) {
      const token = await other.eval<number>(LOCK_SCRIPTS.acquire, 'lost', [owner, 60_000]);
      expect(token).toBeGreaterThan(last);
      expect(await other.eval(LOCK_SCRIPTS.release, 'lost', [owner, token])).toBe(1);
      await other.flushAll();
      last = token;
    }
  }
});

it('has greater tokens after a loss even if the clock stands still or is reset', async () => {
  await using own = await createServer();
  const other = own.client();
  own.clock.freeze();
  own.clock.advance('1h');
  let last = 0;
  for (const lose of [() => other.del('lost'), () => own.reset(), () => {}]) {
    const { token } = (await other.lock('lost', { lease: '1h' })) as Lock;
    expect(token).toBeGreaterThan(last);
    last = token;
    await lose();
  }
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
  expect((await SourceLock.acquire(lossy, 'lossy', { lease: '1h' }))?.token).toBe(
    Number(await client.hget('lossy', 'token')),
  );
  failures = 3;
  await expect(SourceLock.acquire(lossy, 'lost', { lease: '1h' })).rejects.toThrow('UNKNOWNOUTCOME');
  failures = 5;
  expect((await SourceLock.acquire(lossy, 'waited', { lease: '1h', wait: '1h' }))?.token).toBe(
    Number(await client.hget('waited', 'token')),
  );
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
    expect(stdout).toMatch(
      /^token (\d+): wrote "first"\ntoken \d+: wrote "second"\ntoken \1: refused "late"\nrenewed: first false, second true\n$/,
    );
  }
});
