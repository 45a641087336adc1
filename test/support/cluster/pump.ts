/** Forwards one direction of a connection under simulated network conditions. */
import type { Socket } from 'node:net';

/** A link's current conditions. They may change at any time. */
export interface Weather {
  /** Data is buffered and delivered later, as if TCP had retransmitted it. */
  isHeld: boolean;
  delayMs: number;
  /** Infinity: unlimited. */
  bytesPerSecond: number;
}

export const CLEAR: Readonly<Weather> = { isHeld: false, delayMs: 0, bytesPerSecond: Number.POSITIVE_INFINITY };

/** Reading pauses while more bytes than this are buffered. */
const UNDER_WAY_MAX = 1024 * 1024;

interface Piece {
  readonly bytes: Buffer;
  readonly since: number;
}

export class Pump {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #weather: Weather;
  readonly #pieces: Piece[] = [];
  #underWay = 0;
  #hasEnded = false;
  /** When the throttled link finishes transmitting the last write. */
  #busyUntil = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(from: Socket, to: Socket, weather: Weather) {
    this.#from = from;
    this.#to = to;
    this.#weather = weather;
    from.on('data', (bytes: Buffer) => {
      this.#pieces.push({ bytes, since: performance.now() });
      this.#underWay += bytes.length;
      if (this.#underWay > UNDER_WAY_MAX) from.pause();
      this.carry();
    });
    from.on('end', () => {
      this.#hasEnded = true;
      this.carry();
    });
    to.on('close', () => clearTimeout(this.#timer));
  }

  /** Writes the chunks that are due. Also call it after the conditions change. */
  readonly carry = (): void => {
    clearTimeout(this.#timer);
    const { isHeld, delayMs, bytesPerSecond } = this.#weather;
    if (isHeld || this.#to.destroyed) return;
    for (let piece = this.#pieces[0]; piece !== undefined; piece = this.#pieces[0]) {
      const now = performance.now();
      const due = Math.max(piece.since + delayMs, this.#busyUntil);
      if (due > now) {
        this.#timer = setTimeout(this.carry, due - now);
        return;
      }
      this.#pieces.shift();
      this.#underWay -= piece.bytes.length;
      this.#busyUntil = now + (1000 * piece.bytes.length) / bytesPerSecond;
      this.#to.write(piece.bytes);
    }
    if (this.#hasEnded) this.#to.end();
    else if (this.#from.isPaused()) this.#from.resume();
  };
}
