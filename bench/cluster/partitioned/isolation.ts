/** What isolation costs on three `cache --join` nodes with one copy: plain requests, batches, a flush, and Bottleneck. */
import Bottleneck from 'bottleneck';
import { Redis } from 'ioredis';
import { Diskless } from '../../../test/support/diskless.js';
import { ask } from '../../../test/support/groups.js';
import type { RedisPeer } from '../../../test/support/installed.js';
import { sleep } from '../../../test/support/wait.js';
import { runAlternately } from '../../support/alternate.js';
import { type Batch, storeKeys } from '../../support/drive.js';
import type { Metrics } from '../../support/metrics.js';
import { matchesFilter } from '../../support/options.js';
import { encodeRequest, type Keys, keyOf, valueText } from '../../support/requests.js';
import { withClient } from '../../support/resp-client.js';
import { rotated } from '../../support/rounds.js';
import { printProgress } from '../../support/run.js';
import { type RunningServer, redisCommand, startServer } from '../../support/servers.js';
import type { ISOLATION_ROWS, Options } from '../options.js';
import { buildsOf, serverAt } from '../run.js';

type RowName = (typeof ISOLATION_ROWS)[number];

interface Contestant extends RunningServer {
  /** The client ports of all its nodes. */
  readonly ports: readonly number[];
}

interface CpuRow {
  readonly name: RowName;
  readonly label: string;
  /** `--requests` divided by this are sent in a round. */
  readonly cost: number;
  /** The commands of request `i`, and their replies. */
  readonly exchange: (i: number) => readonly [commands: readonly string[][], replies: string];
}

interface TimeRow {
  readonly name: RowName;
  readonly label: string;
  /** Returns milliseconds. */
  readonly measure: (contestant: Contestant, options: Options) => Promise<number>;
}

const CONNECTIONS = 50;
/** Each connection makes this many round trips before it is the other build's turn. */
const ROUND_TRIPS = 40;
/** V8 needs them to optimize the nodes' code. */
const WARMING_ROUNDS = 2;
const VALUE = valueText(64);
const VALUE_REPLY = `$${VALUE.length}\r\n${VALUE}\r\n`;
/** Nothing writes them while it is measured. */
const READ: Keys = { prefix: 'key:', count: 10_000 };
/** Enough that concurrent batches share no key. They still share slots, as in an application. */
const WRITTEN: Keys = { prefix: 'new:', count: 10_000 };
const JOBS = { count: 120, ms: 10, atOnce: 4, clients: 3 } as const;
/** As WordPress's Redis Object Cache flushes one site. */
const FLUSH = `local cursor, deleted = 0, 0
repeat
  local page = redis.call('SCAN', cursor, 'MATCH', ARGV[1])
  cursor = tonumber(page[1])
  for _, key in ipairs(page[2]) do deleted = deleted + redis.call('DEL', key) end
until cursor == 0
return deleted`;

const keysOf = (keys: Keys, i: number, length: number): string[] =>
  Array.from({ length }, (_, k) => keyOf(keys, (i * length + k) % keys.count));

const setsOf = (i: number, length: number): string[][] => keysOf(WRITTEN, i, length).map((key) => ['SET', key, VALUE]);

const batchRow = (size: 10 | 100): CpuRow => ({
  name: `batch-${size}`,
  label: `a transaction of ${size} SETs`,
  cost: size,
  exchange: (i) => [
    [['MULTI'], ...setsOf(i, size), ['EXEC']],
    `+OK\r\n${'+QUEUED\r\n'.repeat(size)}*${size}\r\n${'+OK\r\n'.repeat(size)}`,
  ],
});

const CPU_ROWS: readonly CpuRow[] = [
  { name: 'plain-get', label: 'GET', cost: 1, exchange: (i) => [[['GET', ...keysOf(READ, i, 1)]], VALUE_REPLY] },
  { name: 'plain-set', label: 'SET', cost: 1, exchange: (i) => [setsOf(i, 1), '+OK\r\n'] },
  {
    name: 'quiet-mget',
    label: 'an MGET of 10 keys that nobody writes',
    cost: 4,
    exchange: (i) => [[['MGET', ...keysOf(READ, i, 10)]], `*10\r\n${VALUE_REPLY.repeat(10)}`],
  },
  batchRow(10),
  batchRow(100),
];

async function timeFlush(server: Contestant, { keys: count }: Options): Promise<number> {
  await storeKeys(server, { prefix: 'blog:posts:', count }, 'old');
  return withClient(server.port, async (client) => {
    const began = performance.now();
    const deleted = await client.integer('EVAL', FLUSH, 0, 'blog:*');
    if (deleted !== count) throw new Error(`${server.name}: the flush has deleted ${deleted} of ${count} keys`);
    return performance.now() - began;
  });
}

