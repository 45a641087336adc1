/** The payload of FUNCTION DUMP and RESTORE: each library as in an RDB file, then the RDB version and a checksum. */

import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { Crc64 } from '../../../base/files/crc64.js';
import {
  RDB_FOOTER,
  RDB_FUNCTION2,
  RDB_LENGTH_14,
  RDB_LENGTH_32,
  RDB_LZF,
  RDB_VERSION_FUNCTIONS,
} from '../../../engine/layout/rdb.js';
import { LibraryError, SOURCE_BYTES_MAX, TOO_MUCH_SOURCE } from '../runner/libraries/library.js';

/** The opcode and a length of 32 bits. */
const HEAD_BYTES = 6;
const STEP_BYTES = 16 * 1024;
const DAMAGED = 'Failed loading library payload';

/** Returns the payload in chunks. The last one is the footer. */
export function* writePayload(sources: readonly string[]): Steps<Buffer[]> {
  const crc = new Crc64();
  const chunks: Buffer[] = [];
  const add = (chunk: Buffer): void => {
    crc.add(chunk);
    chunks.push(chunk);
  };
  for (const source of sources) {
    const head = Buffer.alloc(HEAD_BYTES);
    head.set([RDB_FUNCTION2, RDB_LENGTH_32]);
    head.writeUInt32BE(source.length, 2);
    add(head);
    for (let at = 0; at < source.length; at += STEP_BYTES) {
      add(Buffer.from(source.slice(at, at + STEP_BYTES), 'latin1'));
      yield;
    }
  }
  const footer = Buffer.alloc(RDB_FOOTER);
  footer.writeUInt16LE(RDB_VERSION_FUNCTIONS);
  add(footer);
  footer.writeBigUInt64LE(crc.value, 2);
  return chunks;
}

/** Returns the libraries' sources, or throws a LibraryError. All RDB versions store them in the same way. */
export function readPayload(payload: Uint8Array): string[] {
  const crc = new Crc64();
  crc.add(payload);
  if (payload.length < RDB_FOOTER || !crc.isValid())
    throw new LibraryError('DUMP payload version or checksum are wrong');
  const input = new Input(Buffer.from(payload.buffer, payload.byteOffset, payload.length - RDB_FOOTER));
  const sources: string[] = [];
  for (let room = SOURCE_BYTES_MAX; !input.isAtEnd;) {
    if (input.byte() !== RDB_FUNCTION2) throw new LibraryError('given type is not a function');
    const source = readString(input, room);
    // Every source takes some room, which bounds their number.
    room -= source.length + HEAD_BYTES;
    sources.push(source.toString('latin1'));
  }
  return sources;
}

function readString(input: Input, room: number): Buffer {
  const first = input.byte();
  const compressed = first === RDB_LZF ? input.length() : undefined;
  const length = compressed === undefined ? input.length(first) : input.length();
  if (length > room) throw new LibraryError(TOO_MUCH_SOURCE);
  return compressed === undefined ? input.take(length) : decompress(new Input(input.take(compressed)), length);
}

/** LZF. The top three bits of a control byte are 0 for literal bytes, or else the length of a back reference. */
function decompress(input: Input, length: number): Buffer {
  const output = Buffer.alloc(length);
  let to = 0;
  while (!input.isAtEnd && to < length) {
    const control = input.byte();
    const kind = control >> 5;
    if (kind === 0) {
      input.take(control + 1).copy(output, to);
      to += control + 1;
      continue;
    }
    const end = to + kind + 2 + (kind === 7 ? input.byte() : 0);
    const distance = ((control & 0x1f) << 8) + input.byte() + 1;
    if (distance > to) throw new LibraryError(DAMAGED);
    for (; to < end; to++) output[to] = output[to - distance] as number;
  }
  if (to !== length || !input.isAtEnd) throw new LibraryError(DAMAGED);
  return output;
}

class Input {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get isAtEnd(): boolean {
    return this.#at === this.#bytes.length;
  }

  byte(): number {
    if (this.isAtEnd) throw new LibraryError(DAMAGED);
    return this.#bytes[this.#at++] as number;
  }

  take(count: number): Buffer {
    this.#at += count;
    if (this.#at > this.#bytes.length) throw new LibraryError(DAMAGED);
    return this.#bytes.subarray(this.#at - count, this.#at);
  }

  length(first: number = this.byte()): number {
    if (first < RDB_LENGTH_14) return first;
    if (first < RDB_LENGTH_32) return ((first - RDB_LENGTH_14) << 8) | this.byte();
    if (first !== RDB_LENGTH_32) throw new LibraryError(DAMAGED);
    return this.take(4).readUInt32BE();
  }
}
