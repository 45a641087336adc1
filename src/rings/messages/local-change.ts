/**
 * The log entry (log-entry.ts, LOG_LOCAL) for a change that takes steps on several shards: cross-shard RENAME,
 * FLUSHALL, compare-and-set. Every node's acceptor runs it once its shards have finished all earlier entries.
 *
 *   payload   u32 number, assigned by the origin | u8 database | u8 protocol | 2 spare
 *             frame (engine/layout/batch.ts) with no command number: its first argument is the command's name
 */
import { FRAME_ARGC, FRAME_BOUND, FRAME_HEADER, FRAME_SIZE } from '../../engine/layout/batch.js';
import { frameSize, readFrame, writeFrame } from './frames.js';
import { ENTRY_HEADER, ENTRY_KIND, LOG_LOCAL } from './log-entry.js';

const NUMBER = ENTRY_HEADER;
const DATABASE = ENTRY_HEADER + 4;
const PROTOCOL = ENTRY_HEADER + 5;
export const LOCAL_FRAME = ENTRY_HEADER + 8;

export interface LocalChange {
  /** Lets the origin find the request to reply to. */
  readonly number: number;
  readonly database: number;
  readonly protocol: number;
  /** A name, because the numbers of acceptor commands differ between versions. */
  readonly command: string;
  readonly args: readonly Uint8Array[];
  /** The command's FRAME_BOUND. */
  readonly bound?: number | undefined;
}

/** Arguments left in frame encoding. With a million of them, an object for each would dominate the cost. */
export interface FramedArguments {
  readonly count: number;
  readonly bytes: Uint8Array;
}

/** Returns the entry's data. The header is filled in later. */
export function writeLocalChange({ number, database, protocol, command, args, bound = 0 }: LocalChange): Uint8Array {
  const words = [Uint8Array.from(command, (character) => character.charCodeAt(0)), ...args];
  const data = new Uint8Array(LOCAL_FRAME + frameSize(words));
  const view = new DataView(data.buffer);
  data[ENTRY_KIND] = LOG_LOCAL;
  view.setUint32(NUMBER, number, true);
  data[DATABASE] = database;
  data[PROTOCOL] = protocol;
  writeFrame(new DataView(data.buffer, LOCAL_FRAME), 0, words, 0n);
  data[LOCAL_FRAME + FRAME_BOUND] = bound;
  return data;
}

/** Like writeLocalChange, for arguments that are already stored inline in a frame. */
export function writeFramedChange(change: Omit<LocalChange, 'args'>, { count, bytes }: FramedArguments): Uint8Array {
  const at = argumentsOffset(change.command);
  const data = new Uint8Array((at + bytes.byteLength + 7) & ~7);
  data.set(bytes, at);
  return completeChange(data, change, count);
}

/** Where a command's arguments start in its entry. */
export function argumentsOffset(command: string): number {
  return LOCAL_FRAME + FRAME_HEADER + 4 + ((command.length + 3) & ~3);
}

/** Fills in what precedes the `count` arguments that `data` has at argumentsOffset(). Returns `data`. */
export function completeChange(data: Uint8Array, change: Omit<LocalChange, 'args'>, count: number): Uint8Array {
  data.set(writeLocalChange({ ...change, args: [] }).subarray(0, argumentsOffset(change.command)));
  const view = new DataView(data.buffer, LOCAL_FRAME);
  view.setUint32(FRAME_SIZE, data.byteLength - LOCAL_FRAME, true);
  view.setUint32(FRAME_ARGC, count + 1, true);
  return data;
}

/** Offset of the first argument after the name. */
function endOfName(data: Uint8Array): number {
  const at = LOCAL_FRAME + FRAME_HEADER;
  const length = new DataView(data.buffer, data.byteOffset).getUint32(at, true);
  return at + 4 + ((length + 3) & ~3);
}

/** The arguments of a change, still in their frame. */
export function framedArguments(data: Uint8Array): FramedArguments {
  const count = new DataView(data.buffer, data.byteOffset).getUint32(LOCAL_FRAME + FRAME_ARGC, true) - 1;
  return { count, bytes: data.subarray(endOfName(data)) };
}

/** Decodes the arguments lazily. */
export function readLocalChange(data: Uint8Array): LocalChange {
  const view = new DataView(data.buffer, data.byteOffset, data.byteLength);
  const nameAt = LOCAL_FRAME + FRAME_HEADER;
  const name = data.subarray(nameAt + 4, nameAt + 4 + view.getUint32(nameAt, true));
  let args: readonly Uint8Array[] | undefined;
  return {
    number: view.getUint32(NUMBER, true),
    database: data[DATABASE] as number,
    protocol: data[PROTOCOL] as number,
    command: String.fromCharCode(...name),
    bound: data[LOCAL_FRAME + FRAME_BOUND] || undefined,
    get args() {
      args ??= readFrame(data, LOCAL_FRAME).args.slice(1);
      return args;
    },
  };
}
