/** Goes through the records of a file of Redis's, where the codec puts them. */
import { closeSync, openSync, readSync } from 'node:fs';
import { CODEC_OUTPUT } from '../../engine/layout/codec.js';
import type { Engine } from '../../wasm/engine.js';
import { Decoder } from './decoder.js';

const ROOM_BYTES = 64 * 1024;
/** More than any file may have. */
const DATABASES = 256;

/** Bytes in the codec's memory. */
interface Range {
  readonly from: number;
  readonly end: number;
}

/** Records that lie one behind the other; with `value`, one whose value lies there. They stay until the next are asked for. */
export interface FileRecords extends Range {
  readonly value?: Range;
}

/** In the order of the file. Also hands out what reads them. Keys that have expired by `now` are left out; 0: none are. */
export function* fileRecords(engine: Engine, path: string, now = 0): Generator<[FileRecords, Decoder]> {
  const fd = openSync(path, 'r');
  const options = { shards: 1, databases: DATABASES, now, hashKey: [0n, 0n] } as const;
  const decoder = new Decoder(engine, (into) => readSync(fd, into), options);
  const from = CODEC_OUTPUT;
  try {
    decoder.begin();
    decoder.setRoom(0, from, from + ROOM_BYTES);
    for (let step = decoder.next(); ; step = decoder.next()) {
      if (step.type === 'size') continue;
      // Those before it come first, also if the next one is long.
      yield [{ from, end: decoder.roomEnd(0) }, decoder];
      if (step.type === 'long') {
        const value = { from: step.value, end: step.value + step.valueBytes };
        yield [{ from: step.record, end: step.record + step.recordBytes, value }, decoder];
        decoder.setRoom(0, from, from + ROOM_BYTES);
        continue;
      }
      if (step.type === 'end') return;
      decoder.setRoom(0, from, from + Math.max(step.bytes, ROOM_BYTES));
    }
  } finally {
    closeSync(fd);
  }
}
