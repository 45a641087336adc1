/**
 * Compares the acceptors' registers. They may lag behind each other, but two with one accepted ballot must have the same
 * content. Each node periodically sends checksums of its registers to the next one, a page at a time.
 */
import { crc32 } from 'node:zlib';
import { Reader, Writer } from '../paxos/bytes.js';
import type { Store } from '../paxos/ports.js';
import { readRegister } from '../paxos/register.js';

const PAGE_MS = 2;

export class Audit {
  readonly #store: Pick<Store, 'get' | 'scan'>;
  readonly #intervalMs: number;
  #cursor = 0;
  /** When `nextPage` is due. */
  dueAt: number;

  /** An `intervalMs` of 0 sends nothing. */
  constructor(store: Pick<Store, 'get' | 'scan'>, intervalMs: number, now: number) {
    this.#store = store;
    this.#intervalMs = intervalMs || Number.POSITIVE_INFINITY;
    this.dueAt = now + this.#intervalMs;
  }

  nextPage(now: number): Uint8Array {
    const { cursor, entries } = this.#store.scan(this.#cursor);
    this.#cursor = cursor;
    this.dueAt = now + (cursor === 0 ? this.#intervalMs : PAGE_MS);
    const writer = new Writer();
    for (const [key, bytes] of entries) {
      const { accepted, content } = readRegister(bytes);
      writer.text(key);
      writer.number(accepted);
      writer.number(crc32(content));
    }
    return writer.take();
  }

  /** The keys of another node's page that differ here. Throws a RangeError if the bytes are no page. */
  differences(page: Uint8Array): string[] {
    const keys: string[] = [];
    for (const reader = new Reader(page); !reader.isDone;) {
      const [key, accepted, checksum] = [reader.text(), reader.number(), reader.number()];
      const bytes = this.#store.get(key);
      const own = bytes && readRegister(bytes);
      if (own?.accepted === accepted && crc32(own.content) !== checksum) keys.push(key);
    }
    return keys;
  }
}
