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
