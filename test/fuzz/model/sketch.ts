/** A HyperLogLog in Redis's format, as plain arrays. */

const REGISTERS = 16384;
const HEADER = 16;
const DENSE_SIZE = HEADER + (REGISTERS * 6) / 8;
const SPARSE_LIMIT = 3000;
const EMPTY = Buffer.from(`HYLL\x01${'\0'.repeat(11)}\x7f\xff`, 'latin1');

interface Run {
  readonly value: number;
  readonly length: number;
  readonly bytes: readonly number[];
}

function runOf(value: number, length: number): Run {
  const n = length - 1;
  return { value, length, bytes: value > 0 ? [124 + 4 * value + n] : n < 64 ? [n] : [64 + (n >> 8), n & 255] };
}

function readRuns(body: Buffer): Run[] {
  const runs: Run[] = [];
  for (let i = 0; i < body.length; i++) {
    const code = body[i] as number;
    if (code >= 128) runs.push(runOf((code - 124) >> 2, (code & 3) + 1));
    else if (code < 64) runs.push(runOf(0, code + 1));
    else {
      const low = body[++i] ?? Infinity;
      runs.push({ value: 0, length: (code - 64) * 256 + low + 1, bytes: [code, low] });
    }
  }
  return runs;
}

const sizeOf = (runs: readonly Run[]): number => runs.reduce((size, run) => size + run.bytes.length, 0);

export function murmur(element: Buffer, seed = 0xadc83b19n): bigint {
  const times = (n: bigint) => BigInt.asUintN(64, n * 0xc6a4a7935bd1e995n);
  const mix = (n: bigint) => n ^ (n >> 47n);
  const padded = Buffer.concat([element, Buffer.alloc(8)]);
  let hash = seed ^ times(BigInt(element.length));
  for (let at = 0; at < element.length; at += 8) {
    const word = padded.readBigUInt64LE(at);
    hash = times(hash ^ (at + 8 > element.length ? word : times(mix(times(word)))));
  }
  return mix(times(mix(hash)));
}

export function hasSketchHeader(value: Buffer): boolean {
  const start = value.toString('latin1', 0, 5);
  return start === 'HYLL\0' ? value.length === DENSE_SIZE : start === 'HYLL\x01' && value.length >= HEADER;
}

export class Sketch {
  readonly registers = new Uint8Array(REGISTERS);
  readonly header: Buffer;
  readonly isCorrupt: boolean = false;
  /** Undefined if it is dense. */
  runs: Run[] | undefined;

  constructor(value: Buffer = EMPTY) {
    this.header = Buffer.from(value.subarray(0, HEADER));
    if (value[4] === 0) {
      for (let i = 0; i < REGISTERS; i++) {
        this.registers[i] = (value.readUIntLE(HEADER + 3 * (i >> 2), 3) >> (6 * (i & 3))) & 63;
      }
      return;
    }
    this.runs = readRuns(value.subarray(HEADER));
    let index = 0;
    for (const run of this.runs) {
      this.registers.fill(run.value, index, index + run.length);
      index += run.length;
    }
    this.isCorrupt = index !== REGISTERS;
  }

  add(element: Buffer): boolean {
    const hash = murmur(element);
    const bits = ((hash >> 14n) | (1n << 50n)).toString(2);
    return this.raise(Number(hash % BigInt(REGISTERS)), bits.length - bits.lastIndexOf('1'));
  }

  raise(index: number, value: number): boolean {
    if ((this.registers[index] as number) >= value) return false;
    this.registers[index] = value;
    const { runs } = this;
    if (runs === undefined) return true;
    let at = 0;
    let before = index;
    for (; before >= (runs[at] as Run).length; at++) before -= (runs[at] as Run).length;
    const old = runs[at] as Run;
    const split = [runOf(old.value, before), runOf(value, 1), runOf(old.value, old.length - before - 1)];
    const parts = split.filter((run) => run.length > 0);
    runs.splice(at, 1, ...parts);
    const grew = sizeOf(parts) > old.bytes.length;
    if (value > 32 || (grew && HEADER + sizeOf(runs) > SPARSE_LIMIT)) this.runs = undefined;
    for (let i = Math.max(at - 1, 0), attempts = 0; attempts < 5; attempts++) {
      const [a, b] = [runs[i], runs[i + 1]];
      if (!a?.value || a.value !== b?.value || a.length + b.length > 4) i++;
      else runs.splice(i, 2, runOf(a.value, a.length + b.length));
    }
    return true;
  }

  /** Ertl's estimate without the correction for full registers, which is far below 1 here. */
  count(): number {
    const empty = this.registers.filter((value) => value === 0).length / REGISTERS;
    let sum = this.registers.reduce((total, value) => total + (value === 0 ? 1 : value > 50 ? 0 : 2 ** -value), 0);
    for (let k = 1; k < 64; k++) sum += REGISTERS * empty ** (2 ** k) * 2 ** (k - 1);
    return Math.round(REGISTERS ** 2 / (2 * Math.LN2 * sum));
  }

  encode(): Buffer {
    if (this.runs !== undefined) return Buffer.from([...this.header, ...this.runs.flatMap((run) => run.bytes)]);
    const value = Buffer.concat([this.header], DENSE_SIZE).fill(0, 4, 5);
    for (let i = 0, group = 0; i < REGISTERS; i++) {
      group = (group >> 6) | ((this.registers[i] as number) << 18);
      if (i % 4 === 3) value.writeUIntLE(group, HEADER + 3 * (i >> 2), 3);
    }
    return value;
  }
}
