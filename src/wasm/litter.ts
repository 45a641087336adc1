/**
 * A thread that passes data on leaves large buffers behind and hardly any objects, so V8 sees no need for a minor
 * collection. It counts them against the old generation instead, and makes a full one for every 8 MB or so, which stops
 * the thread for 10 to 40 ms and ages its compiled code. Minor collections in between prevent that.
 */
import { collectYoungGarbage } from './collect-garbage.js';

const COLLECT_BYTES = 3 * 1024 ** 2;

/** Of this thread, since its last collection. */
let litter = 0;

/** Call with the size of buffers that will soon be garbage. */
export function addLitter(bytes: number): void {
  litter += bytes;
  if (litter < COLLECT_BYTES) return;
  litter = 0;
  collectYoungGarbage();
}
