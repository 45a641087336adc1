/** Normalises text files to plain UTF-8. Windows programs may add a byte-order mark (BOM) or write UTF-16. */
import { bytesOfText, textOfBytes } from './byte-text.js';

/** Byte-order marks. */
const UTF8_MARK = Buffer.of(0xef, 0xbb, 0xbf);
const UTF16_MARK = Buffer.of(0xff, 0xfe);
const UTF16_MARK_BIG = Buffer.of(0xfe, 0xff);
const UTF32_MARKS = [Buffer.of(0xff, 0xfe, 0, 0), Buffer.of(0, 0, 0xfe, 0xff)];

type ByteOrder = 'little' | 'big';

/**
 * Strips the BOM, converts UTF-16 to UTF-8, and turns a line end of a bare CR into LF. Throws if it cannot; the caller
 * adds the file name to the message.
 */
export function plainBytes(file: Buffer): Buffer {
  return Buffer.from(
    utf8Of(file)
      .toString('latin1')
      .replace(/\r+\n?/g, (end) => (end.endsWith('\n') ? end : '\n'.repeat(end.length))),
    'latin1',
  );
}

function utf8Of(file: Buffer): Buffer {
  if (begins(file, UTF8_MARK)) return file.subarray(UTF8_MARK.length);
  if (UTF32_MARKS.some((mark) => begins(file, mark))) throw new Error('the file is UTF-32: save it as UTF-8');
  const order = orderOfUtf16(file);
  if (order === undefined) return file;
  const text = textOfUtf16(file, order);
  if (text === undefined) throw new Error('the file is UTF-16 with half a character: save it as UTF-8');
  return Buffer.from(text);
}

/**
 * Like `plainBytes`, for a secret that may be binary: UTF-16 is converted only if it is certainly text. Strips trailing
 * newlines, which editors and `echo` add.
 */
export function secretBytes(file: Buffer): Buffer {
  const order = markOfUtf16(file);
  const text = order === undefined ? undefined : textOfUtf16(file, order);
  const isText = text !== undefined && !/[^\P{Cc}\r\n]/u.test(text);
  const bytes = isText ? Buffer.from(text) : begins(file, UTF8_MARK) ? file.subarray(UTF8_MARK.length) : file;
  let end = bytes.length;
  while (bytes[end - 1] === 0x0a) end -= bytes[end - 2] === 0x0d ? 2 : 1;
  return bytes.subarray(0, end);
}

/** `plainBytes` for a surrogate-escaped string (byte-text.ts). */
export function plainText(file: string): string {
  return textOfBytes(plainBytes(bytesOfText(file)));
}

/** `secretBytes` for a surrogate-escaped string. */
export function secretText(file: string): string {
  return textOfBytes(secretBytes(bytesOfText(file)));
}

function begins(file: Buffer, mark: Buffer): boolean {
  return file.subarray(0, mark.length).equals(mark);
}

function markOfUtf16(file: Buffer): ByteOrder | undefined {
  if (begins(file, UTF16_MARK)) return 'little';
  return begins(file, UTF16_MARK_BIG) ? 'big' : undefined;
}

/** Without a BOM, UTF-16 is recognised by two leading Latin characters, each paired with a zero byte. */
export function orderOfUtf16(file: Buffer): ByteOrder | undefined {
  const [a, b, c, d] = file;
  if (file.length >= 4 && a !== 0 && b === 0 && c !== 0 && d === 0) return 'little';
  if (file.length >= 4 && a === 0 && b !== 0 && c === 0 && d !== 0) return 'big';
  return markOfUtf16(file);
}

/** Returns undefined if the file is not valid UTF-16. */
function textOfUtf16(file: Buffer, order: ByteOrder): string | undefined {
  if (file.length % 2 !== 0) return undefined;
  const text = (order === 'little' ? file : Buffer.from(file).swap16()).toString('utf16le').replace(/^\ufeff/, '');
  return /\p{Cs}/u.test(text) ? undefined : text;
}
