/** Frames in which a follower forwards proposals to the leader: u32 count, a u32 length for each, then their data. */
import { ENTRY_HEADER } from '../../rings/messages/log-entry.js';
import { Cursor } from './cursor.js';
import { FORWARD, Malformed } from './frame.js';
import type { FrameBatch } from './frame-batch.js';

export function writeForward(batch: FrameBatch, data: readonly Uint8Array[]): void {
  batch.begin(FORWARD);
  batch.u32(data.length);
  for (const { byteLength } of data) batch.u32(byteLength);
  for (const one of data) batch.bytesOf(one);
  batch.end();
}

/** Views of `body`. */
export function readForward(body: Uint8Array): Uint8Array[] {
  const cursor = new Cursor(body);
  const count = cursor.u32();
  if (count * 4 > cursor.left) throw new Malformed('a frame is too short');
  const lengths = Array.from({ length: count }, () => cursor.u32());
  const data = lengths.map((length) => cursor.bytes(length));
  cursor.end();
  if (data.some(({ byteLength }) => byteLength < ENTRY_HEADER)) throw new Malformed('an entry is too short');
  return data;
}
