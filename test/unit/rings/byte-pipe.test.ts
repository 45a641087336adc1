import { expect, it } from 'vitest';
import { BytePipe } from '../../../src/rings/byte-pipe.js';
import { Random } from '../../support/random.js';
import { SEED } from '../../support/seed.js';

it('passes bytes on in order, also where its counters overflow', () => {
  const random = new Random(SEED);
  const writer = BytePipe.withCapacity(64);
  const reader = new BytePipe(writer.buffer);
  new Int32Array(writer.buffer, 0, 2).fill(2 ** 31 - 1000);
  const sent = Uint8Array.from({ length: 5000 }, () => random.below(256));
  const received = new Uint8Array(sent.length);
  for (let [written, read] = [0, 0]; read < sent.length;) {
    written += writer.write(sent.subarray(written, written + random.below(100)));
    read += reader.read(received.subarray(read, read + random.below(100)));
  }
  expect(received).toEqual(sent);
});

it('gives the last bytes before the end, and none once it is broken', () => {
  const pipe = BytePipe.withCapacity(8);
  const target = new Uint8Array(8);
  pipe.writeAll(Uint8Array.of(1, 2), () => {});
  pipe.end();
  expect([pipe.readSome(target), pipe.readSome(target)]).toEqual([2, 0]);
  pipe.break();
  expect(() => pipe.readSome(target)).toThrow('given up');
  expect(() => pipe.writeAll(target, () => {})).toThrow('given up');
});
