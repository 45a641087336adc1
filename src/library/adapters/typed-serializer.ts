/** A serializer for the values that JSON changes or refuses. Stored format: `MARK`, and then the text of devalue. */
import { parse, type StringifyOperations, stringify } from 'devalue';
import type { Serializer } from '../embed/cache-options.js';

/** The text of devalue is JSON too, so without this each format would be misread as the other. */
const MARK = 'devalue:';

/** devalue would store it as its base class. Names are compared, since a test runner has its own Array, Map and so on. */
function refuseSubclass(value: unknown): void {
  const base = /^\[object (\w*Array|ArrayBuffer|DataView|Map|Set|Date|RegExp)]$/.exec(
    Object.prototype.toString.call(value),
  )?.[1];
  const name = base && (value as object).constructor.name;
  if (name !== base) throw new TypeError(`typedSerializer cannot store a ${name}, which is a subclass of ${base}`);
}

const REDUCERS = {
  // devalue would return a Uint8Array.
  Buffer: (value: unknown): unknown => Buffer.isBuffer(value) && [value.toString('base64')],
  Subclass: (value: unknown): unknown => typeof value === 'object' && refuseSubclass(value),
};
const REVIVERS = { Buffer: ([text]: [string]): Buffer => Buffer.from(text, 'base64') };

const operations: Partial<StringifyOperations> = {
  // devalue would store all the memory that a view is a part of, which may hold other requests' data.
  viewInfo({ buffer, byteOffset, byteLength }: ArrayBufferView) {
    // Views of a whole buffer go on sharing it.
    const isWhole = byteLength === buffer.byteLength && buffer[Symbol.toStringTag] === 'ArrayBuffer';
    const own = isWhole ? buffer : new Uint8Array(buffer, byteOffset, byteLength).slice().buffer;
    return { buffer: own, byteOffset: 0, byteLength, bufferByteLength: byteLength };
  },
};

/** Keeps Dates, Maps, Sets, BigInts, Buffers, `undefined` and cycles. It refuses functions and instances of classes. */
export const typedSerializer: Serializer = {
  stringify: (value) => MARK + stringify(value, REDUCERS, { operations }),
  parse(text) {
    if (!text.startsWith(MARK)) throw new SyntaxError('a cached value was not stored by typedSerializer');
    return parse(text.slice(MARK.length), REVIVERS);
  },
};
