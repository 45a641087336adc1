/** Measures the CPU time per GET of a server's main thread: through sockets, and saturated. Linux only. */
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ioThreadsForCores } from '../../dist/config/machine/cores.js';
import { runRedisBenchmark } from '../support/redis-benchmark.js';
import { RespClient, withClient } from '../support/resp-client.js';
import { type RunningServer, ringshardCommand, type ServerCommand, withServers } from '../support/servers.js';
import SHAPE from './shape.json' with { type: 'json' };

const FEEDER = join(import.meta.dirname, 'feeder.mjs');
/** `io-threads auto` on a machine with four cores. */
export const IO_THREADS = 1 + ioThreadsForCores({ cores: 4, memoryBytes: 0, directory: '' });
/** A saturated run has this many times the requests, so that it takes about as long. */
const SATURATED_FACTOR = 10;
const POLL_MS = 100;
const STALL_LIMIT_MS = 60_000;

/** CPU microseconds per request: of the main thread, of all threads, and of the main thread in the kernel. */
export type Times = Readonly<Record<'main' | 'all' | 'kernel', number>>;

/** The main thread's nanoseconds on a core, and its clock ticks in user mode and in the kernel. */
export function mainThreadOf(pid: number): { readonly ns: number; readonly user: number; readonly kernel: number } {
  const read = (name: string): string => readFileSync(`/proc/${pid}/task/${pid}/${name}`, 'latin1');
  const [user = 0, kernel = 0] = read('stat').split(') ')[1]?.split(' ').slice(11, 13).map(Number) ?? [];
  return { ns: Number.parseInt(read('schedstat'), 10), user, kernel };
}

export async function throughSockets(
  { port, pid }: RunningServer,
  command: 'GET' | 'SET',
  requests: number,
  tls: { readonly tlsAuthority?: string } = {},
): Promise<Times> {
  const before = mainThreadOf(pid);
  const { serverCpuSeconds = Number.NaN } = await runRedisBenchmark({ port, pid, command, requests, ...SHAPE, ...tls });
  const after = mainThreadOf(pid);
  const main = (after.ns - before.ns) / 1000 / requests;
  const [user, kernel] = [after.user - before.user, after.kernel - before.kernel];
  return { main, all: (serverCpuSeconds * 1e6) / requests, kernel: (main * kernel) / Math.max(user + kernel, 1) };
}

/** Two runs: code that runs once per batch is optimized late, and again after the first clients have left. */
export async function warmUp(server: RunningServer, requests: number, tls = {}): Promise<void> {
  for (let run = 0; run < 2; run++) await throughSockets(server, 'GET', requests, tls);
}

/** Waits for at least `count` hits since the server's start, and returns their number. */
async function awaitHits(control: RespClient, count: number): Promise<number> {
  for (let waited = 0; waited < STALL_LIMIT_MS; waited += POLL_MS) {
    const hits = Number((await control.info('stats')).get('keyspace_hits'));
    if (hits >= count) return hits;
    await sleep(POLL_MS);
  }
  throw new Error('the feeder does not run on an I/O thread');
}

/** The main thread's microseconds per GET in a server with feeder.mjs. `control` is its only other client. */
async function saturated({ port, pid }: RunningServer, control: RespClient, requests: number): Promise<number> {
  const earlier = await awaitHits(control, 0);
  const clients = await Promise.all(Array.from({ length: SHAPE.connections }, () => RespClient.connect(port)));
  const first = await awaitHits(control, earlier + requests / 4);
  const before = mainThreadOf(pid);
  const last = await awaitHits(control, first + requests);
  const after = mainThreadOf(pid);
  await control.integer('CLIENT', 'KILL', 'TYPE', 'normal');
  for (const client of clients) client.close();
  return (after.ns - before.ns) / 1000 / (last - first);
}

export function oneShard(name: string, flags: readonly string[], nodeOptions?: string[]): ServerCommand {
  return ringshardCommand(name, ['--shards', '1', '--http-port', '0', ...flags], nodeOptions);
}

export interface CeilingRound {
  /** Through sockets: without I/O threads, and with those of four cores. */
  readonly without: Times;
  readonly defaults: Times;
  /** The main thread's microseconds per GET when it never has to wait. */
  readonly saturated: number;
}

/** A round of 100,000 requests takes up to six seconds. */
export async function measureCeiling(rounds = 4, requests = 100_000): Promise<CeilingRound[]> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'ringshard-threads-'));
  // The feeder would get a TCP connection, and never answer it.
  const socket = join(folder.path, 'socket');
  const commands = [
    oneShard('without', ['--io-threads', '1']),
    oneShard('defaults', ['--io-threads', String(IO_THREADS)]),
    oneShard('saturated', ['--io-threads', '2', '--unixsocket', socket], ['--require', FEEDER]),
  ];
  return await withServers(commands, async (servers) => {
    const [without, defaults, fed] = servers as [RunningServer, RunningServer, RunningServer];
    for (const at of [without.port, defaults.port, socket]) await withClient(at, storeKeys);
    for (const server of [without, defaults]) await warmUp(server, requests);
    return withClient(socket, async (control) => {
      const results: CeilingRound[] = [];
      while (results.length < rounds) {
        results.push({
          without: await throughSockets(without, 'GET', requests),
          defaults: await throughSockets(defaults, 'GET', requests),
          saturated: await saturated(fed, control, requests * SATURATED_FACTOR),
        });
      }
      return results;
    });
  });
}

/** Stores every key that redis-benchmark and the feeder ask for. */
function storeKeys(client: RespClient): Promise<unknown> {
  const keys = Array.from({ length: SHAPE.keys }, (_, key) => `key:${String(key).padStart(12, '0')}`);
  return Promise.all(keys.map((key) => client.send('SET', key, 'x'.repeat(SHAPE.valueBytes))));
}
