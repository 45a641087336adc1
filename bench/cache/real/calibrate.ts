/** Warms the caches, and meanwhile finds the memory limits at which their processes have the wanted resident memory. */
import { OURS } from '../../support/contestants.js';
import { residentBytes } from '../../support/process-stats.js';
import { printProgress } from '../../support/run.js';
import type { RunningServer } from '../../support/servers.js';
import type { Options } from '../options.js';
import { evictionsOf, keysOf, lookUp, MIB, setLimit, settleLog } from './caches.js';

/** The limit starts at this share of the resident memory and only rises, since allocators keep what they once had. */
const FIRST_SHARE = 0.6;
/**
 * Every server gets this many steps, of as many lookups as there are keys. After fewer, most misses of a good cache would
 * be of keys that nobody has asked for yet.
 */
const STEPS = 12;
const CLOSE = 0.02;
/** Resident memory grows a little faster than the limit. */
const DAMPING = 0.85;

const residentMebibytes = ({ pid }: RunningServer): number => (residentBytes(pid) ?? Number.NaN) / MIB;

/** One lookup for each key, as fast as the server answers. A deeper pipeline would grow buffers that the slices do not need. */
async function warm(server: RunningServer, options: Options, step: number): Promise<void> {
  await lookUp(server, options, -step, ['-c', '2', '-P', '16', '-n', `${keysOf(options)}`]);
}

/** Keys expire while a server waits for its turn. Its slice would else begin with free memory, and need no evictions. */
export async function refill(server: RunningServer, options: Options, turn: number): Promise<void> {
  await warm(server, options, STEPS + 1 + turn);
  await settleLog(server, options);
}

export interface Calibrated {
  readonly server: RunningServer;
  /** In MiB. */
  limit: number;
}

/** The servers take each step in turns, so that their keys have the same age, and as many expire. */
export async function calibrate(servers: readonly RunningServer[], options: Options): Promise<Calibrated[]> {
  const caches = servers.map((server) => ({ server, limit: Math.ceil(FIRST_SHARE * options.resident) }));
  const steps = options.smoke ? 1 : STEPS;
  for (let step = 1; step <= steps; step++) {
    let wanted = options.resident;
    for (const cache of caches) {
      const { server } = cache;
      await setLimit(server, cache.limit);
      const evictions = await evictionsOf(server);
      await warm(server, options, step);
      const isFull = (await evictionsOf(server)) > evictions;
      const resident = residentMebibytes(server);
      // ringshard is first. If a snapshot has taken it beyond the mark, the peers get as much.
      if (server.name === OURS) wanted = Math.max(wanted, resident);
      const missing = wanted - resident;
      if (isFull && step < steps && missing > CLOSE * wanted) cache.limit += Math.ceil(DAMPING * missing);
    }
  }
  for (const { server, limit } of caches) {
    await settleLog(server, options);
    const resident = Math.round(residentMebibytes(server));
    printProgress(`${server.name} is warm: ${resident} MiB resident with a limit of ${limit} MiB\n`);
  }
  return caches;
}
