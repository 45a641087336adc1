/** Logs cut off at every byte or with a flipped bit: truncated if a crash can explain it, and refused otherwise. */
import { beforeAll, describe, expect, it } from 'vitest';
import { recordBytes } from '../../../../src/consensus/log/record.js';
import { SEGMENT_HEADER_BYTES } from '../../../../src/consensus/log/segment-header.js';
import { appended, diskAtOnce, entry, opened, textsOf } from '../../../support/simulated-disk/at-once.js';

const FIRST = '000000000001.log';
/** One shorter than a sector, one longer, the last one without a zero byte. */
const TEXTS = ['first', 'x'.repeat(700), 'last of them'];

let whole: Map<string, Buffer>;
/** Where the last record begins, and where it ends. */
let lastAt: number;
let end: number;

function withBytes(change: (bytes: Buffer) => Buffer): Map<string, Buffer> {
  const files = new Map(whole);
  files.set(FIRST, change(Buffer.from(whole.get(FIRST) as Buffer)));
  return files;
}

async function outcome(files: Map<string, Buffer>): Promise<string[] | string> {
  try {
    const log = await opened(diskAtOnce(files));
    const texts = textsOf(log);
    // The recovered log must accept a new entry in place of the torn tail.
    const failure = await appended(log, { entries: [entry(texts.length + 1, 'more')] });
    if (failure !== undefined) return failure.message;
    return textsOf(log).slice(0, -1);
  } catch (error) {
    return (error as Error).message;
  }
}

beforeAll(async () => {
  const disk = diskAtOnce();
  const log = await opened(disk);
  for (const [i, text] of TEXTS.entries()) await appended(log, { entries: [entry(i + 1, text)] });
  whole = disk.files;
  end = log.sizeBytes;
  lastAt = end - recordBytes((TEXTS[2] as string).length);
});

it('reads an intact log', async () => {
  expect(await outcome(whole)).toEqual(TEXTS);
});

describe('the last record', () => {
  it('is dropped if it is zeroed from any byte on', async () => {
    for (let at = lastAt; at < end; at++)
      expect(await outcome(withBytes((bytes) => bytes.fill(0, at))), `cut at ${at}`).toEqual(TEXTS.slice(0, 2));
  });

  it('is dropped if the file ends inside it', async () => {
    for (let at = lastAt; at < end; at++)
      expect(await outcome(withBytes((bytes) => bytes.subarray(0, at))), `cut at ${at}`).toEqual(TEXTS.slice(0, 2));
  });

  it('is refused with a flipped bit, which a crash cannot cause', async () => {
    for (let bit = 8 * lastAt; bit < 8 * end; bit++)
      expect(await outcome(flipped(bit)), `bit ${bit}`).toContain(`/simulated/${FIRST}: offset ${lastAt}: `);
  });
});

it('drops a long last record with an unwritten sector', async () => {
  const files = withBytes((bytes) => bytes.fill(0, lastAt));
  expect(await outcome(files)).toHaveLength(2);
  const hole = withBytes((bytes) => bytes.fill(0, lastAt).fill(0, 512, 1024));
  expect(await outcome(hole)).toEqual(TEXTS.slice(0, 1));
});

it('refuses a log that has lost a synced sector', async () => {
  expect(await outcome(withBytes((bytes) => bytes.fill(0, 512, 1024)))).toContain('is damaged');
});

it('refuses a flipped bit anywhere before the last record', async () => {
  // One bit per byte is enough.
  for (let byte = 0; byte < lastAt; byte++)
    expect(await outcome(flipped(8 * byte + (byte % 8))), `byte ${byte}`).toMatch(/damaged|is no log segment/);
  expect(await outcome(flipped(8 * SEGMENT_HEADER_BYTES))).toContain(`offset ${SEGMENT_HEADER_BYTES}: `);
});

it('ignores a flipped bit in the zeros after the last record', async () => {
  for (let bit = 8 * end; bit < 8 * (end + 64); bit++) expect(await outcome(flipped(bit)), `bit ${bit}`).toEqual(TEXTS);
});

it('does not read preallocated zeros as records', async () => {
  const log = await opened(diskAtOnce(whole));
  expect(log.lastIndex).toBe(3);
  expect((whole.get(FIRST) as Buffer).length).toBeGreaterThan(end);
});

function flipped(bit: number): Map<string, Buffer> {
  return withBytes((bytes) => {
    bytes[bit >> 3] = (bytes[bit >> 3] as number) ^ (1 << (bit & 7));
    return bytes;
  });
}
