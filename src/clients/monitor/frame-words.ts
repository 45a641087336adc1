/** Adds the words of a frame to a MONITOR line, straight from the acceptor's memory. */
import { spelledNames } from '../../commands/spelling.js';
import type { Command } from '../../commands/table.js';
import { ARG_EXTERNAL, ARG_LENGTH, FRAME_ARGC, FRAME_HEADER } from '../../engine/layout/batch.js';
import { CHUNK_HEADER, CHUNK_USED } from '../../engine/layout/chunk.js';
import type { Engine } from '../../wasm/engine.js';
import type { MonitorLines } from './lines.js';

/** Each command's name as it was last spelled. */
const NAMES = new Map<Command, { readonly spelling: number; readonly words: readonly Buffer[] }>();

export function addName(lines: MonitorLines, command: Command, spelling: number): void {
  let name = NAMES.get(command);
  if (name?.spelling !== spelling) {
    name = { spelling, words: spelledNames(command, { spelling }).map((word) => Buffer.from(word)) };
    NAMES.set(command, name);
  }
  for (const word of name.words) lines.word(word);
}

/** Adds the arguments from index `first` on. Returns how many did not fit. */
export function addArguments(lines: MonitorLines, { bytes, unsigned }: Engine, frame: number, first = 0): number {
  const count = unsigned[(frame + FRAME_ARGC) >>> 2] as number;
  let at = frame + FRAME_HEADER;
  let index = 0;
  for (; index < count && lines.hasRoom; index++) {
    const header = unsigned[at >>> 2] as number;
    const length = header & ARG_LENGTH;
    if ((header & ARG_EXTERNAL) === 0) {
      if (index >= first) lines.word(bytes, at + 4, length);
      at += 4 + ((length + 3) & ~3);
    } else {
      const chunk = unsigned[(at + 4) >>> 2] as number;
      if (index >= first) lines.word(bytes, chunk + CHUNK_HEADER, length, unsigned[(chunk + CHUNK_USED) >>> 2]);
      at += 8;
    }
  }
  return count - index;
}
