/** A long unit may have millions of notes. They cross threads as bytes, and are passed on a few at a time. */
import { REPLY_BYTES, REPLY_HEADER } from '../../../engine/layout/reply.js';
import { fitNotes, type KeyNote, readNotes, writeNotes } from '../../../rings/messages/notes.js';

const BATCH_NOTES = 64;

/** Notes, or consecutive records of them. */
export type Notes = readonly KeyNote[] | Uint8Array;

export function packNotes(notes: readonly KeyNote[]): Uint8Array {
  const batches = [...batchesOf(notes)].map((batch) => ({ batch, ...fitNotes(batch, Number.POSITIVE_INFINITY) }));
  const bytes = new Uint8Array(batches.reduce((total, { size }) => total + size, 0));
  let at = 0;
  for (const { batch, size } of batches) {
    writeNotes(bytes, at, batch, size);
    at += size;
  }
  return bytes;
}

export function* batchesOf(notes: Notes): Generator<readonly KeyNote[]> {
  if (!ArrayBuffer.isView(notes)) {
    for (let at = 0; at < notes.length; at += BATCH_NOTES) yield notes.slice(at, at + BATCH_NOTES);
    return;
  }
  const view = new DataView(notes.buffer);
  for (let at = 0; at < notes.length; at += view.getUint32(at, true)) {
    const start = at + REPLY_HEADER;
    yield readNotes(notes.subarray(start, start + view.getUint32(at + REPLY_BYTES, true)));
  }
}
