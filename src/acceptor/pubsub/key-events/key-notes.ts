/** Dispatches key events (notes) to their readers: keyspace notifications and client tracking. */
import { NOTE_CLASS_SHIFT } from '../../../engine/layout/note.js';
import type { KeyNote } from '../../../rings/messages/notes.js';

export interface NoteReader {
  /** Bit mask of the event classes to receive (CLASS_...). */
  readonly classes: number;
  note(note: KeyNote): void;
}

export class KeyNotes {
  #readers: readonly NoteReader[];
  #classes = 0;
  readonly #onClasses: () => void;

  /** `onClasses` is called when `classes` changes. */
  constructor(readers: readonly NoteReader[], onClasses: () => void) {
    this.#readers = readers;
    this.#onClasses = onClasses;
  }

  /** The union of all readers' classes. */
  get classes(): number {
    return this.#classes;
  }

  /** The reader must have no classes yet. */
  add(reader: NoteReader): void {
    this.#readers = [...this.#readers, reader];
  }

  remove(reader: NoteReader): void {
    this.#readers = this.#readers.filter((other) => other !== reader);
    this.update();
  }

  /** Call when a reader's `classes` changes. */
  readonly update = (): void => {
    const classes = this.#readers.reduce((all, reader) => all | reader.classes, 0);
    if (classes === this.#classes) return;
    this.#classes = classes;
    this.#onClasses();
  };

  readonly emitAll = (notes: readonly KeyNote[]): void => {
    for (const note of notes) this.emit(note);
  };

  emit(note: KeyNote): void {
    const bit = note.event >> NOTE_CLASS_SHIFT;
    for (const reader of this.#readers) if ((reader.classes & bit) !== 0) reader.note(note);
  }
}
