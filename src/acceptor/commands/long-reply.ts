/** Builders for replies of unbounded size. They encode each element as it is added and keep only the bytes. */

import type { Value } from '../../message/value.js';
import { mapHead, RespWriter, verbatimHead } from '../connection/resp.js';
import { type CommandContext, Pieces } from '../handler.js';
import type { RequestParts } from '../internal/parts.js';
import type { Steps } from '../scheduling/slices.js';

function writerFor({ server, connection }: CommandContext<RequestParts>): RespWriter {
  return new RespWriter(server.acceptor.records.protocol(connection));
}

/** An array whose length is not known in advance. */
export class LongArray {
  readonly #writer: RespWriter;
  #count = 0;

  constructor(context: CommandContext<RequestParts>) {
    this.#writer = writerFor(context);
  }

  add(value: Value): void {
    this.#writer.write(value);
    this.#count++;
  }

  end(): Pieces {
    return new Pieces([Buffer.from(`*${this.#count}\r\n`), ...this.#writer.take()]);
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
  readonly #writer: RespWriter;
  #count = 0;

  constructor(context: CommandContext<RequestParts>) {
    this.#writer = writerFor(context);
  }

  /** The caller must not repeat a key. */
  set(key: Value, value: Value): void {
    this.#writer.write(key);
    this.#writer.write(value);
    this.#count++;
  }

  end(): Pieces {
    return new Pieces([Buffer.from(mapHead(this.#count, this.#writer.isResp3)), ...this.#writer.take()]);
  }
}

/** A verbatim string, built line by line. */
export class LongText {
  readonly #writer: RespWriter;

  constructor(context: CommandContext<RequestParts>) {
    this.#writer = writerFor(context);
  }

  add(text: string): void {
    this.#writer.add(text);
  }

  end(): Pieces {
    const { bytes, isResp3 } = this.#writer;
    this.#writer.add('\r\n');
    return new Pieces([Buffer.from(verbatimHead(bytes, isResp3)), ...this.#writer.take()]);
  }
}
