/** The CPU time of what a PHP site sends: each visit has a connection of its own, with one request at a time. */
import { startOurs } from '../cluster/storage/contestants.js';
import { PAGE_CLUSTER, PAGE_ROWS } from '../figures/pages.js';
import { STORAGE_KINDS } from '../figures/rows.js';
import { BASELINE, FLOOR, OURS } from '../support/contestants.js';
import { floorOfReads, startForwardingFloor } from '../support/floor.js';
import { matchesFilter } from '../support/options.js';
import { totalCpuSeconds } from '../support/process-stats.js';
import { Random } from '../support/requests.js';
import { type Words, withClient } from '../support/resp-client.js';
import { rotated } from '../support/rounds.js';
import { printProgress } from '../support/run.js';
import { type RunningServer, type ServerCommand, withServers } from '../support/servers.js';
import type { Run } from './options.js';

type Row = (typeof PAGE_ROWS)[number];

const KEYS = 3000;
/** V8 optimizes the code of a connection only after some thousands. */
const WARMING_ROUNDS = 8;
const MEBIBYTES = 128;
/** About the size of the servers' replies. */
const INFO_BYTES = 6000;

const times = <T>(count: number, make: () => T): T[] => Array.from({ length: count }, make);

/** The mix of a recording of WordPress with the plug-in Redis Object Cache. */
function pageOf(random: Random): Words[] {
  const key = (): string => `wp:posts:${random.below(KEYS)}`;
  return [
    ['PING'],
    ['INFO'],
    ...times(33, () => ['GET', key()]),
    ...times(8, () => ['MGET', ...times(random.below(4) === 0 ? 4 : 1, key)]),
    ...times(14, () => ['SET', key(), 'x'.repeat(random.below(14) === 0 ? 8000 : 72)]),
    ...times(3, () => ['DEL', key()]),
    ['ZADD', 'wp:metrics', random.below(1000), key()],
  ];
}

function visitOf({ id, per }: Row, random: Random, keys: NodeKeys): Words[] {
  switch (id) {
    case 'sites/page':
      return pageOf(random);
    case 'sites/connection':
      return [['PING']];
    case 'sites/greeting':
      return [
        ['HELLO', 2],
        ['SELECT', 0],
        ['CLIENT', 'SETNAME', 'site'],
        ['CLIENT', 'SETINFO', 'LIB-NAME', 'client'],
        ['CLIENT', 'SETINFO', 'LIB-VER', '1.0'],
        ['QUIT'],
      ];
    case 'sites/INFO':
      return times(per, () => ['INFO']);
    default:
      return times(per, () => ['GET', id === 'sites/own' ? keys.own : keys.forwarded]);
  }
}

interface NodeKeys {
  readonly own: string;
  readonly forwarded: string;
}

/** A lookup counts in the statistics of the node that has its key. A single server has all. */
function findKeys({ port }: RunningServer): Promise<NodeKeys> {
  return withClient(port, async (client) => {
    const keys = { own: 'key', forwarded: 'key' };
    const misses = async (): Promise<unknown> => (await client.info('stats')).get('keyspace_misses');
    for (let i = 0; i < 50; i++) {
      const before = await misses();
      await client.send('GET', `key:${i}`);
      keys[before === (await misses()) ? 'forwarded' : 'own'] = `key:${i}`;
    }
    return keys;
  });
}

/** Resolves to the server's CPU time in microseconds. */
async function visitAll({ port, pid, pids }: RunningServer, visits: Words[][], clients: number): Promise<number> {
  const cpu = (): number => (totalCpuSeconds(pids ?? pid) ?? Number.NaN) * 1e6;
  const left = visits.values();
  const before = cpu();
  const work = async (): Promise<void> => {
    for (const requests of left) {
      await withClient(port, async (client) => {
        for (const words of requests) {
          const reply = await client.send(...words);
          if (reply instanceof Error) throw reply;
        }
      });
    }
  };
  await Promise.all(times(clients, work));
  return cpu() - before;
}

/** A peer's sample also stands beside those of the clusters. */
function addSample(metrics: Run['metrics'], row: Row, server: RunningServer, round: number, micros: number): void {
  const add = (id: string, group: string): void =>
    metrics.add({ id, label: row.title, group, unit: 'us' }, server.name, round, micros);
  const isCluster = server.pids !== undefined;
  if (!isCluster) add(row.id, 'CPU time of one node');
  if (isCluster || ![BASELINE, FLOOR, OURS].includes(server.name))
    add(`${row.id}/${PAGE_CLUSTER}`, 'CPU time of three nodes');
}

async function measureRow({ options, metrics }: Run, row: Row, servers: readonly RunningServer[]): Promise<void> {
  const count = options.smoke ? 1 : row.visits;
  const keys = await Promise.all(servers.map(findKeys));
  for (let round = options.smoke ? 0 : -WARMING_ROUNDS; round < options.rounds; round++) {
    for (const server of rotated(servers, round + WARMING_ROUNDS)) {
      const random = new Random(round);
      const visits = times(count, () => visitOf(row, random, keys[servers.indexOf(server)] as NodeKeys));
      const micros = (await visitAll(server, visits, row.clients)) / count / row.per;
      if (round >= 0) addSample(metrics, row, server, round, micros);
    }
    printProgress('.');
  }
}

/** `builds` has the entry point for each column of ringshard. */
export async function measurePages(
  run: Run,
  commands: readonly ServerCommand[],
  builds: Record<string, string>,
): Promise<void> {
  const rows = PAGE_ROWS.filter(({ id }) => matchesFilter(run.options.rows, id));
  if (rows.length === 0) return;
  const floor = floorOfReads({ '*1\r\n$4\r\nINFO': `$${INFO_BYTES}\r\n${'x'.repeat(INFO_BYTES)}\r\n`, '': '+OK\r\n' });
  const forwardingFloor = await startForwardingFloor();
  const clusters: RunningServer[] = [];
  try {
    for (const [name, main] of Object.entries(builds))
      clusters.push(await startOurs(name, STORAGE_KINDS[0], MEBIBYTES, main));
    await withServers([...commands, floor], async (servers) => {
      for (const row of rows)
        await measureRow(run, row, [...servers, ...clusters, ...(row.id === 'sites/page' ? [forwardingFloor] : [])]);
    });
  } finally {
    await Promise.all([forwardingFloor, ...clusters].map((cluster) => cluster.stop()));
  }
}
