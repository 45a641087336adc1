/** Serializers for the values that JSON changes or refuses. Stored format: JSON, or `MARK` and then the text of devalue. */
import { parse, type StringifyOperations, stringify } from 'devalue';
import type { Serializer } from './cache-options.js';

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

/** The classes that devalue stores, by their `Symbol.toStringTag` or built-in tag. */
const TYPED =
  /^\[object (\w+Array|ArrayBuffer|DataView|Map|Set|Date|RegExp|URL|URLSearchParams|Temporal\.\w+|Number|String|Boolean|BigInt)]$/;
/** A value that is nested more deeply may have a cycle. */
const DEPTH_MAX = 100;

interface Instance {
  toJSON?(): unknown;
}

/** Whether the value is of a class that neither format has, or says itself how it is to be stored. */
function isInstance(value: unknown): value is Instance {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  const prototype = Object.getPrototypeOf(value);
  // A test runner has its own Object.prototype.
  if (prototype === null || Object.getPrototypeOf(prototype) === null)
    return typeof (value as Instance).toJSON === 'function';
  return !TYPED.test(Object.prototype.toString.call(value));
}

/** What JSON sees of an instance. Throws if its data is hidden, as that of an Error, a Promise or a Response is. */
function dataOf(instance: Instance): unknown {
  if (typeof instance.toJSON === 'function') return instance.toJSON();
  const members = Object.entries(instance).filter(([, member]) => typeof member !== 'function');
  if (members.length === 0 || Object.prototype.toString.call(instance) === '[object Error]')
    throw new TypeError(`an instance of ${instance.constructor.name} cannot be stored, since its data is hidden`);
  return Object.fromEntries(members);
}

/** Neither format stores the named members of an array, such as the `total` of some rows or the `groups` of a match. */
function refuseNamedMembers(value: unknown): void {
  if (!Array.isArray(value)) return;
  // Indexes are listed before names.
  const last = Object.keys(value).at(-1);
  if (last !== undefined && !/^\d+$/.test(last)) throw new TypeError(`an array's member '${last}' cannot be stored`);
}

/** Whether JSON returns the value as devalue would. */
function fitsJson(value: unknown, depth: number): boolean {
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0);
  if (typeof value !== 'object') return typeof value === 'string' || typeof value === 'boolean';
  if (value === null) return true;
  if (depth === DEPTH_MAX) return false;
  refuseNamedMembers(value);
  if (Array.isArray(value)) return value.findIndex((element) => !fitsJson(element, depth + 1)) < 0;
  if (isInstance(value)) return fitsJson(dataOf(value), depth + 1);
  const prototype = Object.getPrototypeOf(value);
  if (prototype === null || Object.getPrototypeOf(prototype) !== null) return false;
  return Object.values(value).every((member) => fitsJson(member, depth + 1));
}

// devalue would return a Uint8Array.
const reduceBuffer = (value: unknown): unknown => Buffer.isBuffer(value) && [value.toString('base64')];

const STRICT_REDUCERS = {
  Named: refuseNamedMembers,
  Buffer: reduceBuffer,
  Subclass: (value: unknown): unknown => typeof value === 'object' && refuseSubclass(value),
};
const DEFAULT_REDUCERS = {
  Named: refuseNamedMembers,
  Buffer: reduceBuffer,
  Instance: (value: unknown): unknown => isInstance(value) && [dataOf(value)],
};
const REVIVERS = {
  Buffer: ([text]: [string]): Buffer => Buffer.from(text, 'base64'),
  Instance: ([data]: [unknown]): unknown => data,
};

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
  stringify: (value) => MARK + stringify(value, STRICT_REDUCERS, { operations }),
  parse(text) {
    if (!text.startsWith(MARK)) throw new SyntaxError('a cached value was not stored by typedSerializer');
    return parse(text.slice(MARK.length), REVIVERS);
  },
};

/** Keeps what `typedSerializer` does, and writes JSON where that is exact. An instance of another class becomes its data. */
export const defaultSerializer: Serializer = {
  stringify: (value) =>
    fitsJson(value, 0) ? JSON.stringify(value) : MARK + stringify(value, DEFAULT_REDUCERS, { operations }),
  parse: (text) => (text.startsWith(MARK) ? typedSerializer.parse(text) : JSON.parse(text)),
};

/** Whether `serializer` parses the text as JSON.parse does. */
export function isJsonFor(serializer: Serializer, text: string): boolean {
  return serializer === JSON || (serializer === defaultSerializer && !text.startsWith(MARK));
}
