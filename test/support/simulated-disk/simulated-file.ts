/**
 * A file whose sectors reach the disk in any order, on a sync or at any time before.
 *
 * Each sector has a durable version and the versions written since. A crash leaves any one of them.
 */
import type { Random } from '../random.js';

const SECTOR_BYTES = 512;

interface Image {
  readonly bytes: Buffer;
  /** The write has not completed, so no sync covers it yet. */
  underway: boolean;
}

export class SimulatedFile {
  /** What reads see. */
  content: Buffer;
  #durable: Buffer;
  readonly #newer = new Map<number, Image[]>();

  constructor(durable: Buffer = Buffer.alloc(0)) {
    this.content = Buffer.from(durable);
    this.#durable = Buffer.from(durable);
  }

  /** Returns a function to call when the write completes. */
  write(bytes: Uint8Array, at: number): () => void {
    const end = at + bytes.length;
    if (end > this.content.length) this.content = grown(this.content, end);
    this.content.set(bytes, at);
    const images: Image[] = [];
    for (let sector = Math.floor(at / SECTOR_BYTES); sector * SECTOR_BYTES < end; sector++) {
      const from = sector * SECTOR_BYTES;
      const image = { bytes: Buffer.from(this.content.subarray(from, from + SECTOR_BYTES)), underway: true };
      images.push(image);
      this.#newer.set(sector, [...(this.#newer.get(sector) ?? []), image]);
    }
    return () => {
      for (const image of images) image.underway = false;
    };
  }

  /** Starts a sync that covers the writes completed so far. Returns a function to call when it completes. */
  beginSync(): () => void {
    const covered = [...this.#newer].map(([sector, images]) => {
      const count = images.findIndex(({ underway }) => underway);
      return { sector, count: count === -1 ? images.length : count };
    });
    return () => {
      for (const { sector, count } of covered) this.#settle(sector, count, count);
    };
  }

  /** A failed sync: some sectors are durable. The rest are marked clean, although reads still see the new data. */
  failSync(random: Random): void {
    for (const [sector, images] of [...this.#newer])
      this.#settle(sector, random.between(0, images.length), images.length);
  }

  /** Marks all writes as completed but unsynced, because the process has died. */
  endWrites(): void {
    for (const images of this.#newer.values()) for (const image of images) image.underway = false;
  }

  /** The contents that survive a power loss now. */
  afterPowerLoss(random: Random): Buffer {
    // Usually a random part of the unsynced data survives, sometimes none or all of it.
    const mood = random.below(4);
    const file = new SimulatedFile(this.#durable);
    for (const [sector, images] of this.#newer) {
      const kept = mood === 0 ? 0 : mood === 1 ? images.length : random.between(0, images.length);
      file.#newer.set(sector, images);
      file.#settle(sector, kept, images.length);
    }
    return file.#durable;
  }

  /** Makes a sector's first `kept` versions durable and removes the first `gone` from the pending list. */
  #settle(sector: number, kept: number, gone: number): void {
    const images = this.#newer.get(sector) ?? [];
    const image = images[kept - 1];
    if (image !== undefined) {
      const from = sector * SECTOR_BYTES;
      const end = from + image.bytes.length;
      if (end > this.#durable.length) this.#durable = grown(this.#durable, end);
      this.#durable.set(image.bytes, from);
    }
    const left = images.slice(gone);
    if (left.length === 0) this.#newer.delete(sector);
    else this.#newer.set(sector, left);
  }
}

function grown(bytes: Buffer, length: number): Buffer {
  return Buffer.concat([bytes, Buffer.alloc(length - bytes.length)]);
}
