/** Builders for replies of unbounded size. They encode each element as it is added and keep only the bytes. */

import { type CommandContext, Pieces } from '../../acceptor/clients/handler.js';
import type { LongText as Blocks } from '../../acceptor/connection/long-text.js';
import { mapHead, RespWriter, verbatimHead } from '../../acceptor/connection/resp.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import type { Value } from '../../rings/messages/value.js';

/** More text than this would survive minor garbage collections as thousands of strings, and prolong them. */
const COLLECTED_MAX = 2048;
/** A longer value is sent from where it is. */
const COPIED_MAX = 64 * 1024;

/** Moves its output to linear memory as it grows. */
export class LongWriter extends RespWriter {
  readonly #text: Blocks;
  #moved = 0;

  constructor({ server, connection }: CommandContext<RequestParts>) {
    super(server.acceptor.records.protocol(connection));
    this.#text = server.internal.longText();
  }

  /** Call after each element. */
  trim(): void {
    if (this.bytes - this.#moved > COLLECTED_MAX) this.#move();
  }

  #move(): void {
    this.#moved = this.bytes;
    for (const part of this.take()) {
      if (part.length > COPIED_MAX) this.#text.addValue(part);
      else this.#text.add(part);
    }
  }

  end(head: string): Pieces {
    this.#move();
    return new Pieces([Buffer.from(head), ...this.#text.end()]);
  }
}

/** An array whose length is not known in advance. */
export class LongArray {
  readonly #writer: LongWriter;
  #count = 0;

  constructor(context: CommandContext<RequestParts>) {
    this.#writer = new LongWriter(context);
  }

  add(value: Value): void {
    this.#writer.write(value);
    this.#writer.trim();
    this.#count++;
  }

  end(): Pieces {
    return this.#writer.end(`*${this.#count}\r\n`);
  }
}

/** Maps `items` to an array reply, yielding after each item. */
export function* arrayOf<T>(
  context: CommandContext<RequestParts>,
  items: Iterable<T>,
  toValue: (item: T) => Value,
): Steps<Pieces> {
  const values = new LongArray(context);
  for (const item of items) {
    values.add(toValue(item));
    yield;
  }
  return values.end();
}

/** A map whose size is not known in advance. */
export class LongMap {
  readonly #writer: LongWriter;
  #count = 0;

  constructor(context: CommandContext<RequestParts>) {
    this.#writer = new LongWriter(context);
  }

  /** The caller must not repeat a key. */
  set(key: Value, value: Value): void {
    this.#writer.write(key);
    this.#writer.write(value);
    this.#writer.trim();
    this.#count++;
  }

  end(): Pieces {
    return this.#writer.end(mapHead(this.#count, this.#writer.isResp3));
  }
}

/** A verbatim string, built line by line. */
export class LongText {
  readonly #writer: LongWriter;

  constructor(context: CommandContext<RequestParts>) {
    this.#writer = new LongWriter(context);
  }

  add(text: string): void {
    this.#writer.add(text);
    this.#writer.trim();
  }

  end(): Pieces {
    const { bytes, isResp3 } = this.#writer;
    this.#writer.add('\r\n');
    return this.#writer.end(verbatimHead(bytes, isResp3));
  }
}
