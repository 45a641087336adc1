/** Assembles a request program (instructions in engine/layout.ts) and computes an upper bound of its output size. */
import {
  INSTRUCTION_A,
  INSTRUCTION_SIZE,
  INSTRUCTION_X,
  INSTRUCTION_Y,
  VALUE_DRAWN,
  WRITE_BEGIN,
  WRITE_INT,
  WRITE_KEY,
  WRITE_KEY_BASE64,
  WRITE_SEQUENCE,
  WRITE_TEXT,
  WRITE_VALUE,
  WRITE_VALUE_BASE64,
  WRITE_VALUE_LENGTH,
} from '../engine/layout.js';
import type { Segment } from '../plan/workload.js';
import type { LoadEngine } from './load-engine.js';

/** Decimal digits of a 64-bit number, with sign. */
const NUMBER_MAX = 21;
/** Extra bytes for a length prefix and for copies that overrun. */
const SLOP = 96;

export interface KeyFormat {
  readonly prefix: Buffer;
  readonly digits: number;
}

/** Range of value sizes, in bytes. */
export interface ValueRange {
  readonly least: number;
  readonly most: number;
}

export interface Program {
  readonly address: number;
  readonly length: number;
  readonly maxRequestBytes: number;
}

interface Instruction {
  readonly code: number;
  readonly a: number;
  readonly x: number;
  readonly y: number;
}

export class ProgramWriter {
  readonly #engine: LoadEngine;
  readonly #key: KeyFormat;
  readonly #values: ValueRange;
  readonly #instructions: Instruction[] = [];
  #text: Buffer[] = [];
  #maxRequestBytes = SLOP;

  constructor(engine: LoadEngine, key: KeyFormat, values: ValueRange) {
    this.#engine = engine;
    this.#key = key;
    this.#values = values;
  }

  get keyLength(): number {
    return this.#key.prefix.length + this.#key.digits;
  }

  text(text: string | Buffer): this {
    this.#text.push(Buffer.from(text));
    return this;
  }

  key(base64 = false): this {
    if (base64) return this.#add(WRITE_KEY_BASE64, 0, 0, 0, base64Length(this.keyLength));
    return this.text(this.#key.prefix).#add(WRITE_KEY, 0, 0, 0, this.#key.digits);
  }

  value(bytes = this.#fixedBytes, base64 = false): this {
    const most = bytes ?? this.#values.most;
    const code = base64 ? WRITE_VALUE_BASE64 : WRITE_VALUE;
    return this.#add(code, bytes ?? VALUE_DRAWN, 0, 0, base64 ? base64Length(most) : most);
  }

  valueLength(bytes = this.#fixedBytes): this {
    // A constant length is emitted as plain text.
    return bytes === undefined
      ? this.#add(WRITE_VALUE_LENGTH, VALUE_DRAWN, 0, 0, NUMBER_MAX)
      : this.text(String(bytes));
  }

  /** The value size, if it is constant. */
  get #fixedBytes(): number | undefined {
    const { least, most } = this.#values;
    return least === most ? most : undefined;
  }

  segment(segment: Segment): this {
    switch (segment.kind) {
      case 'text':
        return this.text(segment.text);
      case 'key':
        return this.key(segment.base64);
      case 'value':
        return this.value(segment.bytes, segment.base64);
      case 'int':
        return this.#add(WRITE_INT, 0, segment.least, segment.most, NUMBER_MAX);
      case 'sequence':
        return this.#add(WRITE_SEQUENCE, 0, 0, 0, NUMBER_MAX);
    }
  }

  /** Prefixes the output of `write` with its length. `end` (WRITE_END_...) selects the format. */
  lengthPrefixed(end: number, write: () => void): this {
    this.#add(WRITE_BEGIN, 0, 0, 0, SLOP);
    write();
    return this.#add(end, 0, 0, 0, SLOP);
  }

  /** Emits a scan of up to `keys` keys, with `overhead` bytes of framing per key. */
  scan(code: number, keys: number, overhead: number): this {
    return this.#add(code, 0, 0, 0, keys * (this.keyLength + overhead) + SLOP);
  }

  #add(code: number, a: number, x: number, y: number, maxBytes: number): this {
    this.#flush();
    this.#instructions.push({ code, a, x, y });
    this.#maxRequestBytes += maxBytes;
    return this;
  }

  #flush(): void {
    if (this.#text.length === 0) return;
    const text = Buffer.concat(this.#text);
    this.#text = [];
    if (text.length === 0) return;
    this.#instructions.push({ code: WRITE_TEXT, a: this.#engine.keep(text), x: text.length, y: 0 });
    this.#maxRequestBytes += text.length;
  }

  end(): Program {
    this.#flush();
    const { words, doubles, exports } = this.#engine;
    const length = this.#instructions.length;
    const address = exports.allocate(length * INSTRUCTION_SIZE) >>> 0;
    for (const [i, { code, a, x, y }] of this.#instructions.entries()) {
      const at = address + i * INSTRUCTION_SIZE;
      words[at >>> 2] = code;
      words[(at + INSTRUCTION_A) >>> 2] = a;
      doubles[(at + INSTRUCTION_X) >>> 3] = x;
      doubles[(at + INSTRUCTION_Y) >>> 3] = y;
    }
    return { address, length, maxRequestBytes: this.#maxRequestBytes };
  }
}

function base64Length(bytes: number): number {
  return Math.ceil(bytes / 3) * 4;
}
