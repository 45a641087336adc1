/**
 * What an acceptor keeps for a key. This is a stored format. Numbers are those of bytes.ts.
 *
 *   register   accepted ballot | promised ballot minus that | content
 *   content    nothing, or: twice the number of marks, plus 1 if there is a value | marks | the value
 *   mark       seat | accepted ballot minus the mark's ballot
 */
import { NO_BYTES, Reader, Writer } from './bytes.js';
import type { Value } from './ports.js';

export interface Register {
  /** No lower ballot is accepted any more. */
  readonly promised: number;
  /** 0: none. */
  readonly accepted: number;
  readonly content: Uint8Array;
}

/**
 * The ballot of a proposer's latest change that the value includes. Another proposer may finish a change that seemed to
 * fail, so its own proposer looks for the mark before it runs the commands again.
 */
interface Mark {
  readonly seat: number;
  readonly ballot: number;
}

export interface Content {
  readonly value: Value;
  readonly marks: readonly Mark[];
}

const NOTHING: Content = { value: undefined, marks: [] };
const writer = new Writer();

export function writeRegister({ promised, accepted, content }: Register): Uint8Array {
  writer.number(accepted);
  writer.number(promised - accepted);
  writer.rest(content);
  return writer.take();
}

export function readRegister(bytes: Uint8Array): Register {
  const reader = new Reader(bytes);
  const accepted = reader.number();
  return { promised: accepted + reader.number(), accepted, content: reader.rest() };
}

export function writeContent({ value, marks }: Content, ballot: number): Uint8Array {
  writer.number(2 * marks.length + (value === undefined ? 0 : 1));
  for (const mark of marks) {
    writer.number(mark.seat);
    writer.number(ballot - mark.ballot);
  }
  writer.rest(value ?? NO_BYTES);
  return writer.take();
}

export function readContent({ accepted, content }: Register): Content {
  if (content.length === 0) return NOTHING;
  const reader = new Reader(content);
  const head = reader.number();
  const marks: Mark[] = [];
  while (marks.length < head >> 1) marks.push({ seat: reader.number(), ballot: accepted - reader.number() });
  return { value: head % 2 === 1 ? reader.rest() : undefined, marks };
}

/** False for a tombstone, and for a register that has only made a promise. */
export function hasValue({ content }: Register): boolean {
  return (content[0] ?? 0) % 2 === 1;
}
