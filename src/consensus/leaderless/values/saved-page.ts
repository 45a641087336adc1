/**
 * Keys and values on their way from the consensus thread into an RDB file, as the reply to `SAVED_PAGE rank`.
 *
 *   '+' | u8 isStale | u32 next rank | (u32 length of the key | u32 length of the value | key | value) ...
 */
export const SAVED_PAGE = '_saved-page';

const HEAD_BYTES = 6;

export interface PageHead {
  /** 0 after the last page. */
  readonly next: number;
  /** The node could not catch up with the others. */
  readonly isStale: boolean;
}

export function writeSavedPage({ next, isStale }: PageHead, entries: readonly [string, Uint8Array][]): string {
  const page = Buffer.allocUnsafe(
    entries.reduce((sum, [key, value]) => sum + 8 + key.length + value.length, HEAD_BYTES),
  );
  page.write(isStale ? '+\x01' : '+\x00', 'latin1');
  let at = page.writeUInt32LE(next, 2);
  for (const [key, value] of entries) {
    at = page.writeUInt32LE(value.length, page.writeUInt32LE(key.length, at));
    at += page.write(key, at, 'latin1');
    page.set(value, at);
    at += value.length;
  }
  return page.toString('latin1');
}

export function headOfPage(page: string): PageHead {
  const head = Buffer.from(page.slice(0, HEAD_BYTES), 'latin1');
  return { next: head.readUInt32LE(2), isStale: head[1] === 1 };
}

export function* entriesOfPage(text: string): Generator<[key: Buffer, value: Buffer]> {
  const page = Buffer.from(text, 'latin1');
  for (let at = HEAD_BYTES; at < page.length;) {
    const valueAt = at + 8 + page.readUInt32LE(at);
    const end = valueAt + page.readUInt32LE(at + 4);
    yield [page.subarray(at + 8, valueAt), page.subarray(valueAt, end)];
    at = end;
  }
}
