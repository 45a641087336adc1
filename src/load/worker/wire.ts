/** The per-protocol interface that turns a workload's operations into request programs. */
import type { Word } from '../plan/workload.js';
import type { ProgramWriter } from './program-writer.js';

export interface Wire {
  read(writer: ProgramWriter): void;
  write(writer: ProgramWriter): void;
  /** Reads up to `keys` keys. Undefined if the protocol has no multi-key read. */
  readonly scan: ((writer: ProgramWriter, keys: number) => void) | undefined;
  command(writer: ProgramWriter, words: readonly Word[]): void;
  /** Whether the reply to a command has no body, whatever its header says. */
  isBodiless(words: readonly Word[]): boolean;
}
