/** One client's requests get the same replies from a cluster that splits, while its slots move, as from a single server. */
import { isDeepStrictEqual } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { COMMANDS } from '../../../src/config/commands/table.js';
import { binOf } from '../../../src/coordinator/partition/protocol/map.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { infoField } from '../../support/diskless.js';
import { ask, binOfKey } from '../../support/groups.js';
import { Random } from '../../support/random.js';
import { plain, RawClient, request, type Word } from '../../support/raw-client.js';
import { IS_THOROUGH, ifThorough, SEED, sized } from '../../support/seed.js';
import { useServers } from '../../support/servers.js';
import { moveSome, startNodes } from './cluster.js';
import { BLOCKING, KEYS, LIBRARY, ON_SEVERAL_KEYS, Requests } from './requests.js';

const servers = useServers();
const BINS = [...new Set(KEYS.map(binOfKey)), binOf(1, 0)];
const MOVES_MIN = 6;
const REPLAY = `SEED=${SEED} npx vitest run test/fuzz/split`;
const ALL_DATA = [0, 1].flatMap((database) => [
  ['SELECT', database],
  ...KEYS.flatMap((key) => [
    ['GET', key],
    ['LRANGE', key, 0, -1],
    ['HGETALL', key],
    ['SORT', key, 'ALPHA'],
    ['XRANGE', key, '-', '+'],
    ['JSON.GET', key],
    ['CACHE.TAGS', key],
    ['PERSIST', key],
  ]),
]);

const shown = (value: unknown) => JSON.stringify(value).replace(/\.{9,}/g, (dots) => `<${dots.length}>`);

async function compare(clients: readonly RawClient[], pipeline: readonly Word[][]): Promise<void> {
  const [expected = [], received = []] = await Promise.all(
    clients.map(async (client) => {
      client.send(Buffer.concat(pipeline.map((words) => request(...words))));
      return (await client.replies(pipeline.length)).map(plain);
    }),
  );
  const at = expected.findIndex((reply, i) => !isDeepStrictEqual(reply, received[i]));
  if (at < 0) return;
  const lines = pipeline.map((words, i) => `${i === at ? '>' : ' '} ${shown(words)}`);
  throw new Error([`expected ${shown(expected[at])}`, `received ${shown(received[at])}`, ...lines, REPLAY].join('\n'));
}

it('draws every command that takes several keys', () => {
  const drawn = new Set([...ON_SEVERAL_KEYS, ...BLOCKING].map((words) => words.split(' ')[0]?.toLowerCase()));
  const several = COMMANDS.filter(
    ({ name, place, keys }) =>
      place === 'shard' &&
      name[0] !== '_' &&
      (keys.length > 1 || keys.some(({ last, counted }) => last !== 0 || counted)),
  );
  // `Requests` has rules of its own for the first four. JSON.MSET checks each group's share by itself.
  expect(several.map(({ name }) => name).filter((name) => !drawn.has(name))).toEqual([
    'mget',
    'mset',
    'del',
    'exists',
    'json.mset',
  ]);
});

it.each([
  { storage: 'memory', count: 3, replicas: 1, shards: 1, protocol: 2 },
  { storage: 'disk', count: 2, replicas: 2, shards: 2, protocol: 3 },
  ...ifThorough(
    { storage: 'memory', count: 3, replicas: 1, shards: 4, protocol: 3 },
    { storage: 'memory', count: 3, replicas: 2, shards: 1, protocol: 2 },
  ),
])('$count groups of $replicas in $storage, $shards shards, RESP $protocol', { timeout: 600_000 }, async (shape) => {
  const { storage, count, replicas, shards, protocol } = shape;
  const nodes = await startNodes(storage, count, replicas, shards);
  const node = nodes[SEED % nodes.length] as ClusterNode;
  const clients = [await RawClient.open((await servers.start()).port), await node.open()];
  for (const client of clients) {
    onTestFinished(() => client.close());
    await client.call('HELLO', protocol);
    expect(await client.call('FUNCTION', 'LOAD', LIBRARY)).toBe('fuzz');
  }
  let [moves, isOver] = [0, false];
  const move = async (random: Random) => {
    while (!isOver) moves += Number(await moveSome(nodes, BINS, random));
  };
  const moving = move(new Random(SEED));
  const requests = new Requests(new Random(100 * SEED + 10 * replicas + shards));
  try {
    for (let round = 0; round < sized(300) || moves < MOVES_MIN; round++) await compare(clients, requests.pipeline());
    await compare(clients, ALL_DATA);
  } finally {
    isOver = true;
    await moving;
  }
  expect(Number(await infoField(node, 'cluster', 'cluster_cross_slot_splits'))).toBeGreaterThan(100);
});

