/**
 * The checksum that ends an RDB file: CRC-64/Jones of all preceding bytes. Uses slicing-by-8, like the engine
 * (engine/snapshot/rdb/crc64.ts).
 */

const POLYNOMIAL = 0x95ac9329ac4bc9b5n;
const CRC_BYTES = 8;
const TABLE = 256;

/** Low and high halves of the lookup tables. Table n is for a byte that is followed by n more. */
const LOW = new Int32Array(CRC_BYTES * TABLE);
const HIGH = new Int32Array(CRC_BYTES * TABLE);

for (let byte = 0; byte < TABLE; byte++) {
  let crc = BigInt(byte);
  for (let bit = 0; bit < 8; bit++) crc = (crc & 1n) === 1n ? (crc >> 1n) ^ POLYNOMIAL : crc >> 1n;
  LOW[byte] = Number(crc & 0xffffffffn);
  HIGH[byte] = Number(crc >> 32n);
}
for (let at = TABLE; at < CRC_BYTES * TABLE; at++) {
  const low = LOW[at - TABLE] as number;
  const high = HIGH[at - TABLE] as number;
  LOW[at] = ((low >>> 8) | (high << 24)) ^ (LOW[low & 0xff] as number);
  HIGH[at] = (high >>> 8) ^ (HIGH[low & 0xff] as number);
}

export class Crc64 {
  #low = 0;
  #high = 0;
  /** The last bytes, which may be the checksum. */
  #tail: Uint8Array = new Uint8Array(0);

  add(bytes: Uint8Array): void {
    if (bytes.byteLength < CRC_BYTES) {
      const all = Buffer.concat([this.#tail, bytes]);
      const end = Math.max(0, all.length - CRC_BYTES);
      this.#take(all, end);
      this.#tail = all.subarray(end);
      return;
    }
    this.#take(this.#tail, this.#tail.length);
    const end = bytes.byteLength - CRC_BYTES;
    this.#take(bytes, end);
    this.#tail = bytes.slice(end);
  }

  /** Adds the first `end` bytes to the checksum. */
  #take(bytes: Uint8Array, end: number): void {
    const view = new DataView(bytes.buffer, bytes.byteOffset, end);
    let low = this.#low | 0;
    let high = this.#high | 0;
    let i = 0;
    for (; i + CRC_BYTES <= end; i += CRC_BYTES) {
      low ^= view.getInt32(i, true);
      high ^= view.getInt32(i + 4, true);
      const a = 7 * TABLE + (low & 0xff);
      const b = 6 * TABLE + ((low >>> 8) & 0xff);
      const c = 5 * TABLE + ((low >>> 16) & 0xff);
      const d = 4 * TABLE + (low >>> 24);
      const e = 3 * TABLE + (high & 0xff);
      const f = 2 * TABLE + ((high >>> 8) & 0xff);
      const g = TABLE + ((high >>> 16) & 0xff);
      const h = high >>> 24;
      low =
        (LOW[a] as number) ^
        (LOW[b] as number) ^
        (LOW[c] as number) ^
        (LOW[d] as number) ^
        (LOW[e] as number) ^
        (LOW[f] as number) ^
        (LOW[g] as number) ^
        (LOW[h] as number);
      high =
        (HIGH[a] as number) ^
        (HIGH[b] as number) ^
        (HIGH[c] as number) ^
        (HIGH[d] as number) ^
        (HIGH[e] as number) ^
        (HIGH[f] as number) ^
        (HIGH[g] as number) ^
        (HIGH[h] as number);
    }
    for (; i < end; i++) {
      const at = (low ^ (bytes[i] as number)) & 0xff;
      low = ((low >>> 8) | (high << 24)) ^ (LOW[at] as number);
      high = (high >>> 8) ^ (HIGH[at] as number);
    }
    this.#low = low;
    this.#high = high;
  }

  isValid(): boolean {
    if (this.#tail.length !== CRC_BYTES) return false;
    return Buffer.from(this.#tail).readBigUInt64LE() === this.value;
  }

  /** The checksum of all but the last eight bytes. */
  get value(): bigint {
    return (BigInt(this.#high >>> 0) << 32n) | BigInt(this.#low >>> 0);
  }
}
