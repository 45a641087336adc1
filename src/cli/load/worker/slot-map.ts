/** The cluster's slot-to-node table, stored in the engine's memory. */
import type { Address } from '../../shared/dialer.js';
import type { LoadEngine } from './load-engine.js';

const SLOTS = 16384;

export class SlotMap {
  readonly #engine: LoadEngine;

  constructor(engine: LoadEngine) {
    this.#engine = engine;
  }

  set(slots: Uint16Array): void {
    this.#engine.bytes.set(new Uint8Array(slots.buffer, slots.byteOffset, slots.byteLength), this.#at());
  }

  /** Applies a reply such as `MOVED 3999 127.0.0.1:6381`, if it names a known node. */
  follow(text: string, nodes: readonly Address[]): void {
    const [, slot = '', host, port] = /^MOVED (\d{1,5}) (.*):(\d+)$/.exec(text) ?? [];
    const node = nodes.findIndex((address) => address.host === host && address.port === Number(port));
    if (node < 0 || Number(slot) >= SLOTS) return;
    new Uint16Array(this.#engine.bytes.buffer, this.#at())[Number(slot)] = node;
  }

  #at(): number {
    return this.#engine.exports.slotTable() >>> 0;
  }
}