/** Each argument is a call, in which # stands for a key. */
const CALLS = `local out = {}
for i = 2, #ARGV do
  local words = {}
  for word in ARGV[i]:gmatch('%S+') do words[#words + 1] = word:sub(1, 1) == '#' and KEYS[tonumber(word:sub(2))] or word end
  redis.setresp(tonumber(ARGV[1]))
  local reply = redis.pcall(unpack(words))
  out[i - 1] = type(reply) == 'table' and reply.err or reply
end
return out`;
/** The first two keys are mostly hashes, and then come a list, a sorted set and a set. */
const ON_COPIES = [
  ...['HSET #1 ? ?', 'HINCRBY #2 ? ?', 'HDEL #1 ?', 'HDEL #2 ? ?', 'HMGET #1 ? ?', 'HGET #2 ?', 'HLEN #2', 'EXISTS #1'],
  ...['RPUSH #3 ?', 'LPOP #3', 'LRANGE #3 0 -1', 'ZINCRBY #4 0.1 ?', 'ZPOPMIN #4', 'ZRANGE #4 0 -1 WITHSCORES'],
  ...['SADD #5 ?', 'SREM #5 ?', 'SISMEMBER #5 ?', 'EXISTS #3', 'ZSCORE #4 ?', 'SCARD #5'],
];
const NOT_ON_COPIES = [
  ...[
    'HRANDFIELD #1 0',
    'TYPE #3',
    'DEL #?',
    'RENAME #1 #2',
    'PEXPIRE #? 0',
    'EXPIRE #? 1000',
    'SET #? ?',
    'LLEN #?',
    'SELECT 1',
  ],
  ...['HEXPIRE #1 1000 FIELDS 1 ?', 'HPEXPIRE #2 0 FIELDS 1 ?', 'FLUSHDB', 'SELECT 0', 'HINCRBY #1 ? x', 'KEYS none'],
  ...[`RPUSH #3 ${'.'.repeat(5000)}`, `HSET #1 ? ${'.'.repeat(70_000)}`],
];

async function dumpsOf(nodes: readonly ClusterNode[]): Promise<number> {
  const stats = await Promise.all(nodes.map((node) => infoField(node, 'commandstats', 'cmdstat_dump')));
  return stats.reduce((sum, text) => sum + Number(/calls=(\d+)/.exec(text)?.[1] ?? 0), 0);
}

