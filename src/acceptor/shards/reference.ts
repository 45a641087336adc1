/** Bytes that stay in a shard's memory, or in the acceptor's own, until they have been sent. */

/** In whose memory they lie. */
export interface Keeper {
  readonly engine: { readonly bytes: Uint8Array };
  /** Another number than that of a reference: its bytes are gone. */
  readonly epoch: number;
  /** They have been read, or nobody wants to read them any more. */
  noteRead(blob: number, epoch?: number): void;
}

export interface Reference {
  readonly keeper: Keeper;
  readonly address: number;
  readonly length: number;
  readonly blob: number;
  /** The keeper's at that time. */
  readonly epoch: number;
}

export interface PlacedReference extends Reference {
  /** Offset in the payload before which the bytes belong. */
  readonly at: number;
  /** They are a piece of the reply's text, not a whole value. */
  readonly isText: boolean;
}

/** The bytes themselves, copied out of their keeper's memory, which may let them go. */
export function takeBytes(piece: Buffer | Reference): Buffer {
  if (Buffer.isBuffer(piece)) return piece;
  const { keeper, address, length } = piece;
  const copy = Buffer.from(keeper.engine.bytes.subarray(address, address + length));
  letGo([piece]);
  return copy;
}

/** Tells the keepers that these pieces have been read, or that nobody will. */
export function letGo(pieces: readonly (Buffer | Reference)[]): void {
  for (const piece of pieces) if (!Buffer.isBuffer(piece)) piece.keeper.noteRead(piece.blob, piece.epoch);
}
