/**
 * Torture for `cluster-storage memory`. Any nodes may fail, and no client may see an old value. After a round that has
 * troubled only one node, nothing may be lost either, unless keys have one copy. The cluster must always heal by itself,
 * and then be balanced, have a node to spare and have answered every request.
 * Its memory is full, of keys that may be evicted.
 */
import { readdirSync } from 'node:fs';
import { ClusterNode } from '../support/cluster/node.js';
import { QUICK_FAILOVER } from '../support/cluster/tick.js';
import { Diskless, type Shape, toleratedAt } from '../support/diskless.js';
import { type CacheOperation, findOldValue } from '../support/old-values.js';
import { Random } from '../support/random.js';
import { type RawClient, request } from '../support/raw-client.js';
import { CHECKED_MAIN } from '../support/server-process.js';
import { sleep, soon, waitFor } from '../support/wait.js';
import { STEPS } from './operator.js';
import { ALARMS, type TortureOptions } from './torture.js';

const KEYS = 24;
/** Keys that are written before a round and read after it. Together they outgrow the log's tail. */
const WITNESSES = 400;
const WITNESS_BYTES = 4000;
/** Longer than a node takes to answer with an error. */
const ANSWER_MS = 6000;
const MEMORY = 16 * 1024 ** 2;
const BALLAST = 'x'.repeat(900);
/** The hot keys and the witnesses weigh on some bins. */
const UNEVEN_BINS = 16;
const OPTIONS = {
  ...QUICK_FAILOVER,
  shards: 2,
  maxmemory: MEMORY,
  'maxmemory-policy': 'volatile-lru',
  'shutdown-timeout': 60,
  'cluster-write-timeout': 1500,
  'log-cache-size': '1mb',
  'cluster-compare-interval': 2,
};
const SET = "return redis.call('SET', KEYS[1], ARGV[1])";

type Fault = (cluster: Diskless, nodes: ClusterNode[], random: Random) => unknown;

/** Each lasts until the cluster is healed. */
const FAULTS: Readonly<Record<string, Fault>> = {
  killed: (_, nodes) => Promise.all(nodes.map((node) => node.kill())),
  restarted: (cluster, nodes) => cluster.restart(...nodes),
  'told to end': (_, nodes) => Promise.all(nodes.map((node) => node.terminate())),
  stopped: (_, nodes) => nodes.map((node) => node.isRunning && node.stop()),
  'held off': (cluster, nodes) => cluster.around(...nodes).map((link) => link.hold()),
  'broken off': (cluster, nodes) => cluster.around(...nodes).map((link) => link.break()),
  'cut off and restarted': (cluster, nodes) => {
    for (const link of cluster.around(...nodes)) link.break();
    return cluster.restart(...nodes);
  },
  'partly cut off': (cluster, nodes, random) =>
    cluster.around(...nodes).map((link) => random.chance(0.5) && link.hold()),
  'far away': (cluster, nodes, random) =>
    cluster.around(...nodes).map((link) => link.distance(random.pick([60, 250]), 100)),
};

export interface DisklessResult {
  rounds: number;
  faults: number;
  hits: number;
  operations: number;
  /** Rounds after which every key had to be there. */
  kept: number;
  forgotten: number;
  snapshots: number;
}

/** What the clients of a round share. */
interface Running {
  isOn: boolean;
  readonly errors: Set<string>;
  /** Requests that had no reply in time. Their connections stay open, after `received` earlier replies. */
  readonly overdue: { readonly what: string; readonly client: RawClient; readonly received: number }[];
}

