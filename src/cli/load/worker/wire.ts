/** The per-protocol interface that turns a workload's operations into request programs. */
import type { Expiry, Segment, Word } from '../plan/workload.js';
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

/** The TTL of a write in seconds, plus `offset`. */
export function ttlSegment({ ttl, maxTtl }: Expiry, offset = 0): Segment | undefined {
  if (ttl === undefined) return undefined;
  if (maxTtl === undefined) return { kind: 'text', text: String(ttl + offset) };
  return { kind: 'int', least: ttl + offset, most: maxTtl + offset };
}
