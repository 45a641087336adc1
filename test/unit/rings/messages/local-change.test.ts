import { expect, it } from 'vitest';
import { commandId } from '../../../../src/config/commands/table.js';
import { FRAME_HEADER } from '../../../../src/engine/layout/batch.js';
import { frameSize, writeFrame } from '../../../../src/rings/messages/frames.js';
import {
  framedArguments,
  readLocalChange,
  writeFramedChange,
  writeLocalChange,
} from '../../../../src/rings/messages/local-change.js';

const words = (...all: string[]) => all.map((word) => Buffer.from(word));

it.each([[words('key', 'value')], [words('a', '', 'longer key', 'x'.repeat(1000), 'b', 'c')], [words('k')]])(
  'framed and separate arguments encode the same change (%#)',
  (args) => {
    const change = { number: 7, database: 3, protocol: 2, command: 'mset' };
    const one = writeLocalChange({ ...change, args });
    const frame = new Uint8Array(frameSize(args));
    writeFrame(new DataView(frame.buffer), commandId('mset'), args, 0n);
    const bytes = frame.subarray(FRAME_HEADER);
    const other = writeFramedChange(change, { count: args.length, bytes });
    for (const data of [one, other]) {
      const read = readLocalChange(data);
      expect({ ...read, args: read.args.map((arg) => Buffer.from(arg).toString()) }).toEqual({
        ...change,
        args: args.map(String),
      });
      const framed = framedArguments(data);
      expect(framed.count).toBe(args.length);
      expect(Buffer.from(framed.bytes.subarray(0, bytes.length - 4))).toEqual(Buffer.from(bytes.subarray(0, -4)));
    }
  },
);
