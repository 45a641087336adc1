/**
 * Reads reply records (layout: engine/layout/reply.ts) in place, in a shard's memory and on
 * any thread. `record` is always the address of a record.
 */

import {
  REFERENCE_ADDRESS,
  REFERENCE_AT,
  REFERENCE_BLOB,
  REFERENCE_COPY,
  REFERENCE_KINDS,
  REFERENCE_LENGTH,
  REFERENCE_SIZE,
  REFERENCE_TEXT,
  REPLY_BYTES,
  REPLY_FLAGS,
  REPLY_HEADER,
  REPLY_LAST,
  REPLY_REFERENCES,
} from '../../engine/layout/reply.js';

/** Records lie in the areas before the heap. */
interface Memory {
  readonly low: { readonly unsigned: Uint32Array; readonly halves: Uint16Array };
}

/** A shard, as the calling thread knows it. */
interface Keeper {
  readonly engine: Memory;
  readonly epoch: number;
}

/** Bytes of a reply that stay pinned in the memory of `keeper`, until the reader releases `blob`. */
interface RecordReference<K> {
  readonly keeper: K;
  /** The offset in the payload at which the bytes are inserted. */
  readonly at: number;
  readonly address: number;
  readonly length: number;
  readonly blob: number;
  /** The bytes are part of the reply's protocol text, not a whole value. */
  readonly isText: boolean;
  /** The bytes are the plain copy of a compressed string. */
  readonly isCopy: boolean;
  readonly epoch: number;
}

const NONE: readonly never[] = [];

/** The address after the payload, which begins at `record + REPLY_HEADER`. */
export function payloadEnd({ low: { unsigned } }: Memory, record: number): number {
  return record + REPLY_HEADER + (unsigned[(record + REPLY_BYTES) >> 2] as number);
}

export function referenceCount({ low: { unsigned } }: Memory, record: number): number {
  return unsigned[(record + REPLY_REFERENCES) >> 2] as number;
}

/** Whether no further record follows for the record's batch or command. */
export function isLastRecord({ low: { halves } }: Memory, record: number): boolean {
  return ((halves[(record + REPLY_FLAGS) >> 1] as number) & REPLY_LAST) !== 0;
}

/** A record's references, in payload order. Allocates nothing if there are none. */
export function readReferences<K extends Keeper>(keeper: K, record: number): readonly RecordReference<K>[] {
  const { engine } = keeper;
  const count = referenceCount(engine, record);
  if (count === 0) return NONE;
  const { unsigned } = engine.low;
  const first = (payloadEnd(engine, record) + 7) & ~7;
  const references: RecordReference<K>[] = [];
  for (let i = count - 1; i >= 0; i--) {
    const at = first + i * REFERENCE_SIZE;
    const blob = unsigned[(at + REFERENCE_BLOB) >> 2] as number;
    references.push({
      keeper,
      at: unsigned[(at + REFERENCE_AT) >> 2] as number,
      address: unsigned[(at + REFERENCE_ADDRESS) >> 2] as number,
      length: unsigned[(at + REFERENCE_LENGTH) >> 2] as number,
      blob: (blob & ~REFERENCE_KINDS) >>> 0,
      isText: (blob & REFERENCE_TEXT) !== 0,
      isCopy: (blob & REFERENCE_COPY) !== 0,
      epoch: keeper.epoch,
    });
  }
  return references;
}
