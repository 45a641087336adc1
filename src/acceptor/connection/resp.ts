/** Writes values in RESP2 and RESP3, for the commands that the acceptor answers itself. */
import { asBuffer } from '../../base/system/bytes.js';
import { bytesOfText } from '../../config/index.js';
import { PROTOCOL_RESP3 } from '../../engine/layout/batch.js';
import { Double, Failure, Raw, SetOf, Status, type Value, Verbatim } from '../../rings/messages/value.js';

const NO_LINE_END = /[\r\n]/g;
/** Short strings are combined into chunks of this size. */
const CHUNK_BYTES = 16 * 1024;

/** Encodes a value. `protocol` is PROTOCOL_RESP2 or PROTOCOL_RESP3. */
export function encodeReply(value: Value, protocol: number): Buffer {
  const writer = new RespWriter(protocol);
  writer.write(value);
  const parts = writer.take();
  return parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts);
}

export class RespWriter {
  readonly isResp3: boolean;
  readonly #parts: Buffer[] = [];
  /** Bytes not yet flushed to `#parts`, as latin1. */
  #text = '';
  /** Total bytes written. */
  bytes = 0;

  constructor(protocol: number) {
    this.isResp3 = protocol === PROTOCOL_RESP3;
  }

  /** Returns what was written since the last call. */
  take(): Buffer[] {
    this.#flush();
    return this.#parts.splice(0);
  }

  #flush(): void {
    if (this.#text === '') return;
    this.#parts.push(Buffer.from(this.#text, 'latin1'));
    this.#text = '';
  }

  /** Appends raw protocol text. Bytes of a request that were not UTF-8 return as they came (`textOfBytes`). */
  add(text: string, bytes = Buffer.byteLength(text)): void {
    if (bytes !== text.length || bytes > CHUNK_BYTES) {
      this.#addBytes(bytes === text.length ? Buffer.from(text) : bytesOfText(text));
      return;
    }
    this.bytes += bytes;
    this.#text += text;
    if (this.#text.length > CHUNK_BYTES) this.#flush();
  }

  #addBytes(view: Uint8Array): void {
    const bytes = asBuffer(view);
    const { byteLength } = bytes;
    if (byteLength <= CHUNK_BYTES) {
      this.add(bytes.toString('latin1'), byteLength);
      return;
    }
    this.#flush();
    this.bytes += byteLength;
    this.#parts.push(bytes);
  }

  write(value: Value): void {
    if (value === null) this.add(this.isResp3 ? '_\r\n' : '$-1\r\n');
    else if (typeof value === 'string') this.#bulk(value);
    else if (typeof value === 'number' || typeof value === 'bigint') this.add(`:${value}\r\n`);
    else if (typeof value === 'boolean') this.add(this.isResp3 ? `#${value ? 't' : 'f'}\r\n` : `:${value ? 1 : 0}\r\n`);
    else if (Array.isArray(value)) this.#all('*', value);
    else this.#writeObject(value as Exclude<typeof value, readonly Value[]>);
  }

  #writeObject(value: Exclude<Value, null | string | number | bigint | boolean | readonly Value[]>): void {
    if (value instanceof Status) this.add(`+${value.text}\r\n`);
    else if (value instanceof Failure) this.add(`-${value.text.replace(NO_LINE_END, ' ')}\r\n`);
    else if (ArrayBuffer.isView(value)) this.#bulkBytes(value);
    else if (value instanceof Raw) this.#addBytes(value.bytes);
    else if (value instanceof Double) this.#double(value.value);
    else if (value instanceof SetOf) this.#all(this.isResp3 ? '~' : '*', value.items);
    else if (value instanceof Verbatim) this.#verbatim(value.text);
    else this.#map(value as ReadonlyMap<Value, Value>);
  }

  #bulk(text: string): void {
    const bytes = lengthOf(text);
    this.add(`$${bytes}\r\n`);
    this.add(text, bytes);
    this.add('\r\n');
  }

  #bulkBytes(bytes: Uint8Array): void {
    this.add(`$${bytes.byteLength}\r\n`);
    this.#addBytes(bytes);
    this.add('\r\n');
  }

  #verbatim(text: string): void {
    const bytes = lengthOf(text);
    this.add(verbatimHead(bytes, this.isResp3));
    this.add(text, bytes);
    this.add('\r\n');
  }

  #double(n: number): void {
    const text = Number.isFinite(n) ? String(n) : Number.isNaN(n) ? 'nan' : n > 0 ? 'inf' : '-inf';
    if (this.isResp3) this.add(`,${text}\r\n`);
    else this.#bulk(text);
  }

  #all(mark: string, values: readonly Value[]): void {
    this.add(`${mark}${values.length}\r\n`);
    for (const value of values) this.write(value);
  }

  #map(map: ReadonlyMap<Value, Value>): void {
    this.add(mapHead(map.size, this.isResp3));
    for (const [key, value] of map) {
      this.write(key);
      this.write(value);
    }
  }
}

function lengthOf(text: string): number {
  const bytes = Buffer.byteLength(text);
  return bytes === text.length ? bytes : bytesOfText(text).length;
}

/** The header of a map. */
export function mapHead(members: number, isResp3: boolean): string {
  return isResp3 ? `%${members}\r\n` : `*${members * 2}\r\n`;
}

/** The header of a verbatim string. */
export function verbatimHead(bytes: number, isResp3: boolean): string {
  return isResp3 ? `=${bytes + 4}\r\ntxt:` : `$${bytes}\r\n`;
}
