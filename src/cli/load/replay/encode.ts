/** Writes the requests of a trace in each protocol. */
import { bulk } from '../../../base/bulk.js';
import type { Target } from '../plan/target.js';
import { KEYS_PATH } from '../plan/target-url.js';
import { type Action, quoted, scaledMs, TraceError } from '../trace/request.js';
import { headerLines } from '../worker/wire-http.js';
import { RELATIVE_MAX } from '../worker/wire-memcached.js';
import type { Value } from './look-aside.js';

/** A request: two texts of one byte per character, and between them a generated value of `size` bytes. */
export interface Encoded {
  readonly head: string;
  readonly size: number;
  readonly tail: string;
}

/** Returns undefined if the protocol has no such request. Throws a `TraceError` if it cannot have the key. */
export type Encoder = (action: Action, key: string, value: Value) => Encoded | undefined;

/** `speed` divides the TTLs. */
export function encoderOf(target: Target, speed: number): Encoder {
  if (target.protocol === 'redis') return redisEncoder(speed);
  return target.protocol === 'http' ? httpEncoder(target, speed) : memcachedEncoder(speed);
}

export function encodeCommand(words: readonly string[]): Encoded {
  let head = `*${words.length}\r\n`;
  for (const word of words) head += bulk(word);
  return plain(head);
}

function plain(head: string): Encoded {
  return { head, size: 0, tail: '' };
}

function withValue(command: string, key: string, size: number, options: readonly string[]): Encoded {
  const head = `*${3 + options.length}\r\n${bulk(command)}${bulk(key)}$${size}\r\n`;
  return { head, size, tail: `\r\n${options.map(bulk).join('')}` };
}

function redisEncoder(speed: number): Encoder {
  return (action, key, { size, ttl }) => {
    if (action === 'get') return plain(`*2\r\n$3\r\nGET\r\n${bulk(key)}`);
    if (action === 'delete') return encodeCommand(['DEL', key]);
    if (action === 'append' || action === 'prepend') return withValue('APPEND', key, size, []);
    // The stored value is no number, so it is rewritten in place.
    if (action === 'increment') return withValue('SET', key, Math.max(1, size), ['XX', 'KEEPTTL']);
    const options = ttl > 0 ? ['PX', String(scaledMs(ttl, speed))] : [];
    if (action !== 'set') options.push(action === 'add' ? 'NX' : 'XX');
    return withValue('SET', key, size, options);
  };
}

function memcachedEncoder(speed: number): Encoder {
  return (action, key, { size, ttl }) => {
    if (!/^[!-~\x80-\xff]{1,250}$/.test(key)) {
      throw new TraceError(`memcached's keys have at most 250 bytes and no blanks, unlike ${quoted(key)}`);
    }
    if (action === 'get' || action === 'delete') return plain(`${action} ${key}\r\n`);
    // The stored value is no number, so it is rewritten in place.
    if (action === 'increment') return plain(`append ${key} 0 0 0\r\n\r\n`);
    const exptime = Math.min(Math.ceil(scaledMs(ttl, speed) / 1000), RELATIVE_MAX);
    return { head: `${action} ${key} 0 ${exptime} ${size}\r\n`, size, tail: '\r\n' };
  };
}

function httpEncoder(target: Target, speed: number): Encoder {
  const rest = ` HTTP/1.1\r\n${headerLines(target)}`;
  return (action, key, { size, ttl }) => {
    const escaped = key.replace(/[^\w~-]/g, (byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
    const path = target.path.replaceAll('{key}', escaped);
    if (action === 'get' || action === 'delete') return plain(`${action.toUpperCase()} ${path}${rest}\r\n`);
    if (action !== 'set' && action !== 'add' && action !== 'replace') return undefined;
    const query = ttl > 0 && target.path === KEYS_PATH ? `?ttl=${scaledMs(ttl, speed)}ms` : '';
    const head = `PUT ${path}${query}${rest}Content-Type: application/octet-stream\r\nContent-Length: ${size}\r\n\r\n`;
    return { head, size, tail: '' };
  };
}
