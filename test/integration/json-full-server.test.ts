/** What JSON commands answer and evict at a memory limit. Only the ballast has an expiry, so only it is evicted. */

import { createHash } from 'node:crypto';
import { Redis } from 'ioredis';
import { createServer } from 'ringshard';
import { expect, it, onTestFinished } from 'vitest';
import { useSavingServers } from '../support/saving-servers.js';
import { IS_THOROUGH, ifThorough } from '../support/seed.js';
import { names } from '../support/values.js';

const { newDirectory } = useSavingServers();

const BALLAST = 'b'.repeat(4000);
/** Memory is freed in slabs, and with a log in rounds that go a little below the limit. */
const SLACK = 1024 ** 2;
const USERS = names('user', 50_000).map((name, id) => ({ id, name }));
const TEXTS: Record<string, string> = { DOCUMENT: JSON.stringify({ users: USERS }), NAME: `"${'n'.repeat(40)}"` };

const READS = ['GET doc', 'GET doc $..*', 'GET doc INDENT ....', 'MGET doc a b doc $', 'RESP doc', 'TYPE doc $..*'];

const WRITES = ['SET a $ DOCUMENT', 'MSET b $ DOCUMENT c $ 1', 'ARRAPPEND a $.users DOCUMENT', 'SET b $..name NAME'];
const DELETIONS = {
  'CLEAR doc $..id': USERS.length - 1,
  'DEL doc $..name': USERS.length,
  'ARRPOP doc users 0': '{"id":0}',
  'ARRTRIM doc users 1 100': 100,
  'DEL doc': 1,
};

const LIMITS = [
  { maxmemory: '40mb', shards: 1 },
  { maxmemory: '40mb', shards: 2, appendonly: true },
  { databaseMaxmemory: '0 40mb', shards: 2 },
  ...ifThorough<object>({ maxmemory: '40mb', shards: 3 }, { databaseMaxmemory: '0 40mb', shards: 2, appendonly: true }),
];
const POLICIES = ['volatile-lru', 'noeviction'] as const;
const MODES = LIMITS.flatMap((limit, i) =>
  POLICIES.filter((_, j) => IS_THOROUGH || j === i % 2).map((maxmemoryPolicy) => ({ ...limit, maxmemoryPolicy })),
);

it.each(MODES)('%j', { timeout: 120_000 }, async (options) => {
  const server = await createServer({ ...options, maxmemoryCompression: false, dir: newDirectory() });
  const redis = new Redis(server.url);
  onTestFinished(async () => {
    redis.disconnect();
    await server.close();
  });
  const call = (line: string) => {
    const [name, ...words] = line.split(' ').map((word) => TEXTS[word] ?? word);
    return redis.call(`JSON.${name}`, words);
  };
  const digestOf = (reply: unknown) => createHash('sha1').update(JSON.stringify(reply)).digest('hex');
  const sizeOf = async (line: string) => Number(await redis.memory('USAGE', line.split(' ')[1] as string));
  const evicted = async () => Number(/evicted_keys:(\d+)/.exec(await redis.info('stats'))?.[1]) * BALLAST.length;
  let round = 0;
  const addBallast = async (count: number) => {
    const writes = names(`${round++}:`, count).map((key) => ['set', key, BALLAST, 'EX', 9999]);
    return (await redis.pipeline(writes).exec())?.every(([error]) => error === null);
  };
  /** Fills the server first. The command may evict twice what its key gains. */
  const callWhenFull = async (line: string) => {
    for (const start = await evicted(); (await addBallast(50)) && (await evicted()) === start;);
    const [before, size] = [await evicted(), await sizeOf(line)];
    // Writes that arrive while the reply is being sent must not evict for it either.
    const [reply] = await Promise.all([call(line), addBallast(10)]);
    expect((await evicted()) - before, line).toBeLessThan(2 * Math.max((await sizeOf(line)) - size, 0) + SLACK);
    return reply;
  };

  await call('SET doc $ DOCUMENT');
  const expected = new Map<string, string>();
  for (const line of READS) expected.set(line, digestOf(await call(line)));
  for (const line of READS) expect(digestOf(await callWhenFull(line)), line).toBe(expected.get(line));
  for (const [line, reply] of Object.entries(DELETIONS)) expect(await callWhenFull(line), line).toBe(reply);
  if (options.maxmemoryPolicy !== 'noeviction') for (const line of WRITES) await callWhenFull(line);
});
