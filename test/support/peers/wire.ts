/** Encodes and decodes peer frames without a socket. */
import { preamble } from '../../../src/consensus/peers/frame.js';
import { FrameBatch } from '../../../src/consensus/peers/frame-batch.js';
import { FrameReader } from '../../../src/consensus/peers/frame-reader.js';

export function framesOf(write: (batch: FrameBatch) => void): Buffer {
  const batch = new FrameBatch();
  write(batch);
  Array.from(batch.sum());
  return Buffer.concat(batch.chunks);
}

export function addFrame(batch: FrameBatch, type: number, body: Uint8Array): void {
  batch.begin(type);
  batch.bytesOf(body);
  batch.end();
}

export interface Frame {
  readonly type: number;
  readonly body: Uint8Array;
}

/** Parses chunks as if the preamble and handshake had already been received. */
export function readFrames(...chunks: readonly Uint8Array[]): Frame[] {
  const frames: Frame[] = [];
  const reader = new FrameReader((type, body) => frames.push({ type, body }));
  reader.isGreeted = true;
  reader.take(preamble());
  for (const chunk of chunks) reader.take(chunk);
  return frames;
}
