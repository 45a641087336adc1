import { expect, it } from 'vitest';
import { quoteWord, splitWords } from '../../../src/config/index.js';
import { bytesOfText, textOfBytes } from '../../../src/config/text/byte-text.js';
import { Random } from '../../support/random.js';

it('converts valid UTF-8 normally', () => {
  expect(textOfBytes(Buffer.from('ä€😀 \ufffd'))).toBe('ä€😀 \ufffd');
  expect(bytesOfText('ä€😀 \ufffd')).toEqual(Buffer.from('ä€😀 \ufffd'));
});

it('round-trips arbitrary bytes, also through quoting', () => {
  const random = new Random(1);
  for (let round = 0; round < 200; round++) {
    const bytes = Buffer.concat([Buffer.from('€'), random.bytes(round % 20), Buffer.from('😀').subarray(round % 4)]);
    const text = textOfBytes(bytes);
    expect(bytesOfText(text)).toEqual(bytes);
    expect(splitWords(quoteWord(text))).toEqual([text]);
  }
});

it('handles a long binary argument in reasonable time and memory', () => {
  const bytes = Buffer.alloc(50_000_000, 'a');
  bytes[0] = 0xff;
  // Allocating a string per character would exhaust the heap.
  expect(bytesOfText(textOfBytes(bytes)).equals(bytes)).toBe(true);
});
