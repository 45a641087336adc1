/** Decodes a frame of a transaction that cannot run as it is. Its long arguments stay in their chunks. */
import { type Command, commandById, subcommandByName } from '../../commands/table.js';
import { ARG_EXTERNAL, FRAME_ARGC, FRAME_COMMAND, FRAME_HEADER, FRAME_SIZE } from '../../engine/layout/batch.js';
import { CHUNK_HEADER, CHUNK_NEXT, CHUNK_USED } from '../../engine/layout/chunk.js';
import type { MemoryViews } from '../../wasm/copy.js';
import { PER_STEP } from './routes.js';
import type { Argument, Steps } from './types.js';
import { COPY_STEP } from './write-frame.js';

export interface Request {
  /** The subcommand, if the frame is a container's. */
  readonly command: Command;
  readonly args: Argument[];
}

export function frameSize({ view }: MemoryViews, frame: number): number {
  return view.getUint32(frame + FRAME_SIZE, true);
}

export function* readFrame(source: MemoryViews, frame: number): Steps<Request> {
  const { view, bytes } = source;
  const own = Buffer.from(bytes.buffer, bytes.byteOffset + frame, frameSize(source, frame));
  const args = new Array<Argument>(view.getUint32(frame + FRAME_ARGC, true));
  for (let i = 0, at = FRAME_HEADER, stepStart = 0; i < args.length; i++) {
    const length = view.getUint32(frame + at, true);
    const isExternal = (length & ARG_EXTERNAL) !== 0;
    args[i] = isExternal ? chunksAt(source, frame + at + 4) : own.toString('latin1', at + 4, at + 4 + length);
    at += isExternal ? 8 : (length + 7) & ~3;
    if ((i + 1) % PER_STEP !== 0 && at - stepStart < COPY_STEP) continue;
    stepStart = at;
    yield;
  }
  const command = commandById(view.getUint16(frame + FRAME_COMMAND, true)) as Command;
  const [name] = args;
  const subcommand = command.subcommands.size !== 0 && typeof name === 'string' && subcommandByName(command, name);
  return subcommand ? { command: subcommand, args: args.slice(1) } : { command, args };
}

function chunksAt({ view, bytes }: MemoryViews, link: number): Uint8Array[] {
  const parts: Uint8Array[] = [];
  for (let chunk = view.getUint32(link, true); chunk !== 0; chunk = view.getUint32(chunk + CHUNK_NEXT, true)) {
    const start = chunk + CHUNK_HEADER;
    parts.push(bytes.subarray(start, start + view.getUint32(chunk + CHUNK_USED, true)));
  }
  return parts;
}
