/** Control frames, for messages outside Raft: u32 length of the JSON, the JSON, then an optional binary payload. */
import { asBuffer } from '../../base/system/bytes.js';
import { Cursor } from './cursor.js';
import { CONTROL, Malformed } from './frame.js';
import type { FrameBatch } from './frame-batch.js';

/** `kind` selects the handler, which must validate the other fields. */
export type ControlValue = Readonly<Record<string, unknown>> & { readonly kind: string };

export function writeControl(batch: FrameBatch, value: ControlValue, payload: Uint8Array): void {
  const text = Buffer.from(JSON.stringify(value));
  batch.begin(CONTROL);
  batch.u32(text.byteLength);
  batch.bytesOf(text);
  batch.bytesOf(payload);
  batch.end();
}

export function readControl(body: Uint8Array): { readonly value: ControlValue; readonly payload: Uint8Array } {
  const cursor = new Cursor(body);
  const text = cursor.bytes(cursor.u32());
  return { value: parse(text), payload: cursor.bytes(cursor.left) };
}

function parse(text: Uint8Array): ControlValue {
  try {
    const value: unknown = JSON.parse(asBuffer(text).toString());
    if (typeof value === 'object' && value !== null && 'kind' in value && typeof value.kind === 'string') {
      return value as ControlValue;
    }
  } catch {
    // Falls through to the common error.
  }
  throw new Malformed('a control frame holds no object with a kind');
}