async function timeJobs({ name, ports }: Contestant, { smoke }: Options): Promise<number> {
  const id = crypto.randomUUID();
  const failure = Promise.withResolvers<never>();
  const limiters = Array.from({ length: JOBS.clients }, (_, i) => {
    const clientOptions = { host: '127.0.0.1', port: ports[i % ports.length] };
    const limiter = new Bottleneck({ id, maxConcurrent: JOBS.atOnce, datastore: 'ioredis', Redis, clientOptions });
    limiter.on('error', failure.reject);
    return limiter;
  });
  let running = 0;
  const job = async (): Promise<void> => {
    if (++running > JOBS.atOnce) throw new Error(`${name}: ${running} jobs ran at once`);
    await sleep(JOBS.ms);
    running--;
  };
  const runAll = async (): Promise<number> => {
    for (const limiter of limiters) await limiter.ready();
    const length = (smoke ? JOBS.count / 10 : JOBS.count) / JOBS.clients;
    const began = performance.now();
    await Promise.all(limiters.flatMap((limiter) => Array.from({ length }, () => limiter.schedule(job))));
    return performance.now() - began;
  };
  try {
    return await Promise.race([failure.promise, runAll()]);
  } finally {
    await Promise.all(limiters.map((limiter) => limiter.disconnect(true)));
  }
}

const timeRowsOf = ({ keys }: Options): TimeRow[] => [
  { name: 'prefix-flush', label: `a script's flush of ${keys} keys by prefix`, measure: timeFlush },
  {
    name: 'bottleneck',
    label: `${JOBS.count} jobs of ${JOBS.ms} ms under Bottleneck, ${JOBS.atOnce} at a time from ${JOBS.clients} clients`,
    measure: timeJobs,
  },
];

async function startCache(name: string, main: string): Promise<Contestant> {
  // In 0.5.0, `cache --join` does not imply `split`.
  const cluster = await Diskless.make(3, 1, { 'cluster-cross-slot': 'split', maxmemory: '256mb' });
  try {
    for (const node of cluster.nodes) Object.assign(node, { main, command: ['cache'] });
    await (await cluster.heal()).settle();
    for (const node of cluster.nodes) await ask(node, 'CONFIG', 'SET', 'cluster-balance', 'no');
  } catch (error) {
    await cluster.end();
    throw error;
  }
  const ports = cluster.nodes.map((node) => node.ports.client);
  return { ...serverAt(name, cluster, cluster.nodes[0] as Diskless['nodes'][number]), ports };
}

const firstRound = ({ smoke }: Options): number => (smoke ? 0 : -WARMING_ROUNDS);

async function measureCpu(
  { name, label, cost, exchange }: CpuRow,
  builds: readonly Contestant[],
  options: Options,
  metrics: Metrics,
): Promise<void> {
  const batches = Array.from({ length: Math.ceil(options.requests / cost) }, (_, i): Batch => {
    const [commands, replies] = exchange(i);
    return { bytes: Buffer.from(commands.map(encodeRequest).join('')), requests: 1, replies: Buffer.from(replies) };
  });
  const [, replies] = exchange(0);
  const group = `CPU time of all three nodes per request, ${CONNECTIONS} connections to one of them`;
  for (let round = firstRound(options); round < options.rounds; round++) {
    const shares = rotated(builds, round + WARMING_ROUNDS).map((server) => ({
      server,
      loads: [{ batches, reply: replies }],
    }));
    for (const { server, requests, serverCpuSeconds } of await runAlternately(shares, CONNECTIONS, ROUND_TRIPS)) {
      const us = serverCpuSeconds && (1e6 * serverCpuSeconds) / requests;
      if (round >= 0) metrics.add({ id: `isolation/${name}`, group, label, unit: 'us' }, server, round, us);
    }
    printProgress('.');
  }
}

async function measureTime(
  { name, label, measure }: TimeRow,
  contestants: readonly Contestant[],
  options: Options,
  metrics: Metrics,
): Promise<void> {
  const info = { id: `isolation/${name}`, group: 'Time on three nodes, and on one Redis', label, unit: 'ms' } as const;
  for (let round = firstRound(options); round < options.rounds; round++) {
    for (const contestant of rotated(contestants, round + WARMING_ROUNDS)) {
      const ms = await measure(contestant, options);
      if (round >= 0) metrics.add(info, contestant.name, round, ms);
    }
    printProgress('.');
  }
}

export async function measureIsolation(peers: readonly RedisPeer[], options: Options, metrics: Metrics): Promise<void> {
  const isChosen = ({ name }: CpuRow | TimeRow): boolean => matchesFilter(options.cases, name);
  const contestants: Contestant[] = [];
  try {
    for (const { name, main } of buildsOf(options, 'groups')) contestants.push(await startCache(name, main));
    for (const build of contestants) await storeKeys(build, READ, VALUE);
    for (const row of CPU_ROWS.filter(isChosen))
      await metrics.attempt(row.name, () => measureCpu(row, contestants, options, metrics));
    const timeRows = timeRowsOf(options).filter(isChosen);
    for (const peer of timeRows.length === 0 ? [] : peers.filter(({ name }) => name === 'redis')) {
      const server = await startServer(redisCommand(peer));
      contestants.push({ ...server, name: 'one-redis', ports: [server.port] });
    }
    for (const row of timeRows) {
      for (const { port } of contestants) await withClient(port, (client) => client.send('FLUSHALL'));
      await metrics.attempt(row.name, () => measureTime(row, contestants, options, metrics));
    }
    printProgress('\n');
  } finally {
    await Promise.all(contestants.map((contestant) => contestant.stop()));
  }
}
