/** Collects the key notes that an engine emits. The shard's owner takes them after the engine call returns. */
import { KEY_MAX, type KeyNote } from '../../rings/messages/notes.js';
import type { Engine } from './engine.js';

const NONE: readonly KeyNote[] = [];

export class NoteTaker {
  #notes: KeyNote[] = [];

  constructor(engine: Engine) {
    engine.onNote = (event, database, key, keyBytes, connection) => {
      const bytes = keyBytes <= KEY_MAX ? engine.bytes.slice(key, key + keyBytes) : undefined;
      this.#notes.push({ event, database, connection, key: bytes });
    };
  }

  get isEmpty(): boolean {
    return this.#notes.length === 0;
  }

  get count(): number {
    return this.#notes.length;
  }

  take(): readonly KeyNote[] {
    if (this.#notes.length === 0) return NONE;
    const notes = this.#notes;
    this.#notes = [];
    return notes;
  }
}
