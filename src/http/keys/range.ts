/** Byte range requests (RFC 9110, 14). A header with several ranges is ignored, as the RFC allows. */
export interface ByteRange {
  readonly start: number;
  /** Inclusive. */
  readonly end: number;
}

/** Undefined if the header should be ignored; 'none' if the range is unsatisfiable. */
export function rangeOf(header: string, length: number): ByteRange | 'none' | undefined {
  const match = /^bytes=[\s,]*(\d*)-(\d*)[\s,]*$/i.exec(header.trim());
  if (match === null) return undefined;
  const [, first = '', last = ''] = match;
  if (first === '' && last === '') return undefined;
  if (first === '') {
    // A suffix of an empty value is empty, which Content-Range cannot express.
    if (length === 0 && Number(last) !== 0) return undefined;
    const count = Math.min(Number(last), length);
    return count === 0 ? 'none' : { start: length - count, end: length - 1 };
  }
  const start = Number(first);
  if (last !== '' && Number(last) < start) return undefined;
  if (start >= length) return 'none';
  return { start, end: last === '' ? length - 1 : Math.min(Number(last), length - 1) };
}