export async function tortureWithoutDisks(options: TortureOptions, shape: Shape): Promise<DisklessResult> {
  const { seed, nodes, say } = options;
  const total = { rounds: 0, faults: 0, hits: 0, operations: 0, kept: 0, forgotten: 0, snapshots: 0 };
  const random = new Random(seed);
  ClusterNode.defaultMain = CHECKED_MAIN;
  const cluster = await Diskless.make(nodes, shape, OPTIONS, true, shape === 'peers' ? 0 : 2);
  const until = Date.now() + options.forMs;
  let history: CacheOperation[] = [];
  try {
    await (await cluster.heal()).settle();
    for (; total.rounds < options.rounds && (total.rounds === 0 || Date.now() < until); total.rounds++) {
      const before = history.length;
      const faults = await playRound(cluster, shape, random, options, history, total);
      const problem = findOldValue(history);
      if (problem !== undefined) throw new Error(`${faults}: ${problem}`);
      const own = history.slice(before);
      total.operations += own.length;
      total.hits += own.filter(({ isRead, value }) => isRead && value !== null).length;
      say(`round ${total.rounds}: ${faults}: ${own.length} operations`);
      history = history.filter(({ isRead }) => !isRead);
    }
    const lines = cluster.outputs().split('\n');
    const alarms = lines.filter((line) => ALARMS.test(line));
    if (alarms.length !== 0) throw new Error(`nodes have logged:\n${alarms.join('\n')}`);
    const files = cluster.nodes.flatMap(({ directory }) => readdirSync(directory));
    if (files.length !== 0) throw new Error(`nodes have written ${files.join(', ')}`);
    total.forgotten = lines.filter((line) => line.includes('keys are forgotten')).length;
    total.snapshots = lines.filter((line) => line.includes('data was loaded from another node')).length;
    return total;
  } catch (error) {
    say(cluster.outputs());
    throw new Error(`seed ${seed}, round ${total.rounds}: ${(error as Error).message}`);
  } finally {
    ClusterNode.defaultMain = undefined;
    await cluster.end();
  }
}

async function playRound(
  cluster: Diskless,
  shape: Shape,
  random: Random,
  { clients, faultMs }: TortureOptions,
  history: CacheOperation[],
  total: DisklessResult,
): Promise<string> {
  const step =
    shape !== 'peers' && cluster.nodes.length >= 3 && random.chance(0.5) ? random.pick(Object.keys(STEPS)) : undefined;
  const victim = step === undefined && random.chance(0.4) ? random.pick(cluster.nodes) : undefined;
  const faults = step === undefined ? random.between(1, 3) : random.below(3);
  const mustKeep = faults === 0 || (victim !== undefined && (shape === 'peers' || shape >= 3));
  await fillUp(cluster, shape);
  const mark = String(total.rounds).padEnd(WITNESS_BYTES, '.');
  await eachWitness(cluster, (client, key) => client.call('SET', key, mark).then((reply) => reply === 'OK'));
  const running: Running = { isOn: true, errors: new Set(), overdue: [] };
  const work = Array.from({ length: clients }, (_, i) =>
    runClient(cluster, new Random(random.word()), `${total.rounds}.${i}`, history, running),
  );
  const stopClients = (): Promise<unknown> => {
    running.isOn = false;
    return Promise.all(work);
  };
  const done: string[] = [];
  try {
    if (step !== undefined) {
      const node = random.pick(cluster.nodes);
      done.push(`${node.id} ${step}`);
      await STEPS[step]?.(cluster, node);
    }
    for (let n = faults; n > 0; n--, total.faults++) {
      const first = victim ?? random.pick(cluster.nodes);
      const nodes = cluster.nodes.filter((node) => node === first || (victim === undefined && random.chance(0.35)));
      const name = random.pick(Object.keys(FAULTS));
      done.push(`${nodes.map(({ id }) => id).join('')} ${name}`);
      await FAULTS[name]?.(cluster, nodes, random);
      await sleep(random.between(faultMs / 8, 2 * faultMs));
    }
    await (await cluster.heal()).settle(cluster.nodes, UNEVEN_BINS);
    await waitFor(
      async () => cluster.nodes.length < 3 || !(await Promise.all(cluster.nodes.map(toleratedAt))).includes(0),
    );
    await sleep(1000);
    let lost = 0;
    await eachWitness(cluster, async (client, key) => {
      const reply = await client.call('GET', key);
      if (String(reply).startsWith('-')) return false;
      if (reply !== null && String(reply) !== mark)
        throw new Error(`${key} is from round ${Number.parseInt(String(reply), 10)}`);
      lost += Number(reply === null);
      return true;
    });
    const odd = [...running.errors].filter((error) => error.startsWith('-ERR'));
    if (faults === 0 && odd.length !== 0) throw new Error(`clients have got ${odd.join(', ')}`);
    if (mustKeep && lost !== 0) throw new Error(`${lost} keys are lost`);
    await stopClients();
    await awaitOverdue(running);
    total.kept += Number(mustKeep);
    return `${done.join(', ')}: ${lost} of ${WITNESSES} keys forgotten`;
  } catch (error) {
    throw new Error(`${done.join(', ')}: ${(error as Error).message}`);
  } finally {
    await stopClients();
    for (const { client } of running.overdue) client.close();
  }
}

