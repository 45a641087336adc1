/** Takes apart and puts together replies that consist of bulk strings. Nothing here is charged to the script. */
import { bulk } from '../../../../base/bulk.js';
import type { Reply } from '../../session/contract.js';
import { replyOf } from '../convert/from-resp.js';

const BULK = 0x24;
const NULL = 0x5f;
const LF = 0x0a;
const WHOLE_MAX = 16 * 1024;

/** A reply is valid only until the session's next call. Its copy stays valid. */
export function copyReply({ bytes, start, end }: Reply): Reply {
  return { bytes: Buffer.from(bytes.subarray(start, end)), start: 0, end: end - start };
}

/** All bulk strings of a reply, at any depth. */
export function stringsOf({ bytes, start, end }: Reply): string[] {
  const strings: string[] = [];
  // Substrings are cheaper than new strings, but a long reply may exceed the longest string.
  const text = end - start <= WHOLE_MAX ? bytes.toString('latin1', start, end) : undefined;
  for (let at = start; at < end;) {
    const isBulk = bytes[at] === BULK;
    const length = isBulk ? numberAt(bytes, at) : -1;
    at = lineEnd(bytes, at);
    if (length < 0) continue;
    strings.push(text?.substring(at - start, at - start + length) ?? bytes.toString('latin1', at, at + length));
    at += length + 2;
  }
  return strings;
}

/** An integer reply's value, or an aggregate's length. -1 for an error, null or a negative number. */
export function numberOf({ bytes, start }: Reply): number {
  return bytes[start] === NULL ? -1 : numberAt(bytes, start);
}

/** The number after the type's mark, or -1. */
export function numberAt(bytes: Buffer, mark: number): number {
  let value = 0;
  for (let at = mark + 1; bytes[at + 1] !== LF; at++) {
    const digit = (bytes[at] as number) - 0x30;
    if (digit < 0 || digit > 9) return -1;
    value = 10 * value + digit;
  }
  return value;
}

/** The offset of the next line. */
export function lineEnd(bytes: Buffer, at: number): number {
  while (bytes[at++] !== LF);
  return at;
}

/** The first line, with its end. */
export function headerOf({ bytes, start }: Reply): string {
  return bytes.toString('latin1', start, lineEnd(bytes, start));
}

export function listReply(header: string, strings: readonly string[]): Reply {
  return replyOf(header + strings.map(bulk).join(''));
}
