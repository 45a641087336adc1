/** The control frames of a streamed snapshot. A lost frame ends the stream, and the receiver asks for a new one. */
import type { ControlValue } from '../peers/control.js';

export const WANTED = 'stream-wanted';
export const PIECE = 'stream-piece';

/** A stream that makes no progress for this long is given up. */
export const STALLED_MS = 5000;

/** The receiver repeats this until the stream has ended. */
export interface Wanted {
  readonly kind: typeof WANTED;
  /** Random, and new for each attempt. */
  readonly stream: number;
  /** The snapshot must cover this entry. */
  readonly least: number;
  /** The receiver has room for the bytes up to this offset. */
  readonly limit: number;
}

/** A frame whose payload is the snapshot's bytes from `offset` on. */
export interface Piece {
  readonly kind: typeof PIECE;
  readonly stream: number;
  readonly offset: number;
  readonly isLast: boolean;
  /** Only in the first, which has no payload: the shared state (apply/shared-state.ts), and roughly the size. */
  readonly state?: string;
  readonly bytes?: number;
}

export function isWanted(value: ControlValue): value is ControlValue & Wanted {
  return value.kind === WANTED && [value.stream, value.least, value.limit].every(Number.isSafeInteger);
}

export function isPiece(value: ControlValue): value is ControlValue & Piece {
  return value.kind === PIECE && [value.stream, value.offset].every(Number.isSafeInteger);
}
