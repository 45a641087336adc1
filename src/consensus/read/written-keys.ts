/** Enters the keys that an entry may change among a follower's pending writes. In doubt, an entry changes all keys. */
import { ANY_KEY, writtenArguments } from '../../config/commands/reach.js';
import { commandByName } from '../../config/commands/table.js';
import {
  BATCH_FRAMES,
  BATCH_HEADER,
  BATCH_SIZE,
  FRAME_ARGC,
  FRAME_COMMAND,
  FRAME_HEADER,
  FRAME_SIZE,
} from '../../engine/layout/batch.js';
import { LOCAL_FRAME } from '../../rings/messages/local-change.js';
import {
  ENTRY_HEADER,
  ENTRY_KIND,
  LOG_BATCHES,
  LOG_COMPARE,
  LOG_LOCAL,
  LOG_TICK,
  LOG_UNITS,
  SECTION_BYTES,
  SECTION_HEADER,
} from '../../rings/messages/log-entry.js';
import { FIELDS, FRAMES, FUNCTION, SCRIPT } from '../../rings/messages/unit-records.js';
import { SEGMENT_HEADER, SEGMENT_SIZE } from '../../rings/messages/writes-entry.js';
import type { PendingWrites } from '../../rings/pending-writes.js';
import { ENTRY_COMMANDS, type Entry } from '../raft/entry.js';

/** Searching a larger entry of units would hold up the round. */
const UNITS_BYTES_MAX = 4 * 1024 ** 2;

const viewOf = ({ buffer, byteOffset, byteLength }: Uint8Array): DataView =>
  new DataView(buffer, byteOffset, byteLength);

/** The private methods return false if they cannot determine the written keys. */
export class WrittenKeys {
  readonly #pending: PendingWrites;
  #index = 0;

  constructor(pending: PendingWrites) {
    this.#pending = pending;
  }

  note({ kind, index, data }: Entry): void {
    if (kind !== ENTRY_COMMANDS || data[ENTRY_KIND] === LOG_TICK || data[ENTRY_KIND] === LOG_COMPARE) return;
    this.#index = index;
    this.#pending.noteEntry(index, this.#entry(data));
  }

  #entry(data: Uint8Array): boolean {
    if (data[ENTRY_KIND] === LOG_BATCHES) return this.#sections(viewOf(data));
    if (data[ENTRY_KIND] === LOG_LOCAL) return this.#localChange(data);
    return data[ENTRY_KIND] === LOG_UNITS && data.length <= UNITS_BYTES_MAX && this.#units(viewOf(data));
  }

  #sections(view: DataView): boolean {
    for (let at = ENTRY_HEADER; at < view.byteLength;) {
      const end = at + SECTION_HEADER + view.getUint32(at + SECTION_BYTES, true);
      for (at += SECTION_HEADER; at < end; at += view.getUint32(at + BATCH_SIZE, true))
        if (!this.#frames(view, at + BATCH_HEADER, end, view.getUint16(at + BATCH_FRAMES, true))) return false;
    }
    return true;
  }

  /** The frame's first argument is its command's name. */
  #localChange(data: Uint8Array): boolean {
    const view = viewOf(data);
    const at = LOCAL_FRAME + FRAME_HEADER;
    const command = commandByName(String.fromCharCode(...data.subarray(at + 4, at + 4 + view.getUint32(at, true))));
    const count = view.getUint32(LOCAL_FRAME + FRAME_ARGC, true) - 1;
    return command !== undefined && this.#keys(view, nextArgument(view, at), writtenArguments(command.id, count));
  }

  #units(view: DataView): boolean {
    for (let at = ENTRY_HEADER; at < view.byteLength;) {
      const tag = view.getUint32(at, true);
      const types = FIELDS[tag];
      if (types === undefined || tag === SCRIPT || tag === FUNCTION) return false;
      at += 4;
      for (const type of types) {
        const start = (at + 4 + 7) & ~7;
        at = type === 'bytes' ? start + view.getUint32(at, true) : nextField(view, at, type);
        if (type === 'bytes' && !this.#commands(view, tag, start, at)) return false;
      }
    }
    return true;
  }

  /** A field of bytes holds a transaction's frames, or a script's segments. */
  #commands(view: DataView, tag: number, start: number, last: number): boolean {
    if (tag === FRAMES) return this.#frames(view, start, last);
    for (let at = start, end = 0; at < last; at = end) {
      end = at + view.getUint32(at + SEGMENT_SIZE, true);
      if (!this.#frames(view, at + SEGMENT_HEADER, end)) return false;
    }
    return true;
  }

  #frames(view: DataView, start: number, end: number, most = end): boolean {
    for (let at = start, left = most; at < end && left > 0; at += view.getUint32(at + FRAME_SIZE, true), left--) {
      const count = writtenArguments(view.getUint16(at + FRAME_COMMAND, true), view.getUint32(at + FRAME_ARGC, true));
      if (!this.#keys(view, at + FRAME_HEADER, count)) return false;
    }
    return true;
  }

  #keys(view: DataView, first: number, count: number): boolean {
    for (let at = first, left = count; left > 0; at = nextArgument(view, at), left--)
      this.#pending.noteKey(this.#index, view, at + 4, view.getUint32(at, true));
    return count !== ANY_KEY;
  }
}

/** The arguments of a logged frame are all inline, and a record's texts have the same form. */
function nextArgument(view: DataView, at: number): number {
  return at + 4 + ((view.getUint32(at, true) + 3) & ~3);
}

function nextField(view: DataView, at: number, type: 'u32' | 'text' | 'texts'): number {
  if (type === 'text') return nextArgument(view, at);
  let next = at + 4;
  if (type === 'texts') for (let left = view.getUint32(at, true); left > 0; left--) next = nextArgument(view, next);
  return next;
}
