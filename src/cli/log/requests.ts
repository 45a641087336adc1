/**
 * Lists the write requests in an entry's data (messages/log-entry.ts), and takes some out. The entry keeps its length,
 * so that its segment keeps its offsets, and its header, so that its origin's later entries stay in sequence.
 */

import { atOnce } from '../../acceptor/scheduling/slices.js';
import { asBuffer } from '../../base/system/bytes.js';
import { commandById, commandId } from '../../config/commands/table.js';
import { textOfBytes } from '../../config/text/byte-text.js';
import { quoteIfNeeded } from '../../config/text/words.js';
import { boundOf, readUnits, type UnitRecord, writeUnits } from '../../coordinator/transactions/logged/units-entry.js';
import { segmentAt } from '../../coordinator/transactions/session/recording.js';
import {
  BATCH_CONNECTION,
  BATCH_DATABASE,
  BATCH_EXCHANGE,
  BATCH_FRAMES,
  BATCH_HEADER,
  FRAME_COMMAND,
  FRAME_INDEX,
  FRAME_SIZE,
} from '../../engine/layout/batch.js';
import { eachBatch, FrameArguments } from '../../rings/messages/frames.js';
import { LOCAL_FRAME, readLocalChange, writeLocalChange } from '../../rings/messages/local-change.js';
import {
  ENTRY_HEADER,
  ENTRY_KIND,
  LOG_BATCHES,
  LOG_LOCAL,
  LOG_UNITS,
  LOG_WRITES,
  readSections,
} from '../../rings/messages/log-entry.js';
import { BODY, FRAMES, FUNCTION, RESULT, SCRIPT, UNIT } from '../../rings/messages/unit-records.js';
import { WRITES_BYTES, WRITES_SEGMENTS } from '../../rings/messages/writes-entry.js';

/** A command's line shows this many arguments, and this many bytes of each. */
const WORDS_SHOWN = 12;
const BYTES_SHOWN = 200;
/** Takes the place of a write. The log's readers pass over it. */
const NO_WRITE = 'ping';

/** A write command: the offset of its frame, and its line. */
interface Write {
  readonly frame: number;
  readonly line: string;
}

export interface EntryRequests {
  /** For each request, a line for each of its commands, or of its parts on several shards. */
  readonly lines: readonly (readonly string[])[];
  /** The entry's data without the requests at these positions of `lines`. */
  without(positions: ReadonlySet<number>): Uint8Array;
}

/** Returns undefined for an entry that the server needs for itself, such as a tick or a change of groups. */
export function requestsOf(data: Buffer): EntryRequests | undefined {
  const kind = data[ENTRY_KIND];
  if (kind === LOG_BATCHES) return ofBatches(data);
  if (kind === LOG_UNITS) return ofUnits(data);
  if (kind === LOG_WRITES) return ofWrites(data);
  return kind === LOG_LOCAL ? ofLocalChange(data) : undefined;
}

function ofBatches(data: Buffer): EntryRequests {
  /** The parts of a request on several shards have the same sender and index. */
  const parts = new Map<string, Write[]>();
  for (const { start, end } of readSections(data)) {
    eachBatch(data, start, end, (batch) => {
      const sender = `${data.readUInt32LE(batch + BATCH_CONNECTION)} ${data.readUInt32LE(batch + BATCH_EXCHANGE)}`;
      let frame = batch + BATCH_HEADER;
      for (let left = data.readUInt16LE(batch + BATCH_FRAMES); left !== 0; left--) {
        if (isWrite(data, frame)) {
          const id = `${sender} ${data.readUInt16LE(frame + FRAME_INDEX)}`;
          if (!parts.has(id)) parts.set(id, []);
          parts.get(id)?.push({ frame, line: lineOfFrame(data, frame, data[batch + BATCH_DATABASE] as number) });
        }
        frame += data.readUInt32LE(frame + FRAME_SIZE);
      }
    });
  }
  return ofFrames(data, [...parts.values()]);
}

function isWrite(data: Buffer, frame: number): boolean {
  return commandById(data.readUInt16LE(frame + FRAME_COMMAND))?.flags.has('write') === true;
}

function ofFrames(data: Buffer, requests: readonly (readonly Write[])[]): EntryRequests {
  return {
    lines: requests.map((request) => request.map(({ line }) => line)),
    without: (positions) => {
      const copy = Buffer.from(data);
      for (const position of positions)
        for (const { frame } of requests[position] ?? [])
          copy.writeUInt16LE(commandId(NO_WRITE), frame + FRAME_COMMAND);
      return copy;
    },
  };
}

function ofLocalChange(data: Buffer): EntryRequests | undefined {
  const { command, number, database, protocol } = readLocalChange(data);
  if (command === NO_WRITE || command === '_group') return undefined;
  const cursor = new FrameArguments(data, LOCAL_FRAME);
  cursor.skip();
  return {
    lines: [[lineOf(database, command, firstArguments(cursor), cursor.left)]],
    without: () => withPayload(data, writeLocalChange({ number, database, protocol, command: NO_WRITE, args: [] })),
  };
}

