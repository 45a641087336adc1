/** Iterates over the records of an RDB file, in place in the codec's memory. */
import { closeSync, openSync, readSync } from 'node:fs';
import { CODEC_OUTPUT } from '../../../engine/layout/codec.js';
import { SNAPSHOT_KEY_BYTES, SNAPSHOT_SIZE } from '../../../engine/layout/snapshot.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import { areaOf } from './areas.js';
import { Decoder, type DecoderOptions, type ReadMore } from './decoder.js';

const BUFFER_BYTES = 64 * 1024;
/** The number of databases that a record can name. */
export const DATABASES = 256;

/** An address range in the codec's memory. */
interface Range {
  readonly from: number;
  readonly end: number;
}

/** Consecutive records, or one record with a separate `value`. Valid until the next iteration. */
export interface FileRecords extends Range {
  readonly value?: Range;
}

type Settings = Pick<DecoderOptions, 'now' | 'forRequests'>;

/** Yields records in file order, with their decoder. `file` is a path, or the file's bytes. */
export function* fileRecords(
  engine: Engine,
  file: string | Buffer,
  settings: Settings,
): Generator<[FileRecords, Decoder]> {
  if (typeof file !== 'string') return yield* decode(engine, readerOf(file), settings);
  const fd = openSync(file, 'r');
  try {
    yield* decode(engine, (into) => readSync(fd, into), settings);
  } finally {
    closeSync(fd);
  }
}

function readerOf(file: Buffer): ReadMore {
  let at = 0;
  return (into) => {
    const count = file.copy(into, 0, at);
    at += count;
    return count;
  };
}

function* decode(engine: Engine, read: ReadMore, settings: Settings): Generator<[FileRecords, Decoder]> {
  const decoder = new Decoder(engine, read, { ...settings, shards: 1, databases: DATABASES, hashKey: [0n, 0n] });
  const newBuffer = (bytes: number): number => {
    const start = areaOf(engine, CODEC_OUTPUT, bytes);
    decoder.setBuffer(0, start, start + bytes);
    return start;
  };
  decoder.begin();
  let from = newBuffer(BUFFER_BYTES);
  for (let step = decoder.next(); ; step = decoder.next()) {
    if (step.type === 'size') continue;
    // Buffered records go before a long one, to keep file order.
    yield [{ from, end: decoder.bufferEnd(0) }, decoder];
    if (step.type === 'long') {
      const value = { from: step.value, end: step.value + step.valueBytes };
      yield [{ from: step.record, end: step.record + step.recordBytes, value }, decoder];
      from = newBuffer(BUFFER_BYTES);
      continue;
    }
    if (step.type === 'end') return;
    from = newBuffer(Math.max(step.bytes, BUFFER_BYTES));
  }
}

/** Yields the addresses of records. The caller may overwrite one that it has got. */
export function* eachRecord(engine: Engine, { from, end }: FileRecords): Generator<number> {
  for (let at = from; at < end;) {
    const record = at;
    at += recordBytes(engine, record);
    yield record;
  }
}

function recordBytes({ unsigned }: Engine, record: number): number {
  return unsigned[(record + SNAPSHOT_SIZE) >>> 2] as number;
}

/** A view of a record's key. */
export function recordKey({ bytes, unsigned, exports }: Engine, record: number): Uint8Array {
  const key = exports.recordKey(record) >>> 0;
  return bytes.subarray(key, key + (unsigned[(record + SNAPSHOT_KEY_BYTES) >>> 2] as number));
}

/** Removes records in place. */
export function filterRecords(engine: Engine, records: FileRecords, keeps: (record: number) => boolean): FileRecords {
  let end = records.from;
  for (const record of eachRecord(engine, records)) {
    if (!keeps(record)) continue;
    const size = recordBytes(engine, record);
    if (end !== record) engine.bytes.copyWithin(end, record, record + size);
    end += size;
  }
  return { ...records, end };
}
