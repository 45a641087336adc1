/**
 * A thread that passes data on leaves large buffers behind and hardly any objects, so V8 sees no need for a minor
 * collection. It counts them against the old generation instead, and makes a full one for every 8 MB or so, which stops
 * the thread for 10 to 40 ms and ages its compiled code. Minor collections in between prevent that.
 */
import { getHeapStatistics } from 'node:v8';
import { collectGarbage, collectYoungGarbage } from './collect-garbage.js';

const COLLECT_BYTES = 3 * 1024 ** 2;
/** V8 makes a full collection by itself when buffers have grown by this much. */
const V8_GROWTH_MAX = 64 * 1024 ** 2;

/** Of this thread, since its last collection. */
let litter = 0;
/** How far buffers may grow beyond `least`, their lowest total since the last full collection. */
let growthMax = Number.POSITIVE_INFINITY;
let least = Number.POSITIVE_INFINITY;

/** Buffers that outlive two minor collections wait for a full one. Limits how many bytes of them this thread keeps. */
export function limitLitter(bytes: number): void {
  if (bytes < V8_GROWTH_MAX) growthMax = Math.min(growthMax, bytes);
}

/** Like `addLitter`, for a thread that should not pause unless memory is scarce. */
export function addLitterIfLimited(bytes: number): void {
  if (growthMax !== Number.POSITIVE_INFINITY) addLitter(bytes);
}

/** Call with the size of buffers that will soon be garbage. */
export function addLitter(bytes: number): void {
  litter += bytes;
  if (litter < COLLECT_BYTES) return;
  litter = 0;
  if (!collectYoungGarbage() || growthMax === Number.POSITIVE_INFINITY) return;
  const total = getHeapStatistics().external_memory;
  least = Math.min(least, total);
  if (total - least <= growthMax) return;
  collectGarbage();
  least = getHeapStatistics().external_memory;
}
