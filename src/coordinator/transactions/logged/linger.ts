/**
 * Keeps an entry of scripts open while further ones arrive. The clients of one commit come back over several turns of
 * the event loop, and each entry costs a dry run and two messages between threads on every node. This never waits for a
 * commit, so it adds no round trip.
 */

/** Turns without a new unit take a few microseconds each, unless other requests fill them. */
const QUIET_TURNS_MAX = 8;
const LINGER_MS = 1;

export class Linger {
  readonly #until: number;
  #units = 0;
  #quietTurns = 0;

  constructor(now: number) {
    this.#until = now + LINGER_MS;
  }

  /** Call once a turn, with the units in the entry and all unanswered ones. A lone client's script never waits. */
  goesOn(units: number, unanswered: number, now: number): boolean {
    if (units === this.#units) this.#quietTurns++;
    this.#units = units;
    return unanswered > 1 && this.#quietTurns < QUIET_TURNS_MAX && now < this.#until;
  }
}
