/** Looks ahead in a client's unframed input for further invalidations, which can be carried out with the current one. */
import { TAG_BYTES_MAX } from '../../../../engine/layout/tags.js';

/** The input that is looked at, and the tags that are taken from it. */
const INPUT_MAX = 16 * 1024;
const TAGS_MAX = 512;
const ARRAY = /\*([1-9]\d{0,2})\r\n/y;
const BULK = /\$([1-9]\d{0,3})\r\n/y;

/** The tags of each request for the command `name` at the start of `input`, up to the first that is anything else. */
export function nextInvalidations(input: Buffer | undefined, name: string): Buffer[][] {
  const text = input?.toString('latin1', 0, INPUT_MAX) ?? '';
  let at = 0;
  const readLength = (line: RegExp): number => {
    line.lastIndex = at;
    const length = Number(line.exec(text)?.[1] ?? 0);
    at = length === 0 ? text.length : line.lastIndex;
    return length;
  };
  const readWord = (): string => {
    const length = readLength(BULK);
    at += length + 2;
    return length <= TAG_BYTES_MAX && text.startsWith('\r\n', at - 2) ? text.slice(at - 2 - length, at - 2) : '';
  };
  const requests: Buffer[][] = [];
  for (let left = TAGS_MAX; ;) {
    const count = readLength(ARRAY) - 1;
    left -= count;
    if (count < 1 || left < 0 || readWord().toLowerCase() !== name) return requests;
    const tags = Array.from({ length: count }, readWord);
    if (tags.includes('')) return requests;
    requests.push(tags.map((tag) => Buffer.from(tag, 'latin1')));
  }
}