/** The entry does not say where one script's writes end, so they are all one request. */
function ofWrites(data: Buffer): EntryRequests {
  const writes = writesIn(data, WRITES_SEGMENTS, WRITES_SEGMENTS + data.readUInt32LE(WRITES_BYTES));
  return ofFrames(data, writes.length === 0 ? [] : [writes]);
}

/** The writes of the segments between two byte offsets. */
function writesIn(data: Buffer, from: number, to: number): Write[] {
  const segments = { bytes: data, view: new DataView(data.buffer, data.byteOffset, data.length) };
  const writes: Write[] = [];
  for (let at = from; at < to;) {
    const { database, start, end } = segmentAt(segments, at);
    for (at = start; at < end; at += data.readUInt32LE(at + FRAME_SIZE))
      if (isWrite(data, at)) writes.push({ frame: at, line: lineOfFrame(data, at, database) });
  }
  return writes;
}

/** A request is a transaction or a script. Sources, settings and guards stay, since later entries may refer to them. */
function ofUnits(data: Buffer): EntryRequests {
  const records = atOnce(readUnits(data));
  const sources = new Map(records.flatMap((record) => (record[0] === BODY ? [[record[1], record[2]] as const] : [])));
  const units: UnitRecord[][] = [];
  let parts: UnitRecord[] = [];
  for (const record of records) {
    if (record[0] === FRAMES || record[0] === SCRIPT || record[0] === FUNCTION) parts.push(record);
    else if (record[0] === RESULT && record[1] !== '') parts.push(record);
    if (record[0] !== UNIT || parts.length === 0) continue;
    units.push(parts);
    parts = [];
  }
  return {
    lines: units.map((unit) => unit.flatMap((record) => linesOfPart(record, sources))),
    without: (positions) => {
      const gone = new Set([...positions].flatMap((position) => units[position] ?? []));
      const kept = records.filter((record) => !gone.has(record));
      const bound = kept.reduce((sum, record) => sum + boundOf(record), 0);
      return withPayload(data, atOnce(writeUnits(kept, bound)));
    },
  };
}

/** `sources`: the scripts that this entry has, by SHA-1. */
function linesOfPart(record: UnitRecord, sources: ReadonlyMap<string, string>): string[] {
  if (record[0] === SCRIPT || record[0] === FUNCTION) {
    const [tag, database, , , , name, keys, args] = record;
    const source = tag === SCRIPT ? sources.get(name) : undefined;
    const words = [source ?? name, String(keys.length), ...keys, ...args];
    const shown = words.slice(0, WORDS_SHOWN).map((word) => Buffer.from(word, 'latin1'));
    const command = tag === FUNCTION ? 'fcall' : source === undefined ? 'evalsha' : 'eval';
    return [lineOf(database, command, shown, words.length - shown.length)];
  }
  if (record[0] === RESULT) return writesIn(Buffer.from(record[2]), 0, record[2].length).map(({ line }) => line);
  if (record[0] !== FRAMES) return [];
  const [, database, , bytes] = record;
  const frames = asBuffer(bytes);
  const lines: string[] = [];
  for (let at = 0; at < frames.length; at += frames.readUInt32LE(at + FRAME_SIZE))
    lines.push(lineOfFrame(frames, at, database));
  return lines;
}

/** An entry with the header and length of `data`, and the payload of `other`. */
function withPayload(data: Buffer, other: Uint8Array): Uint8Array {
  const result = Buffer.alloc(data.length);
  result.set(other);
  data.copy(result, 0, 0, ENTRY_HEADER);
  return result;
}

function lineOfFrame(bytes: Uint8Array, frame: number, database: number): string {
  const cursor = new FrameArguments(bytes, frame);
  const name = commandById(cursor.command)?.name ?? `#${cursor.command}`;
  return lineOf(database, name, firstArguments(cursor), cursor.left);
}

function firstArguments(cursor: FrameArguments): Uint8Array[] {
  const args: Uint8Array[] = [];
  for (; cursor.left !== 0 && args.length < WORDS_SHOWN; cursor.skip()) args.push(cursor.peek());
  return args;
}

function lineOf(database: number, command: string, args: readonly Uint8Array[], more: number): string {
  const words = args.map((arg) => {
    const word = quoteIfNeeded(textOfBytes(arg.subarray(0, BYTES_SHOWN)));
    return arg.length > BYTES_SHOWN ? `${word}... (${arg.length} bytes)` : word;
  });
  if (more !== 0) words.push(`... (${more} more)`);
  return [`[db ${database}]`, command.toUpperCase().replace('|', ' '), ...words].join(' ');
}
