/** Request programs for memcached's text protocol. */
import { WRITE_END_LINE, WRITE_SCAN_LINE } from '../engine/layout.js';
import { textOf } from '../plan/template.js';
import type { Expiry, Word } from '../plan/workload.js';
import type { ProgramWriter } from './program-writer.js';
import { ttlSegment, type Wire } from './wire.js';

/** memcached reads a larger exptime as a Unix time (doc/protocol.txt, "Expiration times"). */
export const RELATIVE_MAX = 30 * 24 * 3600;

export function memcachedWire(expiry: Expiry, nowSeconds: number): Wire {
  const isAbsolute = (expiry.maxTtl ?? expiry.ttl ?? 0) > RELATIVE_MAX;
  const exptime = ttlSegment(expiry, isAbsolute ? Math.floor(nowSeconds) : 0) ?? { kind: 'text', text: '0' };
  return {
    read: (writer) => writer.text('get ').key().text('\r\n'),
    write: (writer) =>
      writer.text('set ').key().text(' 0 ').segment(exptime).text(' ').valueLength().text('\r\n').value().text('\r\n'),
    scan: (writer, keys) => writer.text('get').scan(WRITE_SCAN_LINE, keys, 1).text('\r\n'),
    command: writeCommand,
    isBodiless: () => false,
  };
}

/** If the last word is just a value, it becomes the data block, and its length is inserted into the command line. */
function writeCommand(writer: ProgramWriter, words: readonly Word[]): void {
  const last = words.at(-1) ?? [];
  const [only] = last;
  const hasData = words.length > 1 && last.length === 1 && only?.kind === 'value';
  const line = hasData ? words.slice(0, -1) : words;
  const isLengthPrefixed = hasData && only.base64 === true;
  const lengthAt = hasData && !isLengthPrefixed ? lengthPosition(line) : -1;
  for (const [i, word] of line.entries()) {
    if (i > 0) writer.text(' ');
    for (const segment of word) writer.segment(segment);
    if (hasData && i + 1 === lengthAt) writer.text(' ').valueLength(only.bytes);
  }
  if (isLengthPrefixed) writer.lengthPrefixed(WRITE_END_LINE, () => writer.segment(only));
  else if (hasData) writer.text('\r\n').value(only.bytes).text('\r\n');
  else writer.text('\r\n');
}

/** Number of words before the length: `ms key LENGTH flags`, `cas key flags exptime LENGTH unique`, otherwise all. */
function lengthPosition(line: readonly Word[]): number {
  const name = textOf(line[0]);
  return name === 'ms' ? Math.min(2, line.length) : name === 'cas' ? Math.min(4, line.length) : line.length;
}