async function awaitOverdue({ overdue }: Running): Promise<void> {
  const hanging = () => overdue.filter(({ client, received }) => !client.isClosed && client.received === received);
  await waitFor(() => hanging().length === 0).catch(() => {
    throw new Error(`requests hang: ${hanging().map(({ what }) => what)}`);
  });
}

async function fillUp(cluster: Diskless, shape: Shape): Promise<void> {
  const count = (MEMORY * (shape === 'peers' ? 1 : cluster.nodes.length / shape)) / BALLAST.length;
  const client = await (cluster.nodes[0] as ClusterNode).open();
  for (let first = 0; first < count; first += 500) {
    client.send(
      Buffer.concat(
        Array.from({ length: 500 }, (_, i) => request('SET', `ballast:${first + i}`, BALLAST, 'EX', 36_000)),
      ),
    );
    await client.replies(500);
  }
  client.close();
}

/** Repeats `act` for each key until it succeeds. */
async function eachWitness(
  cluster: Diskless,
  act: (client: RawClient, key: string) => Promise<boolean>,
): Promise<void> {
  const left = Array.from({ length: WITNESSES }, (_, i) => `witness:${i}`);
  await waitFor(async () => {
    const client = await (cluster.nodes[0] as ClusterNode).open();
    try {
      while (left.length !== 0 && (await act(client, left.at(-1) as string))) left.pop();
    } finally {
      client.close();
    }
    return left.length === 0;
  });
}

/** A client stays with its node, so that one which is cut off or stopped is asked too. */
async function runClient(
  cluster: Diskless,
  random: Random,
  name: string,
  history: CacheOperation[],
  running: Running,
): Promise<void> {
  const node = cluster.nodes[Number(name.split('.')[1]) % cluster.nodes.length] as ClusterNode;
  let client: RawClient | undefined;
  for (let count = 0; running.isOn; count++) {
    const key = `key:${random.below(KEYS)}`;
    const kind = random.pick(['GET', 'GET', 'GET', 'GET', 'SET', 'EVAL', 'DEL'] as const);
    const value = kind === 'SET' || kind === 'EVAL' ? `${name}.${count}` : null;
    const words = { GET: [key], DEL: [key], SET: [key, value], EVAL: [SET, 1, key, value] }[kind] as string[];
    try {
      client ??= await node.open();
      const start = performance.now();
      const write: CacheOperation = { key, isRead: false, value, start, end: Number.POSITIVE_INFINITY };
      if (kind !== 'GET') history.push(write);
      const reply = await soon(client.call(kind, ...words), ANSWER_MS);
      if (String(reply).startsWith('-')) {
        running.errors.add(String(reply));
        write.failedAt = performance.now();
        await sleep(20);
      } else if (kind !== 'GET') write.end = performance.now();
      else
        history.push({
          key,
          isRead: true,
          value: reply === null ? null : String(reply),
          start,
          end: performance.now(),
        });
      await sleep(random.below(10));
    } catch {
      if (client !== undefined)
        running.overdue.push({ what: `${kind} ${key} at ${node.id}`, client, received: client.received });
      client = undefined;
      await sleep(50);
    }
  }
  client?.close();
}
