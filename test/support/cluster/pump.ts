/** Forwards one direction of a connection under simulated network conditions. */
import type { Socket } from 'node:net';

/** A link's current conditions. They may change at any time. */
export interface LinkConditions {
  /** Data is buffered and delivered later, as if TCP had retransmitted it. */
  isHeld: boolean;
  delayMs: number;
  /** Infinity: unlimited. */
  bytesPerSecond: number;
}

export const CLEAR: Readonly<LinkConditions> = { isHeld: false, delayMs: 0, bytesPerSecond: Number.POSITIVE_INFINITY };

/** Reading pauses while more bytes than this are buffered. */
const BUFFERED_MAX = 1024 * 1024;

interface Chunk {
  readonly bytes: Buffer;
  readonly since: number;
}

export class Pump {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #conditions: LinkConditions;
  readonly #chunks: Chunk[] = [];
  #buffered = 0;
  #hasEnded = false;
  /** When the throttled link finishes transmitting the last write. */
  #busyUntil = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(from: Socket, to: Socket, conditions: LinkConditions) {
    this.#from = from;
    this.#to = to;
    this.#conditions = conditions;
    from.on('data', (bytes: Buffer) => {
      this.#chunks.push({ bytes, since: performance.now() });
      this.#buffered += bytes.length;
      if (this.#buffered > BUFFERED_MAX) from.pause();
      this.forward();
    });
    from.on('end', () => {
      this.#hasEnded = true;
      this.forward();
    });
    to.on('close', () => clearTimeout(this.#timer));
  }

  /** Writes the chunks that are due. Also call it after the conditions change. */
  readonly forward = (): void => {
    clearTimeout(this.#timer);
    const { isHeld, delayMs, bytesPerSecond } = this.#conditions;
    if (isHeld || this.#to.destroyed) return;
    for (let chunk = this.#chunks[0]; chunk !== undefined; chunk = this.#chunks[0]) {
      const now = performance.now();
      const due = Math.max(chunk.since + delayMs, this.#busyUntil);
      if (due > now) {
        this.#timer = setTimeout(this.forward, due - now);
        return;
      }
      this.#chunks.shift();
      this.#buffered -= chunk.bytes.length;
      this.#busyUntil = now + (1000 * chunk.bytes.length) / bytesPerSecond;
      this.#to.write(chunk.bytes);
    }
    if (this.#hasEnded) this.#to.end();
    else if (this.#from.isPaused()) this.#from.resume();
  };
}
