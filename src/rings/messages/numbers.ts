/** Little-endian numbers in byte arrays, for code that runs per entry. Creating a DataView takes about a microsecond there. */

const SCRATCH = new Uint8Array(8);
const SCRATCH_VIEW = new DataView(SCRATCH.buffer);

/** Bytes beyond the array count as 0. */
export function readUint32(bytes: Uint8Array, at: number): number {
  const low = (bytes[at] as number) | ((bytes[at + 1] as number) << 8);
  return (low | ((bytes[at + 2] as number) << 16) | ((bytes[at + 3] as number) << 24)) >>> 0;
}

export function readUint16(bytes: Uint8Array, at: number): number {
  return (bytes[at] as number) | ((bytes[at + 1] as number) << 8);
}

export function readFloat32(bytes: Uint8Array, at: number): number {
  SCRATCH_VIEW.setUint32(0, readUint32(bytes, at), true);
  return SCRATCH_VIEW.getFloat32(0, true);
}

export function readFloat64(bytes: Uint8Array, at: number): number {
  for (let i = 0; i < 8; i++) SCRATCH[i] = bytes[at + i] as number;
  return SCRATCH_VIEW.getFloat64(0, true);
}

export function writeUint16(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value;
  bytes[at + 1] = value >>> 8;
}

export function writeUint32(bytes: Uint8Array, at: number, value: number): void {
  writeUint16(bytes, at, value);
  writeUint16(bytes, at + 2, value >>> 16);
}

export function writeUint48(bytes: Uint8Array, at: number, value: number): void {
  writeUint32(bytes, at, value >>> 0);
  writeUint16(bytes, at + 4, Math.floor(value / 2 ** 32));
}

/** For a few bytes, for which `fill` and its call into the runtime take longer. */
export function writeZeroBytes(bytes: Uint8Array, start: number, end: number): void {
  for (let at = start; at < end; at++) bytes[at] = 0;
}

export function writeFloat32(bytes: Uint8Array, at: number, value: number): void {
  SCRATCH_VIEW.setFloat32(0, value, true);
  copyScratch(bytes, at, 4);
}

export function writeFloat64(bytes: Uint8Array, at: number, value: number): void {
  SCRATCH_VIEW.setFloat64(0, value, true);
  copyScratch(bytes, at, 8);
}

export function writeBigUint64(bytes: Uint8Array, at: number, value: bigint): void {
  SCRATCH_VIEW.setBigUint64(0, value, true);
  copyScratch(bytes, at, 8);
}

function copyScratch(bytes: Uint8Array, at: number, length: number): void {
  for (let i = 0; i < length; i++) bytes[at + i] = SCRATCH[i] as number;
}
