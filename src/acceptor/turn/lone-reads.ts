/**
 * Predicts whether a socket read is the only one of its event-loop iteration, as with one client or a light load. Such a
 * read ends its turn itself, which saves a second call from Node.js into JavaScript. Node.js does not tell how many
 * sockets are readable, so some turns wait for the iteration's end and count.
 */

/** After this many counted turns in a row with one read each, the next TRUSTED reads are taken to be alone. */
const EVIDENCE = 3;
const TRUSTED = 48;

export class LoneReads {
  #reads = 0;
  #loneTurns = 0;
  #trusted = 0;

  /** Counts a read, and returns whether it is probably alone. */
  noteRead(): boolean {
    if (this.#trusted === 0) {
      this.#reads++;
      return false;
    }
    this.#trusted--;
    return true;
  }

  /** Call for a turn at the end of an iteration. */
  noteTurn(): void {
    if (this.#reads === 0) return;
    this.#loneTurns = this.#reads === 1 ? this.#loneTurns + 1 : 0;
    this.#reads = 0;
    if (this.#loneTurns < EVIDENCE) return;
    this.#loneTurns = 0;
    this.#trusted = TRUSTED;
  }
}
