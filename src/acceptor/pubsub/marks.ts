/**
 * Finds the messages that were lost between nodes, wherever that happened. Each batch of a node's messages begins with a
 * *mark*, which numbers it. Further marks follow alone, so that the loss of the last batch shows too.
 *
 * A mark is a message on a shard channel of its own. So it shares the way and the fate of its batch, no pattern matches it,
 * and a node that does not know marks passes it on.
 */
import { randomInt } from 'node:crypto';
import { asBuffer } from '../../base/system/bytes.js';

export const MARK_CHANNEL = '\0ringshard:mark';

/** A node sends this many marks after its last batch, each this long after the one before. */
const PROMPT = { marks: 3, ms: 500 } as const;
/** It then goes on at this pace, for a node that was out of reach. */
const REST_MS = 5000;
/** A node that has promised a mark and sends none for this long may have died with messages. */
const SILENT_MS = 10_000;
/** Only for the sake of memory: the next mark of a forgotten node counts as a gap. */
const FORGET_MS = 3_600_000;
/** Four f64, and a flag. */
const MARK_BYTES = 33;

interface Mark {
  /** Differs for each start of a server. */
  readonly origin: number;
  /** The number of its batches before this mark, and with the one that the mark begins. */
  readonly before: number;
  readonly after: number;
  /** The time since the last of the batches before. */
  readonly ageMs: number;
  /** Another mark follows promptly. */
  readonly promises: boolean;
}

function encode({ origin, before, after, ageMs, promises }: Mark): Uint8Array {
  const bytes = Buffer.alloc(MARK_BYTES);
  const at = [origin, before, after, ageMs].reduce((offset, value) => bytes.writeDoubleLE(value, offset), 0);
  bytes[at] = Number(promises);
  return bytes;
}

function decode(mark: Uint8Array): Mark {
  const bytes = asBuffer(mark);
  const field = (i: number): number => bytes.readDoubleLE(8 * i);
  return { origin: field(0), before: field(1), after: field(2), ageMs: field(3), promises: bytes[32] === 1 };
}

/** Makes this node's marks. All times are monotonic milliseconds. */
export class OwnMarks {
  readonly origin = randomInt(2 ** 47);
  #batches = 0;
  #batchAt = 0;
  #markAt = 0;
  #promptMarks = 0;

  /** The mark that begins a new batch. */
  ofBatch(now: number): Uint8Array {
    this.#promptMarks = PROMPT.marks;
    const mark = this.#make(now, this.#batches + 1);
    this.#batches++;
    this.#batchAt = now;
    return mark;
  }

  /** A mark to send alone, if one is due. */
  due(now: number): Uint8Array | undefined {
    if (this.#batches === 0 || now - this.#markAt < (this.#promptMarks === 0 ? REST_MS : PROMPT.ms)) return undefined;
    this.#promptMarks = Math.max(this.#promptMarks - 1, 0);
    return this.#make(now, this.#batches);
  }

  /** The mark of a node that stops, if it has ever published. */
  last(now: number): Uint8Array | undefined {
    this.#promptMarks = 0;
    return this.#batches === 0 ? undefined : this.#make(now, this.#batches);
  }

  #make(now: number, after: number): Uint8Array {
    this.#markAt = now;
    const [before, ageMs, promises] = [this.#batches, now - this.#batchAt, this.#promptMarks !== 0];
    return encode({ origin: this.origin, before, after, ageMs, promises });
  }
}

interface Heard {
  readonly batches: number;
  readonly at: number;
  readonly promises: boolean;
}

/** Checks the other nodes' marks. */
export class HeardMarks {
  readonly #own: number;
  readonly #onLoss: (publishedBy: number) => void;
  readonly #origins = new Map<number, Heard>();

  /** `onLoss` gets a time at which the lost messages had all been published. */
  constructor(own: OwnMarks, onLoss: (publishedBy: number) => void) {
    this.#own = own.origin;
    this.#onLoss = onLoss;
  }

  take(mark: Uint8Array, now: number): void {
    if (mark.length < MARK_BYTES) return;
    const { origin, before, after, ageMs, promises } = decode(mark);
    const batches = this.#origins.get(origin)?.batches ?? 0;
    // A batch that another has overtaken was counted as lost then.
    if (origin === this.#own || after < batches) return;
    this.#origins.set(origin, { batches: after, at: now, promises });
    if (before > batches) this.#onLoss(now - ageMs);
  }

  /** Called periodically. */
  review(now: number): void {
    for (const [origin, heard] of this.#origins) {
      if (now - heard.at < (heard.promises ? SILENT_MS : FORGET_MS)) continue;
      if (heard.promises) {
        this.#origins.set(origin, { ...heard, promises: false });
        this.#onLoss(now);
      } else this.#origins.delete(origin);
    }
  }
}
