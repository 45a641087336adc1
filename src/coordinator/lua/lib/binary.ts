/** Numbers as bytes, for struct and cmsgpack. Conversions that C leaves undefined go as on x86-64. */
import { writeByte } from './output.js';

export const TWO_TO_32 = 0x1_0000_0000;
export const TWO_TO_63 = 0x8000_0000 * TWO_TO_32;

const view = new DataView(new ArrayBuffer(8));

/** An integer whose low 64 bits are C's `(unsigned long) x`. */
export function castToUnsigned(x: number): number {
  if (x >= 2 * TWO_TO_63) return 0;
  return x >= -TWO_TO_63 ? Math.trunc(x) : TWO_TO_63;
}

/** Writes an integer in two's complement. Bytes beyond the eighth are zero. */
export function writeInteger(value: number, size: number, littleEndian: boolean): void {
  const low = value | 0;
  const high = size > 4 ? Math.floor(value / TWO_TO_32) | 0 : 0;
  for (let i = 0; i < size; i++) {
    const place = littleEndian ? i : size - 1 - i;
    writeByte(place < 8 ? (place < 4 ? low : high) >> (8 * (place & 3)) : 0);
  }
}

/** Reads the low 64 bits of an integer. */
export function readInteger(data: string, at: number, size: number, littleEndian: boolean, signed: boolean): number {
  let low = 0;
  let high = 0;
  for (let i = 0; i < size; i++) {
    high = (high << 8) | (low >>> 24);
    low = (low << 8) | data.charCodeAt(at + (littleEndian ? size - 1 - i : i));
  }
  // Shift counts wrap at 32.
  const unused = -8 * size;
  if (size <= 4) return signed ? (low << unused) >> unused : low >>> 0;
  if (signed && size < 8) high = (high << unused) >> unused;
  return (signed ? high : high >>> 0) * TWO_TO_32 + (low >>> 0);
}

/** `size` is 4 or 8. Every NaN is written alike, because its bits in memory depend on the CPU. */
export function writeFloat(value: number, size: number, littleEndian: boolean): void {
  if (Number.isNaN(value)) {
    view.setUint32(0, size === 4 ? 0x7fc0_0000 : 0x7ff8_0000);
    view.setUint32(4, 0);
  } else if (size === 4) view.setFloat32(0, value);
  else view.setFloat64(0, value);
  for (let i = 0; i < size; i++) writeByte(view.getUint8(littleEndian ? size - 1 - i : i));
}

export function readFloat(data: string, at: number, size: number, littleEndian: boolean): number {
  for (let i = 0; i < size; i++) view.setUint8(i, data.charCodeAt(at + i));
  return size === 4 ? view.getFloat32(0, littleEndian) : view.getFloat64(0, littleEndian);
}
