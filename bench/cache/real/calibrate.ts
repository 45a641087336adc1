/** Warms a cache, and meanwhile finds the memory limit at which its process has the wanted resident memory. */
import { residentBytes } from '../../support/process-stats.js';
import type { RunningServer } from '../../support/servers.js';
import type { Options } from '../options.js';
import { evictionsOf, finishRewrite, keysOf, lookUp, MIB, setLimit } from './caches.js';

/** The limit starts at this share of the resident memory and only rises, since allocators keep what they once had. */
const FIRST_SHARE = 0.5;
/** Every server gets at least this many steps, of as many lookups as there are keys. */
const LEAST_STEPS = 4;
const MOST_STEPS = 10;
const CLOSE = 0.015;
/** Resident memory grows a little faster than the limit. */
const DAMPING = 0.85;

/** Returns the limit in MiB. */
export async function calibrate(server: RunningServer, options: Options): Promise<number> {
  const { resident, smoke } = options;
  let limit = Math.ceil(FIRST_SHARE * resident);
  for (let step = 1; step <= MOST_STEPS; step++) {
    await setLimit(server, limit);
    const evictions = await evictionsOf(server);
    // A deeper pipeline would grow buffers that the measured load does not need.
    await lookUp(server, options, -step, ['-c', '2', '-P', '16', '-n', `${keysOf(options)}`]);
    await finishRewrite(server, options);
    if ((await evictionsOf(server)) === evictions) continue;
    const missing = resident - (residentBytes(server.pid) ?? Number.NaN) / MIB;
    if (smoke || step === MOST_STEPS) return limit;
    if (missing > CLOSE * resident) limit += Math.ceil(DAMPING * missing);
    else if (step >= LEAST_STEPS) return limit;
  }
  throw new Error(`${server.name} does not evict with a limit of ${limit} MiB`);
}
