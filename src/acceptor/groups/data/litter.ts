/**
 * Each chunk leaves a few large buffers behind and hardly any objects, so V8 sees no need for a minor collection. It
 * counts them against the old generation instead, and makes a full one for every 10 MB or so, which delays all clients
 * for 10 to 40 ms. Minor collections in between prevent that.
 */
import { collectYoungGarbage } from '../../../wasm/collect-garbage.js';

/** Of chunks. Each is copied up to three times. */
const COLLECT_BYTES = 1024 ** 2;

export class Litter {
  #bytes = 0;

  add(chunkBytes: number): void {
    this.#bytes += chunkBytes;
    if (this.#bytes < COLLECT_BYTES) return;
    this.#bytes = 0;
    collectYoungGarbage();
  }
}
