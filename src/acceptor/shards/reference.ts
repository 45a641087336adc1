/** References to bytes that stay pinned in a shard's or the acceptor's memory until they are sent. */

/** The owner of the referenced memory. */
export interface Keeper {
  readonly engine: { readonly bytes: Uint8Array };
  /** References with a different epoch are invalid. */
  readonly epoch: number;
  /** The referenced bytes are no stored value but a copy, which exists only to be sent. */
  readonly hasCopies?: boolean;
  /** Releases a blob that has been read or is no longer needed. */
  releaseBlob(blob: number, epoch?: number): void;
}

export interface Reference {
  readonly keeper: Keeper;
  readonly address: number;
  readonly length: number;
  readonly blob: number;
  /** The keeper's epoch when the reference was made. */
  readonly epoch: number;
  /** The bytes are the plain copy of a compressed string. */
  readonly isCopy?: boolean;
}

export interface PlacedReference extends Reference {
  /** The payload offset at which the bytes are inserted. */
  readonly at: number;
  /** The bytes are part of the reply's protocol text, not a whole value. */
  readonly isText: boolean;
}

/** Returns a chunk's bytes. A reference is copied and released. */
export function takeBytes(piece: Buffer | Reference): Buffer {
  if (Buffer.isBuffer(piece)) return piece;
  const { keeper, address, length } = piece;
  const copy = Buffer.from(keeper.engine.bytes.subarray(address, address + length));
  releaseReferences([piece]);
  return copy;
}

/** Whether a chunk counts towards its client's output limits. Stored values do not, unless they had to be expanded. */
export function isBuffered(piece: Uint8Array | Reference): boolean {
  return ArrayBuffer.isView(piece) || piece.keeper.hasCopies === true || piece.isCopy === true;
}

/** Releases all references among the chunks. */
export function releaseReferences(pieces: readonly (Buffer | Reference)[]): void {
  for (const piece of pieces) if (!Buffer.isBuffer(piece)) piece.keeper.releaseBlob(piece.blob, piece.epoch);
}
