/**
 * A file whose bytes get to the disk sector by sector, in any order, when it is synced or whenever the system likes.
 *
 * Each sector has its snapshot on the disk and the snapshots it has had in memory since: a crash leaves any one of them.
 */
import type { Random } from '../random.js';

const SECTOR_BYTES = 512;

interface Image {
  readonly bytes: Buffer;
  /** The write that made it has not ended: no sync covers it yet. */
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

  /** Returns what is to be called when the write has ended. */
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

  /** What a sync that begins now will cover; to be called when it has ended. */
  beginSync(): () => void {
    const covered = [...this.#newer].map(([sector, images]) => {
      const count = images.findIndex(({ underway }) => underway);
      return { sector, count: count === -1 ? images.length : count };
    });
    return () => {
      for (const { sector, count } of covered) this.#settle(sector, count, count);
    };
  }

  /** A sync that failed: some sectors are on the disk, and the system takes the others for clean, whatever is read. */
  failSync(random: Random): void {
    for (const [sector, images] of [...this.#newer])
      this.#settle(sector, random.between(0, images.length), images.length);
  }

  /** The process that wrote is gone: what it wrote waits for the disk, and nothing more comes of it. */
  endWrites(): void {
    for (const images of this.#newer.values()) for (const image of images) image.underway = false;
  }

  /** What the disk has when the power goes now. */
  afterPowerLoss(random: Random): Buffer {
    // Mostly a mixture; sometimes nothing or all of what was not synced.
    const mood = random.below(4);
    const file = new SimulatedFile(this.#durable);
    for (const [sector, images] of this.#newer) {
      const kept = mood === 0 ? 0 : mood === 1 ? images.length : random.between(0, images.length);
      file.#newer.set(sector, images);
      file.#settle(sector, kept, images.length);
    }
    return file.#durable;
  }

  /** The first `kept` snapshots have reached the disk, the first `gone` are no longer waiting for it. */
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
