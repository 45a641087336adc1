/** Commands over several shards do exactly what they do on one, and are atomic among real threads. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { expect, it } from 'vitest';
import { Random } from '../support/random.js';
import { plain, type RawClient, type Word } from '../support/raw-client.js';
import { SEED } from '../support/seed.js';
import type { Options } from '../support/server-process.js';
import { useServers } from '../support/servers.js';
import { names } from '../support/values.js';

const COMMANDS = 500;
/** With 4 shards, the first four of each lie on different ones. */
const SETS = ['{d}s', '{a}s', '{k4}s', '{x}s', '{x}t'];
const OTHERS = ['d', 'a', 'k4', 'x', `{a}${'long'.repeat(100)}`];
const KEYS = [...SETS, ...OTHERS];
const MEMBERS = ['m'.repeat(200), 'm'.repeat(70_000), ...names('', 40), ...names('member', 600)];
const FUTURE = 4e12;
const servers = useServers();

function commandOf(random: Random): Word[] {
  const set = () => random.pick(random.chance(0.95) ? SETS : KEYS);
  const other = () => random.pick(random.chance(0.95) ? OTHERS : KEYS);
  const any = random.pick([set, other]);
  const several = <T>(one: () => T) => Array.from({ length: random.between(1, 3) }, one);
  const value = () => String(random.below(10)).repeat(random.pick([0, 1, 50, 16_200, 300_000]));
  const members = () =>
    MEMBERS.slice(random.pick([0, 2]), random.pick([30, 100, 700])).filter(() => random.chance(0.7));
  const algebra = random.pick(['SINTER', 'SUNION', 'SDIFF']);
  return random.pick<() => Word[]>([
    () => ['SET', other(), value()],
    () => ['SADD', set(), ...members()],
    () => ['SADD', set(), ...members()],
    () => ['HSET', other(), ...members().flatMap((name) => [name, name])],
    () => ['PEXPIREAT', any(), FUTURE + random.below(1000)],
    () => ['HPEXPIREAT', other(), FUTURE + random.below(1000), 'FIELDS', 2, 1, 2],
    () => ['HPEXPIRETIME', other(), 'FIELDS', 2, 1, 2],
    () => ['DEL', any()],
    () => [random.pick(['RENAME', 'RENAMENX']), any(), any()],
    () => ['COPY', any(), any(), ...random.pick([[], ['REPLACE'], ['DB', 1], ['DB', 99]])],
    () => ['MSETNX', ...several(() => [other(), random.below(100)]).flat()],
    () => ['BITOP', random.pick(['AND', 'OR', 'XOR', 'NOT']), other(), ...several(other)],
    () => ['LCS', other(), 'short', ...random.pick([[], ['LEN'], ['IDX']])],
    () => ['SMOVE', set(), set(), random.pick(MEMBERS.slice(0, 6))],
    () => [algebra, ...several(set)],
    () => [`${algebra}STORE`, set(), ...several(set)],
    () => [`${algebra}CARD`, 2, set(), set()],
  ])();
}

/** The order of elements depends on a server's hash key. Long replies are shortened for readable failures. */
function summary(reply: unknown): string {
  const text = String(Array.isArray(reply) ? reply.toSorted() : reply);
  return `${text.slice(0, 60)} ${crc32(text)}`;
}

async function dataOf(client: RawClient): Promise<string[]> {
  const data: string[] = [];
  for (const database of [1, 0]) {
    await client.call('SELECT', database);
    for (const key of KEYS) {
      for (const read of ['GET', 'SMEMBERS', 'HGETALL', 'PEXPIRETIME'])
        data.push(summary(await client.call(read, key)));
    }
  }
  return data;
}

async function play(options: Options) {
  const server = await servers.start({ 'notify-keyspace-events': 'EAnm', ...options });
  const [client, listener] = [await servers.open(server), await servers.open(server)];
  await listener.call('PSUBSCRIBE', '*');
  await client.call('SET', 'short', '1234');
  const random = new Random(SEED);
  const replies: string[] = [];
  for (let i = 0; i < COMMANDS; i++) {
    const words = commandOf(random);
    replies.push(`${summary(words.join(' '))}: ${summary(await client.callWith(words))}`);
  }
  await client.call('PUBLISH', 'end', '');
  const events: string[] = [];
  while (events.at(-1) !== 'pmessage,*,end,') events.push(String(plain(await listener.reply())));
  const info = String(await client.call('INFO', 'everything')).replace(/usec=.*?,rejected/g, '');
  const stats = info.match(/^(cmdstat_|errorstat_|keyspace_|total_commands|total_error).*/gm)?.sort();
  const data = await dataOf(client);
  await server.kill();
  return { replies, events, stats, data };
}

it(`gives the replies, key events, statistics and data of one shard (SEED=${SEED})`, async () => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-lent-'));
  servers.later(() => rmSync(dir, { recursive: true }));
  const log = { dir, appendonly: 'yes', appendfsync: 'no' };
  const expected = await play({ shards: 1 });
  expect(await play({ shards: 4, dispatch: 'ring' })).toEqual(expected);
  expect(await play({ shards: 4, ...log })).toEqual(expected);
  const replayed = await servers.open(await servers.start({ shards: 3, ...log }));
  expect(await dataOf(replayed)).toEqual(expected.data);
}, 120_000);

it.each(['direct', 'ring'])('never shows half a command (%s)', async (dispatch) => {
  const server = await servers.start({ shards: 4, dispatch });
  const [s, t, u] = SETS as [string, string, string];
  const admin = await servers.open(server);
  await admin.callWith(['SADD', s, ...names('', 3000)]);
  await admin.call('SETRANGE', '{d}big', 500_000, 'x');
  const loop = async (round: (client: RawClient, i: number) => Promise<unknown>) => {
    const client = await servers.open(server);
    for (let i = 0; i < 50; i++) await round(client, i);
  };
  await Promise.all([
    loop((client, i) => client.call('SMOVE', s, t, i % 7)),
    loop((client, i) => client.call('SMOVE', t, s, i % 5)),
    loop(async (client) => expect(await client.call('SUNIONSTORE', u, s, t)).toBe(3000)),
    loop(async (client) => expect(await client.call('SINTER', s, t)).toEqual([])),
    loop((client) => client.call('RENAME', '{d}big', '{x}big')),
    loop((client) => client.call('RENAME', '{x}big', '{d}big')),
    loop(async (client) => expect(await client.call('EXISTS', '{d}big', '{x}big')).toBe(1)),
    loop((client, i) => client.call('MSET', 'd', i, 'a', i)),
    loop(async (client) => {
      await client.call('BITOP', 'XOR', 'x', 'd', 'a');
      expect(await client.call('BITCOUNT', 'x')).toBe(0);
    }),
  ]);
});
