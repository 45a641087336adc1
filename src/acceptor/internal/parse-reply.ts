/** Parses a shard's RESP2 reply to an internal request. */

/** A long value that has stayed in its shard's memory. */
interface ReferencedValue<R> {
  readonly reference: R;
  readonly length: number;
}

/** Integers outside the safe range are bigints. */
export type Parsed<R> = null | number | bigint | string | Buffer | ReferencedValue<R> | Error | Parsed<R>[];

interface Placed {
  readonly at: number;
  readonly length: number;
}

/** Parses the first reply in a payload. Each reference stands for bytes to insert at its offset. */
export function parseReply<R extends Placed>(payload: Buffer, references: readonly R[] = []): Parsed<R> {
  return new Parser(payload, references).next();
}

function integerOf(text: string): number | bigint {
  const number = Number(text);
  return Number.isSafeInteger(number) ? number : BigInt(text);
}

class Parser<R extends Placed> {
  readonly #payload: Buffer;
  readonly #references: readonly R[];
  #at = 0;
  #reference = 0;

  constructor(payload: Buffer, references: readonly R[]) {
    this.#payload = payload;
    this.#references = references;
  }

  next(): Parsed<R> {
    const end = this.#payload.indexOf('\r\n', this.#at);
    const mark = String.fromCharCode(this.#payload[this.#at] ?? 0);
    const line = this.#payload.toString('latin1', this.#at + 1, end);
    this.#at = end + 2;
    if (mark === ':') return integerOf(line);
    if (mark === '+') return line;
    if (mark === '-') return new Error(line);
    const length = Number(line);
    if (length < 0) return null;
    if (mark === '$') return this.#bulk(length);
    const items: Parsed<R>[] = [];
    for (let i = 0; i < length; i++) items.push(this.next());
    return items;
  }

  #bulk(length: number): Buffer | ReferencedValue<R> {
    const reference = this.#references[this.#reference];
    if (reference !== undefined && reference.at === this.#at && reference.length === length) {
      this.#reference++;
      this.#at += 2;
      return { reference, length };
    }
    const bytes = this.#payload.subarray(this.#at, this.#at + length);
    this.#at += length + 2;
    return bytes;
  }
}
