/** Finds where each reply ends in the bytes from another node, without decoding it. A chunk may end at any byte. */
import { PROTOCOL_MEMCACHED, PROTOCOL_MEMCACHED_BINARY } from '../../../engine/layout/batch.js';
import { BINARY_HEADER, BINARY_NOOP } from '../../../engine/layout/memcached-binary.js';

export interface ReplyEnds {
  /** Reads on from `at`. Returns the end of the current reply, or -1 if the chunk ends first. */
  next(bytes: Buffer, at: number): number;
}

const [LF, MINUS, ZERO] = [0x0a, 0x2d, 0x30];
const [BULK, BLOB_ERROR, VERBATIM] = [0x24, 0x21, 0x3d];
const [ARRAY, SET, MAP, ATTRIBUTE] = [0x2a, 0x7e, 0x25, 0x7c];
/** Stands for a length that begins with a minus sign. It stays negative, whatever digits follow. */
const NEGATIVE = -1000;

class RespEnds implements ReplyEnds {
  /** The values that the reply still lacks. */
  #left = 1;
  /** The first byte of the current line, or 0 between lines; and its number so far. */
  #kind = 0;
  #number = 0;
  /** The bytes that the current string still lacks. */
  #skip = 0;

  next(bytes: Buffer, at: number): number {
    const { length } = bytes;
    for (;;) {
      if (this.#skip > length - at) {
        this.#skip -= length - at;
        return -1;
      }
      at += this.#skip;
      this.#skip = 0;
      if (this.#left === 0) break;
      if (at === length) return -1;
      if (this.#kind === 0) this.#kind = bytes[at++] as number;
      let number = this.#number;
      for (; at < length && bytes[at] !== LF; at++) {
        const byte = bytes[at] as number;
        if (byte >= ZERO) number = number * 10 + byte - ZERO;
        else if (byte === MINUS) number = NEGATIVE;
      }
      this.#number = number;
      if (at++ === length) return -1;
      this.#endLine();
    }
    this.#left = 1;
    return at;
  }

  #endLine(): void {
    const kind = this.#kind;
    const number = this.#number;
    this.#kind = 0;
    this.#number = 0;
    this.#left--;
    if (number < 0) return;
    if (kind === BULK || kind === VERBATIM || kind === BLOB_ERROR) this.#skip = number + 2;
    else if (kind === ARRAY || kind === SET) this.#left += number;
    else if (kind === MAP) this.#left += 2 * number;
    else if (kind === ATTRIBUTE) this.#left += 2 * number + 1;
  }
}

/** A memcached request may have no reply, so a no-op follows each. Its reply counts as the end. */
abstract class MemcachedEnds implements ReplyEnds {
  #skip = 0;
  /** The start of a line or header, from earlier chunks. */
  #begun = '';

  next(bytes: Buffer, at: number): number {
    while (this.#skip < bytes.length - at) {
      at += this.#skip;
      const end = this.endOfHead(bytes, at, this.#begun.length);
      const head = this.#begun + bytes.toString('latin1', at, end < 0 ? bytes.length : end);
      this.#skip = 0;
      this.#begun = end < 0 ? head : '';
      const size = end < 0 ? undefined : this.sizeOfBody(head);
      if (size === undefined) return end;
      this.#skip = size;
      at = end;
    }
    this.#skip -= bytes.length - at;
    return -1;
  }

  protected abstract endOfHead(bytes: Buffer, at: number, begun: number): number;
  /** Undefined for the no-op. */
  protected abstract sizeOfBody(head: string): number | undefined;
}

class TextEnds extends MemcachedEnds {
  protected endOfHead(bytes: Buffer, at: number): number {
    return bytes.indexOf(LF, at) + 1 || -1;
  }

  protected sizeOfBody(line: string): number | undefined {
    if (line === 'MN\r\n') return undefined;
    const size = /^(?:VALUE [^ ]+ \d+|VA) (\d+)/.exec(line)?.[1];
    return size === undefined ? 0 : Number(size) + 2;
  }
}

class BinaryEnds extends MemcachedEnds {
  protected endOfHead(bytes: Buffer, at: number, begun: number): number {
    const end = at + BINARY_HEADER - begun;
    return end > bytes.length ? -1 : end;
  }

  protected sizeOfBody(header: string): number | undefined {
    return header.charCodeAt(1) === BINARY_NOOP ? undefined : Buffer.from(header, 'latin1').readUInt32BE(8);
  }
}

export function replyEnds(protocol: number): ReplyEnds {
  if (protocol === PROTOCOL_MEMCACHED) return new TextEnds();
  return protocol === PROTOCOL_MEMCACHED_BINARY ? new BinaryEnds() : new RespEnds();
}
