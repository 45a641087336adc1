/** The requests of many clients are isolated, whatever their keys, while slots and leaders move. */
import { describe, expect, it, onTestFailed, onTestFinished } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask, binOfKey } from '../../support/groups.js';
import { Random } from '../../support/random.js';
import type { RawClient } from '../../support/raw-client.js';
import { ifThorough, SEED, sized } from '../../support/seed.js';
import { useServer } from '../../support/servers.js';
import { ISOLATED, SplitClients } from '../../support/split-clients.js';
import { sleep, waitFor } from '../../support/wait.js';
import { moveSome, startNodes } from './cluster.js';
import { checkUnit, EXPIRING, LASTING } from './expiring.js';
import { type Call, checkOrder } from './orders.js';
import { KEYS } from './requests.js';
import { CLIENTS, play, type Round, Rounds, SUBJECTS } from './rounds.js';

const MOVES_MIN = 4;
const model = useServer({ shards: 1 });

async function connect(nodes: readonly ClusterNode[], count: number): Promise<RawClient[]> {
  const clients = await Promise.all(
    Array.from({ length: count }, (_, i) => (nodes[i % nodes.length] as ClusterNode).open()),
  );
  onTestFinished(() => clients.forEach((client) => void client.close()));
  return clients;
}

describe.each([
  { storage: 'memory', count: 3, replicas: 1, shards: 1 },
  { storage: 'disk', count: 2, replicas: 2, shards: 2 },
  ...ifThorough({ storage: 'memory', count: 4, replicas: 3, shards: 1 }),
])('$count groups of $replicas in $storage, $shards shards', { timeout: 900_000 }, (shape) => {
  const { storage, count, replicas, shards } = shape;

  function start(): Promise<ClusterNode[]> {
    onTestFailed(() => console.log(`SEED=${SEED} npx vitest run test/fuzz/split/isolation`));
    return startNodes(storage, count, replicas, shards);
  }

  /** Moves the keys' slots and the leaders until `work` ends. That must go on at least until `hasMoved`. */
  async function amidChanges(
    nodes: readonly ClusterNode[],
    keys: readonly string[],
    work: (hasMoved: () => boolean) => Promise<unknown>,
  ): Promise<void> {
    const random = new Random(SEED);
    const bins = [...new Set([0, ...keys.map(binOfKey)])];
    let [moves, isOver] = [0, false];
    const change = async () => {
      for (; !isOver; await sleep(50)) {
        moves += Number(await moveSome(nodes, bins, random));
        // A leader refuses that.
        if (replicas > 1 && random.chance(0.3)) await ask(random.pick(nodes), 'CLUSTER', 'FAILOVER').catch(() => {});
      }
    };
    await Promise.all([change(), work(() => moves >= MOVES_MIN).finally(() => (isOver = true))]);
  }

  it('transactions, scripts, watches and scans are serializable', async () => {
    const nodes = await start();
    const first = nodes[0] as ClusterNode;
    const forms = [...ISOLATED, 'scanning', 'watched', 'mget', 'mget'] as const;
    const clients = new SplitClients(() => nodes, { seed: SEED, prefix: '', clients: 12, keys: 10, forms });
    await amidChanges(nodes, clients.keys, async (hasMoved) => {
      while (clients.history.length < sized(6000) || !hasMoved()) await sleep(50);
    }).finally(() => clients.end());
    await clients.verify(first);
    expect(Object.fromEntries(clients.errors)).toEqual({});
    for (const form of forms)
      expect(
        clients.history.filter(({ name, outcome }) => name.startsWith(form) && outcome === 'done'),
        form,
      ).not.toEqual([]);

    const canary = new SplitClients(() => nodes, {
      seed: SEED,
      prefix: 'c',
      clients: 12,
      keys: 10,
      forms: ['pipeline'],
    });
    while (canary.history.length < 1000) await sleep(50);
    await canary.end();
    await expect(canary.verify(first)).rejects.toThrow('a cycle');
  });

  it.each<[string, number, (rounds: Rounds, i: number) => Round]>([
    [
      'commands on several keys',
      4 * SUBJECTS.length,
      (rounds, i) => rounds.around(SUBJECTS[i % SUBJECTS.length] as string),
    ],
    ['pipelines of batches', 300, (rounds) => rounds.pipelines()],
    ['blocking pops', 150, (rounds) => rounds.pops()],
  ])('%s have the replies of one server', async (_, size, draw) => {
    const nodes = await start();
    const [clients, server] = [await connect(nodes, CLIENTS), await model.open()];
    const rounds = new Rounds(new Random(100 * SEED + replicas));
    await amidChanges(nodes, KEYS, async (hasMoved) => {
      for (let i = 0; i < sized(size) || !hasMoved(); i++) {
        // So each part of a round gets to every node.
        clients.push(clients.shift() as RawClient);
        await checkOrder(server, await play(clients, draw(rounds, i)));
      }
    });
  });

  it('no key expires within a unit, and each does afterwards', async () => {
    const nodes = await start();
    const clients = await connect(nodes, 4);
    await amidChanges(nodes, [...EXPIRING, ...LASTING], (hasMoved) => {
      const run = async (client: RawClient, i: number) => {
        const random = new Random(100 * SEED + i);
        for (let seen = 0; seen < sized(120) || !hasMoved();)
          seen += Number(await checkUnit(client, random.pick(['transaction', 'declared', 'undeclared']), random));
      };
      return Promise.all(clients.map(run));
    });
    await waitFor(async () => (await ask(nodes[0] as ClusterNode, 'EXISTS', ...EXPIRING)) === 0);

    const canary = async (random: Random) => {
      for (;;) await checkUnit(clients[0] as RawClient, 'loose', random);
    };
    await expect(canary(new Random(SEED))).rejects.toThrow('has come or gone');
  });
});

