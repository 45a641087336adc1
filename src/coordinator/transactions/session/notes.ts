/** The notes and signals of a unit, in order. A script can cause any number, so their memory is bounded. */
import { NOTE_CLASS_SHIFT } from '../../../engine/layout/note.js';
import { KEY_MAX, type KeyNote } from '../../../rings/messages/notes.js';
import type { Engine, OnNote } from '../../../shards/wasm/engine.js';
import { isSignal } from '../../../shards/wasm/waiting.js';

const NONE: readonly KeyNote[] = [];
/** The approximate size of a note's objects. */
const NOTE_BYTES = 256;
const BYTES_MAX = 64 * 1024 ** 2;
/** Up to this many notes, repeated signals are not worth looking for. */
const FEW = 256;

export class UnitNotes {
  #notes: KeyNote[] = [];
  #bytes = 0;
  /** Notes since `save` of changes that the journal does not cover. A rollback does not drop them. */
  #foreign: KeyNote[] = [];
  /** The number of notes at `save`; -1 outside a script. */
  #savedCount = -1;
  /** The script's signals, and its kinds of dropped events. */
  readonly #seen = new Set<string>();
  /** The signals for waiters so far, and at `save`. */
  signalCount = 0;
  #savedSignals = 0;

  get wakes(): boolean {
    return this.signalCount !== this.#savedSignals;
  }

  /**
   * `onDropped` is called for each key event beyond the bound. One note without a key stands for all those of its event
   * and database. Signals for WATCH and waiters are always kept.
   */
  takerFor(engine: Engine, onDropped: () => void): OnNote {
    return (event, database, at, length, connection) => {
      const isInScript = this.#savedCount >= 0;
      this.signalCount += Number(isSignal(event));
      const isForeign = isInScript && engine.exports.isJournaling() === 0;
      if (isInScript && !isForeign && this.#notes.length > FEW) {
        if (event >> NOTE_CLASS_SHIFT === 0) {
          const name = Buffer.from(engine.memory.buffer, at, length).toString('latin1');
          if (!this.#isFirst(`${event} ${database} ${name}`)) return;
        } else if (this.#bytes > BYTES_MAX) {
          this.#drop(event, database);
          return onDropped();
        }
      }
      const key = length <= KEY_MAX ? engine.bytes.slice(at, at + length) : undefined;
      const note = { event, database, connection, key };
      this.#notes.push(note);
      this.#bytes += NOTE_BYTES + (key?.length ?? 0);
      if (isForeign) this.#foreign.push(note);
    };
  }

  #drop(event: number, database: number): void {
    if (this.#isFirst(`${event} ${database}`)) this.#notes.push({ event, database, connection: 0, key: undefined });
  }

  #isFirst(identity: string): boolean {
    const { size } = this.#seen;
    return this.#seen.add(identity).size !== size;
  }

  /** Begins a script. `keep` or `restore` ends it. */
  save(): void {
    this.#savedCount = this.#notes.length;
    this.#bytes = 0;
    this.#savedSignals = this.signalCount;
  }

  keep(): void {
    this.#savedCount = -1;
    if (this.#foreign.length !== 0) this.#foreign = [];
    if (this.#seen.size !== 0) this.#seen.clear();
  }

  restore(): void {
    this.#notes = this.#notes.slice(0, this.#savedCount).concat(this.#foreign);
    this.keep();
  }

  get isEmpty(): boolean {
    return this.#notes.length === 0;
  }

  take(): readonly KeyNote[] {
    return this.#notes.length === 0 ? NONE : this.#notes.splice(0);
  }
}
