import { describe, expect, it } from 'vitest';
import { plainBytes, secretBytes } from '../../../src/config/text/text-file.js';

const TEXT = 'port 1\r\nrequirepass "ä€😀"\n';
const swapped = (text: string) => Buffer.from(text, 'utf16le').swap16();

describe('plainBytes', () => {
  it.each([
    ['UTF-8', Buffer.from(TEXT)],
    ['UTF-8 with a BOM', Buffer.from(`\ufeff${TEXT}`)],
    ['UTF-16', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
    ['UTF-16, big-endian', swapped(`\ufeff${TEXT}`)],
    ['UTF-16 without a BOM', Buffer.from(TEXT, 'utf16le')],
    ['UTF-16 without a BOM, big-endian', swapped(TEXT)],
  ])('reads %s', (_, bytes) => {
    expect(plainBytes(bytes).toString()).toBe(TEXT);
  });

  it('leaves binary data unchanged', () => {
    for (const bytes of [[], [0xff], [0x61, 0xff, 0xfe], [0x61, 0], [0, 0, 0, 0]]) {
      expect([...plainBytes(Buffer.from(bytes))]).toEqual(bytes);
    }
  });

  it('names the encoding that it rejects', () => {
    expect(() => plainBytes(Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]))).toThrow('UTF-32');
    expect(() => plainBytes(Buffer.from([0xff, 0xfe, 0x61]))).toThrow('UTF-16 with half a character');
  });
});

describe('secretBytes', () => {
  it.each([
    ['no line end', 's3cret'],
    ['one LF', 's3cret\n'],
    ['two LFs', 's3cret\n\n'],
    ['CR LFs', 's3cret\r\n\r\n'],
    ['a BOM', '\ufeffs3cret\r\n'],
  ])('yields the same secret with %s', (_, text) => {
    expect(secretBytes(Buffer.from(text)).toString()).toBe('s3cret');
    if (text.startsWith('\ufeff')) expect(secretBytes(Buffer.from(text, 'utf16le')).toString()).toBe('s3cret');
  });

  it('keeps binary data, spaces and inner newlines', () => {
    for (const bytes of [
      [0xff, 0xfe, 0x01, 0x00, 0x61, 0x00],
      [0xff, 0xfe, 0x61],
      [0x61, 0x00, 0x62, 0x00],
      [0x20, 0x0a, 0x0d, 0x20, 0x0d],
    ]) {
      expect([...secretBytes(Buffer.from(bytes))]).toEqual(bytes);
    }
  });
});