describe('the search for an order', () => {
  /** Each call is its client, when it was sent and answered, its command, and its reply. */
  async function check(...calls: [number, number, number, string, unknown][]): Promise<void> {
    const callOf = ([client, sentAt, answeredAt, command, reply]: (typeof calls)[number]): Call => {
      const words = command.split(' ');
      return {
        client,
        sentAt,
        answeredAt,
        request: [words],
        keys: words.filter((word) => /^[a-z]$/.test(word)),
        reply,
      };
    };
    await checkOrder(await model.open(), calls.map(callOf));
  }

  it.each<[string, unknown, unknown, (reply: unknown) => Parameters<typeof check>]>([
    [
      'half of a write',
      [null, null],
      ['1', null],
      (reply) => [
        [0, 0, 2, 'MSET a 1 b 1', 'OK'],
        [1, 1, 3, 'MGET a b', reply],
      ],
    ],
    [
      'an old value',
      '1',
      null,
      (reply) => [
        [0, 0, 1, 'SET a 1', 'OK'],
        [1, 2, 3, 'GET a', reply],
      ],
    ],
    [
      'a request that passes an earlier one',
      '1',
      null,
      (reply) => [
        [0, 0, 2, 'MSET a 1 b 1', 'OK'],
        [0, 1, 3, 'GET b', reply],
      ],
    ],
    [
      'an element that is taken twice',
      null,
      ['b', '1'],
      (reply) => [
        [0, 0, 3, 'BLPOP a b 1', ['b', '1']],
        [1, 1, 4, 'BLPOP b a 1', reply],
        [2, 2, 5, 'RPUSH b 1', 1],
      ],
    ],
    [
      'a lost element',
      1,
      0,
      (reply) => [
        [0, 0, 2, 'BLPOP a b 1', null],
        [1, 1, 3, 'RPUSH b 1', 1],
        [1, 4, 5, 'LLEN b', reply],
      ],
    ],
  ])('finds %s', async (_, right, wrong, callsWith) => {
    await check(...callsWith(right));
    await expect(check(...callsWith(wrong))).rejects.toThrow('no order');
  });
});
