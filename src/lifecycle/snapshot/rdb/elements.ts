/** Converts the elements in a part of a value (engine/layout/snapshot.ts) to and from objects. */
import {
  ELEMENT_EXPIRY,
  ELEMENT_HEADER,
  ELEMENT_NAME_BYTES,
  ELEMENT_VALUE_BYTES,
  SCORE_SIZE,
} from '../../../engine/layout/snapshot.js';

export interface Element {
  /** Empty in a list; the score in a sorted set. */
  readonly name: Buffer;
  /** Empty for a set's member. */
  readonly value: Buffer;
  /** Milliseconds since 1970; 0: it does not expire. */
  readonly expiry: number;
}

export function scoredElement(member: Buffer, score: number): Element {
  const name = Buffer.allocUnsafe(SCORE_SIZE);
  name.writeDoubleLE(score);
  return { name, value: member, expiry: 0 };
}

export function writeElements(elements: readonly Element[]): Buffer {
  const bytes = Buffer.alloc(
    elements.reduce((sum, { name, value }) => sum + ELEMENT_HEADER + name.length + value.length, 0),
  );
  let at = 0;
  for (const { name, value, expiry } of elements) {
    bytes.writeUInt32LE(name.length, at + ELEMENT_NAME_BYTES);
    bytes.writeUInt32LE(value.length, at + ELEMENT_VALUE_BYTES);
    if (expiry !== 0) bytes.writeBigInt64LE(BigInt(expiry), at + ELEMENT_EXPIRY);
    at += ELEMENT_HEADER;
    at += name.copy(bytes, at);
    at += value.copy(bytes, at);
  }
  return bytes;
}

/** The result refers to `bytes`. */
export function readElements(bytes: Buffer): Element[] {
  const elements: Element[] = [];
  for (let at = 0; at < bytes.length;) {
    const value = at + ELEMENT_HEADER + bytes.readUInt32LE(at + ELEMENT_NAME_BYTES);
    const end = value + bytes.readUInt32LE(at + ELEMENT_VALUE_BYTES);
    const expiry = Number(bytes.readBigInt64LE(at + ELEMENT_EXPIRY));
    elements.push({ name: bytes.subarray(at + ELEMENT_HEADER, value), value: bytes.subarray(value, end), expiry });
    at = end;
  }
  return elements;
}
