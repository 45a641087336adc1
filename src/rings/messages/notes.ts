/**
 * Notes on key events. A shard sends them to the acceptor in reply records with connection 0 and exchange KEY_NOTES,
 * many notes to a record.
 *
 *   record   header | notes
 *   note     u32 event | u32 connection | u32 bytes of the key | u8 database, 3 spare | the key, padded to 4
 */
import { REPLY_BYTES, REPLY_HEADER } from '../../engine/layout/reply.js';
import { beginNoteRecord } from './note-record.js';

export const KEY_NOTES = 0xfffffffe;
const NOTE_HEADER = 16;
/** Longer keys are left out: the note then reports only the event. */
export const KEY_MAX = 64 * 1024;

/** An event on a key. */
export interface KeyNote {
  /** NOTE_... (engine/layout/note.ts) */
  readonly event: number;
  readonly database: number;
  /** The connection whose command caused the event; 0 if none. */
  readonly connection: number;
  /** Undefined if the key is longer than KEY_MAX, or the note stands for events that a script had too many of. */
  readonly key: Uint8Array | undefined;
}

function sizeOf({ key }: KeyNote): number {
  return NOTE_HEADER + (((key?.byteLength ?? 0) + 3) & ~3);
}

/** How many of the notes fit into a record of at most `most` bytes, and the size of that record. */
export function fitNotes(notes: readonly KeyNote[], most: number): { readonly count: number; readonly size: number } {
  let size = REPLY_HEADER;
  let count = 0;
  for (const note of notes) {
    const next = size + sizeOf(note);
    if (next + 7 > most) break;
    size = next;
    count++;
  }
  return { count, size: (size + 7) & ~7 };
}

/** Writes a record of `size` bytes at byte offset `to`. */
export function writeNotes(bytes: Uint8Array, to: number, notes: readonly KeyNote[], size: number): void {
  const view = beginNoteRecord(bytes, to, size, KEY_NOTES);
  let at = REPLY_HEADER;
  for (const note of notes) {
    const { event, connection, database, key } = note;
    view.setUint32(at, event, true);
    view.setUint32(at + 4, connection, true);
    view.setUint32(at + 8, key?.byteLength ?? TOO_LONG, true);
    view.setUint32(at + 12, database, true);
    if (key !== undefined) bytes.set(key, to + at + NOTE_HEADER);
    at += sizeOf(note);
  }
  view.setUint32(REPLY_BYTES, at - REPLY_HEADER, true);
}

const TOO_LONG = 0xffffffff;

/** Reads a record's payload; the keys are copies. */
export function readNotes(shared: Uint8Array): KeyNote[] {
  // One copy for all keys: an ArrayBuffer for each would lengthen the garbage collector's pauses.
  const payload = new Uint8Array(shared);
  const view = new DataView(payload.buffer, payload.byteOffset, payload.byteLength);
  const notes: KeyNote[] = [];
  for (let at = 0; at < payload.byteLength;) {
    const bytes = view.getUint32(at + 8, true);
    const key = bytes === TOO_LONG ? undefined : payload.subarray(at + NOTE_HEADER, at + NOTE_HEADER + bytes);
    const note: KeyNote = {
      event: view.getUint32(at, true),
      connection: view.getUint32(at + 4, true),
      database: view.getUint32(at + 12, true),
      key,
    };
    notes.push(note);
    at += sizeOf(note);
  }
  return notes;
}
