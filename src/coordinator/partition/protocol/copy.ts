/** Sends the keys of a move from the source to the target. */
import { Pipeline } from './pipeline.js';
import type { BinExport, Clock } from './ports.js';

/** The bins close once no more than this many changed keys are left. */
const FEW_CHANGES = 64;
/**
 * The bins also close after this many chunks that did not reduce the changed keys: the writers are faster than the
 * copy, and closing stops them.
 */
const STALLED_CHUNKS = 8;
/** For the rate, a key counts as at least this many bytes: small keys cost more CPU time than their size says. */
const KEY_BYTES_MIN = 512;

/** Limits on a move whose source is about to stop. */
export interface CopyLimits {
  readonly ms: number;
  readonly bytes: number;
  readonly keys: number;
  /** The holders of slot locks may delay the move until this long after its start. */
  readonly holdersMs: number;
}

export class Copy {
  readonly #source: BinExport;
  readonly #load: (chunk: Uint8Array) => Promise<void>;
  readonly #clock: Clock;
  readonly #pipeline: Pipeline;
  bytes = 0;
  isCut = false;

  constructor(source: BinExport, clock: Clock, load: (chunk: Uint8Array) => Promise<void>) {
    this.#source = source;
    this.#load = load;
    this.#clock = clock;
    this.#pipeline = new Pipeline(() => clock.elapsed());
  }

  get keys(): number {
    return this.#source.keys;
  }

  /** Copies every key once, at no more than `rate` bytes per second. */
  async scan(rate: () => number, isQuiet: () => boolean): Promise<void> {
    const clock = this.#clock;
    while (!this.#source.hasScanned) {
      const [began, keys] = [clock.elapsed(), this.keys];
      const bytes = Math.max((await this.#sendNext(isQuiet())) ?? 0, KEY_BYTES_MIN * (this.keys - keys));
      const early = began + (1000 * bytes) / rate() - clock.elapsed();
      if (early >= 1) await clock.sleep(early);
    }
  }

  /** Like `scan`, at full speed, but only as many keys as the limits allow. */
  async scanWithin({ ms, bytes, keys }: CopyLimits): Promise<void> {
    for (const until = this.#clock.elapsed() + ms; !this.#source.hasScanned; await this.#sendNext()) {
      this.isCut = this.#clock.elapsed() >= until || this.bytes >= bytes || this.keys >= keys;
      if (this.isCut) this.#source.cut();
    }
  }

  /** Copies changes until little is left to do while the bins are closed. */
  async catchUp(): Promise<void> {
    let fewest = Number.POSITIVE_INFINITY;
    for (let stalled = 0; stalled < STALLED_CHUNKS && this.#source.changed > FEW_CHANGES;) {
      await this.#sendNext();
      stalled = this.#source.changed < fewest ? 0 : stalled + 1;
      fewest = Math.min(fewest, this.#source.changed);
    }
    await this.#confirm();
  }

  /** Sends all changes up to some moment of this call. */
  async drain(): Promise<void> {
    while ((await this.#sendNext()) !== undefined);
  }

  /** Resolves once the target has everything. The bins must be sealed. */
  async finish(): Promise<void> {
    await this.drain();
    // After the seal, this also proves that the target has not flushed its copy until then.
    await this.#confirm();
  }

  /** Resolves once the target has stored all chunks. */
  async #confirm(): Promise<void> {
    await Promise.all([this.#pipeline.settle(), this.#load(new Uint8Array(0))]);
  }

  /** Resolves to the size of the chunk, if there was one. */
  async #sendNext(isQuiet = false): Promise<number | undefined> {
    const chunk = await this.#source.next(isQuiet);
    if (chunk === undefined) return undefined;
    await this.#pipeline.add(chunk.byteLength, () => this.#load(chunk));
    this.bytes += chunk.byteLength;
    return chunk.byteLength;
  }
}
