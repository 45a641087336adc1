/** Iterates over the records of an RDB file, in place in the codec's memory. */
import { closeSync, openSync, readSync } from 'node:fs';
import { CODEC_OUTPUT } from '../../engine/layout/codec.js';
import type { Engine } from '../../wasm/engine.js';
import { Decoder, type DecoderOptions } from './decoder.js';

const BUFFER_BYTES = 64 * 1024;
/** High enough for any file. */
const DATABASES = 256;

/** An address range in the codec's memory. */
interface Range {
  readonly from: number;
  readonly end: number;
}

/** Consecutive records, or one record with a separate `value`. Valid until the next iteration. */
export interface FileRecords extends Range {
  readonly value?: Range;
}

/** Yields records in file order, with their decoder. */
export function* fileRecords(
  engine: Engine,
  path: string,
  settings: Pick<DecoderOptions, 'now' | 'forRequests'>,
): Generator<[FileRecords, Decoder]> {
  const fd = openSync(path, 'r');
  const options = { ...settings, shards: 1, databases: DATABASES, hashKey: [0n, 0n] } as const;
  const decoder = new Decoder(engine, (into) => readSync(fd, into), options);
  const from = CODEC_OUTPUT;
  try {
    decoder.begin();
    decoder.setBuffer(0, from, from + BUFFER_BYTES);
    for (let step = decoder.next(); ; step = decoder.next()) {
      if (step.type === 'size') continue;
      // Buffered records go before a long one, to keep file order.
      yield [{ from, end: decoder.bufferEnd(0) }, decoder];
      if (step.type === 'long') {
        const value = { from: step.value, end: step.value + step.valueBytes };
        yield [{ from: step.record, end: step.record + step.recordBytes, value }, decoder];
        decoder.setBuffer(0, from, from + BUFFER_BYTES);
        continue;
      }
      if (step.type === 'end') return;
      decoder.setBuffer(0, from, from + Math.max(step.bytes, BUFFER_BYTES));
    }
  } finally {
    closeSync(fd);
  }
}