it('a script of many calls on small keys gets the same replies from their copies', { timeout: 600_000 }, async () => {
  const nodes = await startNodes('memory', 3, 1, 1);
  const clients = [await RawClient.open((await servers.start()).port), await (nodes[0] as ClusterNode).open()];
  for (const client of clients) onTestFinished(() => client.close());
  const random = new Random(SEED);
  const keys = ['a', 'b', 'c', 'd', 'e'];
  const drawCall = () =>
    random.pick(random.chance(0.06) ? NOT_ON_COPIES : ON_COPIES).replaceAll('?', () => `${random.between(1, 4)}`);
  const state = ['HMGET a 1 2 3 4', 'HMGET b 1 2 3 4', 'LRANGE c 0 -1', 'ZRANGE d 0 -1 WITHSCORES', 'SORT e', 'DBSIZE'];
  const rounds = sized(400);
  for (let round = 0; round < rounds; round++) {
    const script = ['EVAL', CALLS, keys.length, ...keys, random.pick([2, 3]), ...Array.from({ length: 20 }, drawCall)];
    const reset = random.chance(0.1) ? [['FLUSHALL']] : [];
    const requests = random.chance(0.2) ? [['MULTI'], ['HSET', 'a', 1, 1], script, ['EXEC']] : [script];
    await compare(clients, [...reset, ...requests, ...state.map((words) => words.split(' '))]);
  }
  expect(await dumpsOf(nodes)).toBeGreaterThan(rounds);
});

it.runIf(IS_THOROUGH).each([
  { storage: 'disk', count: 2, replicas: 2, shards: 2 },
  { storage: 'memory', count: 3, replicas: 1, shards: 1 },
])('so do concurrent ones while slots move, in $storage with $replicas copies', { timeout: 600_000 }, async (shape) => {
  const nodes = await startNodes(shape.storage, shape.count, shape.replicas, shape.shards);
  // Each script takes a number from the last key, which gives their serial order.
  const keys = ['a', 'b', 'c', 'd', 'e', 'order'];
  const others = NOT_ON_COPIES.filter((call) => call.includes('#'));
  const runs: { script: Word[]; reply: unknown }[] = [];
  let [moves, isOver] = [0, false];
  const move = async (random: Random) => {
    while (!isOver) moves += Number(await moveSome(nodes, keys.map(binOfKey), random));
  };
  const run = async (node: ClusterNode, i: number) => {
    const [client, random] = [await node.open(), new Random(100 * SEED + i)];
    onTestFinished(() => client.close());
    const drawCall = () =>
      random.pick(random.chance(0.06) ? others : ON_COPIES).replaceAll('?', () => `${random.between(1, 4)}`);
    while (!isOver && (runs.length < sized(100) || moves < 2)) {
      const calls = ['HINCRBY #6 last 1', ...Array.from({ length: 20 }, drawCall)];
      const script = ['EVAL', CALLS, keys.length, ...keys, 2, ...calls];
      const reply = await client.call(...script);
      expect(reply, REPLAY).toBeInstanceOf(Array);
      runs[(reply as [number])[0] - 1] = { script, reply };
    }
  };
  const moving = move(new Random(SEED));
  try {
    await Promise.all(nodes.map(run));
  } finally {
    isOver = true;
    await moving;
  }
  const single = await RawClient.open((await servers.start()).port);
  onTestFinished(() => single.close());
  for (const { script, reply } of runs) expect(reply, REPLAY).toEqual(await single.call(...script));
  expect(await dumpsOf(nodes)).toBeGreaterThan(runs.length / 2);
});

it.runIf(IS_THOROUGH)('gives no internal error to several such clients at once', { timeout: 600_000 }, async () => {
  const nodes = await startNodes('disk', 2, 2, 2);
  await ask(nodes[0] as ClusterNode, 'FUNCTION', 'LOAD', LIBRARY);
  let isOver = false;
  const move = async (random: Random) => {
    while (!isOver) await moveSome(nodes, BINS, random);
  };
  const run = async (node: ClusterNode, i: number) => {
    const client = await node.open();
    onTestFinished(() => client.close());
    const requests = new Requests(new Random(100 * SEED + i));
    for (let round = 0; round < 150 && !isOver; round++) {
      const pipeline = requests.pipeline();
      client.send(Buffer.concat(pipeline.map((words) => request(...words))));
      const replies = shown((await client.replies(pipeline.length)).map(plain));
      expect(replies, REPLAY).not.toContain('internal error');
    }
  };
  const moving = move(new Random(SEED));
  try {
    await Promise.all(nodes.map(run));
  } finally {
    isOver = true;
    await moving;
  }
});
