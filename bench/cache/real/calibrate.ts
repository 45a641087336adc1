/** Warms a cache, and meanwhile finds the memory limit at which its process has the wanted resident memory. */
import { residentBytes } from '../../support/process-stats.js';
import type { RunningServer } from '../../support/servers.js';
import type { Options } from '../options.js';
import { evictionsOf, keysOf, lookUp, MIB, setLimit } from './caches.js';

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

export const residentMebibytes = ({ pid }: RunningServer): number => (residentBytes(pid) ?? Number.NaN) / MIB;

/** Returns the limit. That and `resident` are MiB. */
export async function calibrate(server: RunningServer, options: Options, resident: number): Promise<number> {
  let limit = Math.ceil(FIRST_SHARE * options.resident);
  for (let step = 1; step <= STEPS; step++) {
    await setLimit(server, limit);
    const evictions = await evictionsOf(server);
    // A deeper pipeline would grow buffers that the measured load does not need.
    await lookUp(server, options, -step, ['-c', '2', '-P', '16', '-n', `${keysOf(options)}`]);
    if ((await evictionsOf(server)) === evictions) continue;
    const missing = resident - residentMebibytes(server);
    if (options.smoke || step === STEPS) break;
    if (missing > CLOSE * resident) limit += Math.ceil(DAMPING * missing);
  }
  return limit;
}
