/** Reply records that carry notes for the acceptor instead of replies. The exchange field gives the kind of note. */
import {
  REPLY_CONNECTION,
  REPLY_EXCHANGE,
  REPLY_FLAGS,
  REPLY_HEADER,
  REPLY_LAST,
  REPLY_SIZE,
} from '../../engine/layout/reply.js';

/** Writes the header of a record of `size` bytes at byte offset `to`. The caller sets the payload length. */
export function beginNoteRecord(bytes: Uint8Array, to: number, size: number, exchange: number): DataView {
  const view = new DataView(bytes.buffer, bytes.byteOffset + to, size);
  bytes.fill(0, to, to + REPLY_HEADER);
  view.setUint32(REPLY_SIZE, size, true);
  view.setUint32(REPLY_CONNECTION, 0, true);
  view.setUint32(REPLY_EXCHANGE, exchange, true);
  view.setUint16(REPLY_FLAGS, REPLY_LAST, true);
  return view;
}
