/** A serializer for the values that JSON changes or refuses. Stored format: `MARK`, and then the text of devalue. */
import { parse, stringify } from 'devalue';
import type { Serializer } from '../embed/cache-options.js';

/** The text of devalue is JSON too, so without this each format would be misread as the other. */
const MARK = 'devalue:';

// devalue would return a Uint8Array, and store all the memory that the Buffer is a part of.
const REDUCERS = { Buffer: (value: unknown): unknown => Buffer.isBuffer(value) && [value.toString('base64')] };
const REVIVERS = { Buffer: ([text]: [string]): Buffer => Buffer.from(text, 'base64') };

/** Keeps Dates, Maps, Sets, BigInts, Buffers, `undefined` and cycles. It refuses functions and instances of classes. */
export const typedSerializer: Serializer = {
  stringify: (value) => MARK + stringify(value, REDUCERS),
  parse(text) {
    if (!text.startsWith(MARK)) throw new SyntaxError('a cached value was not stored by typedSerializer');
    return parse(text.slice(MARK.length), REVIVERS);
  },
};
