/**
 * Log entries that replay to the same data only if scripts and transactions end as they did when they were logged. The
 * archives are opened with the default limits, so each limit must come from its entry.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { RawClient, request } from '../support/raw-client.js';
import { codecEngine, decodeFile } from '../support/snapshot.js';
import { waitFor } from '../support/wait.js';

export const LIMITS = { 'script-max-steps': 100_000, 'script-max-memory': '8mb', 'script-max-stored': '1mb' };

/** By option: Lua whose cost grows with `n`, and an `n` that is too large. */
const WORK: readonly (readonly [option: string, lua: string, tooLarge: number])[] = [
  ['script-max-steps', 'for i = 1, n do math.abs(i) end', 2 ** 17],
  ['script-max-steps', "for i = 1, n do redis.call('BITCOUNT', 'big') end", 2 ** 10],
  ['script-max-memory', "local text = ('x'):rep(n * 1024)", 2 ** 14],
  ['script-max-stored', "redis.call('SETRANGE', 'scratch', n * 16, 'x') redis.call('DEL', 'scratch')", 2 ** 17],
];

/** Stores what only a script in the log sees: refusals, no receivers, a time that stands still, the stack's depth. */
const RESTRICTIONS = `
  redis.call('SET', KEYS[1], '')
  local before, depth = table.concat(redis.call('TIME')), 0
  local function dive() depth = depth + 1 dive() end
  local seen = {
    redis.pcall('DBSIZE'), redis.pcall('RANDOMKEY'), redis.pcall('PUBSUB', 'NUMSUB'), redis.call('PUBLISH', 'news', 'x'),
    select(2, pcall(dive)), depth, table.concat(redis.call('TIME')) == before,
  }
  redis.call('SET', KEYS[1], cjson.encode(seen))
  error('a script that fails keeps its writes')`;

/** Counts as storing 200 MB, and keeps none of it. */
const COPIES = "for i = 1, 2000 do redis.call('COPY', 'big', 'scratch') redis.call('DEL', 'scratch') end";
/** So many runs of it exceed what the scripts of one entry may store together. */
const COPIES_RUNS = 6;

const RACES = 20;
const GUARDED_CLIENTS = 8;
/** What each of those clients' counters is filled up to, so that it does not depend on timing. */
const GUARDED_TOTAL = 1_000_000;
const SNAPSHOTS_MAX = 100;

async function withClients<T>(port: number, count: number, use: (...clients: RawClient[]) => Promise<T>): Promise<T> {
  const clients = await Promise.all(Array.from({ length: count }, () => RawClient.open(port)));
  return use(...clients).finally(() => {
    for (const client of clients) client.close();
  });
}

function expectReply(reply: unknown, expected: string): void {
  if (!String(reply).includes(expected)) throw new Error(`expected ${expected}, got ${reply}`);
}

/** Bisects to the largest `n` that the limit allows. Each run adds its `n` to the key unless it is rolled back. */
async function runToLimit(client: RawClient, key: string, [option, lua, tooLarge]: (typeof WORK)[number]) {
  const source = `local n = tonumber(ARGV[1]) redis.call('APPEND', KEYS[1], n .. ' ') ${lua} return 1`;
  let [fits, fails] = [0, tooLarge];
  while (fails - fits > 1) {
    const n = (fits + fails) >> 1;
    const reply = await client.call('EVAL', source, 1, key, n);
    if (reply !== 1) expectReply(reply, `exceeded ${option}`);
    [fits, fails] = reply === 1 ? [n, fails] : [fits, n];
  }
  if (fits === 0 || fails === tooLarge) throw new Error(`${option} is not within the range of: ${lua}`);
}

/** The last script of the transaction is within its own limit, and is rolled back for that of its entry. */
async function exhaustEntry(client: RawClient): Promise<void> {
  expectReply(await client.call('CONFIG', 'SET', 'script-max-stored', '256mb'), 'OK');
  await client.call('MULTI');
  for (let run = 0; run < COPIES_RUNS; run++) await client.call('EVAL', COPIES, 0);
  await client.call('EVAL', `redis.call('SET', 'rolled-back', 'no') ${COPIES}`, 0);
  const replies = (await client.call('EXEC')) as unknown[];
  expectReply(replies[0], 'null');
  expectReply(replies.at(-1), 'OOM Script needs more memory');
}

/** Logs scripts that end just within each limit and just beyond it. The server must have started with `LIMITS`. */
export function logLimitedScripts(port: number): Promise<void> {
  return withClients(port, 1, async (client) => {
    for (const [i, work] of WORK.entries()) {
      // A long string counts as steps too.
      const steps = work[0] === 'script-max-steps' ? LIMITS['script-max-steps'] : 100 * LIMITS['script-max-steps'];
      expectReply(await client.call('CONFIG', 'SET', 'script-max-steps', steps), 'OK');
      await runToLimit(client, `limit:${i}`, work);
    }
    expectReply(await client.call('EVAL', RESTRICTIONS, 1, 'restrictions'), 'keeps its writes');
    await exhaustEntry(client);
  });
}

/** Resolves to whether the transaction has run. WATCH must have been answered. */
async function increment(client: RawClient, key: string): Promise<boolean> {
  client.send(Buffer.concat([request('MULTI'), request('INCR', key), request('EXEC')]));
  return Array.isArray((await client.replies(3))[2]);
}

/** Two transactions on one key at once: both guards are logged intact, and the first transaction breaks the other's. */
export function logBrokenGuards(port: number): Promise<void> {
  return withClients(port, 2, async (...clients) => {
    for (let race = 0; race < RACES; race++) {
      await Promise.all(clients.map((client) => client.call('WATCH', 'contested')));
      const ran = await Promise.all(clients.map((client) => increment(client, 'contested')));
      if (ran.filter(Boolean).length !== 1) throw new Error(`of two transactions, these have run: ${ran}`);
    }
  });
}

/** Resolves to the number of open guards in the new snapshot. */
async function takeSnapshot(client: RawClient, dir: string): Promise<number> {
  const folder = join(dir, 'snapshotdir');
  // A snapshot gets its final name only once it is complete.
  const names = () => readdirSync(folder).filter((name) => /^\d+-\d+\.rdb$/.test(name));
  const earlier = names();
  const added = () => names().find((name) => !earlier.includes(name));
  expectReply(await client.call('BGREWRITEAOF'), 'Background');
  await waitFor(async () => added() !== undefined && /aof_rewrite_in_progress:0/.test(`${await client.call('INFO')}`));
  const { aux } = decodeFile(codecEngine(), readFileSync(join(folder, added() as string))).decoder;
  return JSON.parse(Buffer.from(aux['ringshard-units'] as Uint8Array).toString()).guards.length;
}

/** Runs watched transactions. With `dir`, takes snapshots meanwhile until one falls between a guard and its transaction. */
export function logOpenGuards(port: number, dir?: string): Promise<void> {
  return withClients(port, 1 + GUARDED_CLIENTS, async (operator, ...clients) => {
    let isDone = dir === undefined;
    const count = async (client: RawClient, key: string) => {
      let done = 0;
      do {
        await client.call('WATCH', key);
        if (await increment(client, key)) done++;
      } while (!isDone);
      await client.call('INCRBY', key, GUARDED_TOTAL - done);
    };
    const snapshots = async () => {
      for (let taken = 0; !isDone; taken++) {
        if (taken === SNAPSHOTS_MAX) throw new Error('no snapshot has an open guard');
        isDone = (await takeSnapshot(operator, dir as string)) > 0;
      }
    };
    await Promise.all([snapshots(), ...clients.map((client, i) => count(client, `guarded:${i}`))]);
  });
}
