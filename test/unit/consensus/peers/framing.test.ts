import { describe, expect, it } from 'vitest';
import { writeControl } from '../../../../src/consensus/peers/control.js';
import {
  ALIVE,
  CONTROL,
  FRAME_HEAD,
  HELLO_MAX,
  Malformed,
  OtherVersion,
  preamble,
  REFUSAL,
} from '../../../../src/consensus/peers/frame.js';
import { FrameBatch } from '../../../../src/consensus/peers/frame-batch.js';
import { FrameReader } from '../../../../src/consensus/peers/frame-reader.js';
import { addFrame, framesOf, readFrames } from '../../../support/peers/wire.js';
import { Random } from '../../../support/random.js';

function someFrames(batch: FrameBatch): void {
  addFrame(batch, REFUSAL, Buffer.from('no'));
  batch.begin(ALIVE);
  batch.end();
  writeControl(batch, { kind: 'x' }, new Uint8Array(9000).fill(5));
  addFrame(batch, REFUSAL, Buffer.from(''));
}

function bodyOf(frame: unknown): Buffer {
  return Buffer.from((frame as { body: Uint8Array }).body);
}

it('reports a frame as slow while it advances from one check to the next', () => {
  const frame = framesOf((batch) => addFrame(batch, REFUSAL, Buffer.alloc(88)));
  const stream = Buffer.concat([frame, frame]);
  const reader = new FrameReader(() => {});
  reader.take(preamble());
  const reports = [20, 40, 40, 60, 180, 200].map((end, i, ends) => {
    reader.take(stream.subarray(ends[i - 1] ?? 0, end));
    return reader.slowFrameBytes();
  });
  expect(reports).toEqual([0, 88, 0, 88, 0, 0]);
});

it('has the rest of a long frame read straight into its body', () => {
  const data = Buffer.alloc(100_000, 'abcdefg');
  const frame = framesOf((batch) => addFrame(batch, CONTROL, data));
  const bodies: Uint8Array[] = [];
  const reader = new FrameReader((_, body) => bodies.push(body));
  reader.isGreeted = true;
  reader.take(preamble());
  reader.take(frame, 1000);
  const first = reader.gap(1) as Uint8Array;
  reader.take(first, frame.copy(first, 0, 1000, 5000));
  const second = reader.gap(1) as Uint8Array;
  reader.take(second, frame.copy(second, 0, 5000));
  expect(bodies.map((body) => data.equals(body) && body.buffer === first.buffer)).toEqual([true]);
  expect(reader.gap(1)).toBeUndefined();
});

it('makes one chunk of short frames, which later batches leave intact', () => {
  const batches = Array.from({ length: 3000 }, (_, i) => {
    const batch = new FrameBatch();
    for (const text of ['first', `second ${i}`]) addFrame(batch, REFUSAL, Buffer.from(text));
    return batch;
  });
  // The shared buffer ends two or three times.
  expect(batches.filter(({ chunks }) => chunks.length !== 1).length).toBeLessThanOrEqual(3);
  addFrame(batches[0] as FrameBatch, REFUSAL, Buffer.from('late'));
  const texts = batches.map(({ chunks }) =>
    readFrames(...chunks)
      .map(bodyOf)
      .join(),
  );
  expect(texts).toEqual(batches.map((_, i) => `first,second ${i}${i === 0 ? ',late' : ''}`));
});

describe('frames', () => {
  const stream = Buffer.concat([preamble(), framesOf(someFrames)]);
  const whole = readFrames(framesOf(someFrames));

  it('are the same wherever the stream is cut', () => {
    expect(whole.map(({ type }) => type)).toEqual([2, ALIVE, CONTROL, 2]);
    for (let cut = 0; cut <= stream.length; cut++) {
      const frames: unknown[] = [];
      const reader = new FrameReader((type, body) => frames.push({ type, body }));
      reader.isGreeted = true;
      reader.take(stream.subarray(0, cut));
      reader.take(stream.subarray(cut));
      // Calling expect() at each of 9000 offsets would take seconds.
      const isSame = frames.length === 4 && bodyOf(frames[2]).equals(bodyOf(whole[2]));
      if (!isSame) expect.fail(`cut at ${cut}: ${frames.length} frames`);
    }
  });

  it('are the same when they come byte by byte', () => {
    expect(readFrames(...[...framesOf(someFrames)].map((byte) => Uint8Array.of(byte)))).toEqual(whole);
  });

  it('are refused with any bit changed', () => {
    const random = new Random(7);
    const frame = framesOf((batch) => addFrame(batch, REFUSAL, Buffer.from('some reason')));
    for (let i = 0; i < 400; i++) {
      const changed = Buffer.from(frame);
      const at = random.below(changed.length);
      changed[at] = (changed[at] as number) ^ (1 << random.below(8));
      let frames: unknown[] = [];
      try {
        frames = readFrames(changed);
      } catch (error) {
        expect(error).toBeInstanceOf(Malformed);
      }
      // If the length has grown, the reader just waits for more bytes.
      expect(frames).toEqual([]);
    }
  });

  it.each([
    ['an unknown type', [0, 0, 0, 0, 0, 0, 0, 0, 99, 0, 0, 0]],
    ['a length that its type can not have', [1, 0x10, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0]],
    ['a length above the maximum', [255, 255, 255, 255, 0, 0, 0, 0, CONTROL, 0, 0, 0]],
  ])('are refused for %s as soon as the header is complete', (_, head) => {
    expect(head.length).toBe(FRAME_HEAD);
    expect(HELLO_MAX).toBe(0x1000);
    expect(() => readFrames(Uint8Array.from(head))).toThrow(Malformed);
  });

  it('are refused before the handshake', () => {
    const reader = new FrameReader(() => {});
    reader.take(preamble());
    expect(() => reader.take(framesOf((batch) => writeControl(batch, { kind: 'x' }, new Uint8Array(0))))).toThrow(
      Malformed,
    );
  });

  it('need a preamble', () => {
    for (const text of ['GET / HTTP/1.1\r\n', '*1\r\n$4\r\nPING\r\n', 'RSPEEX\x01\x00', 'Q']) {
      expect(() => new FrameReader(() => {}).take(Buffer.from(text, 'latin1'))).toThrow(Malformed);
    }
  });

  it('report a version mismatch', () => {
    const other = preamble();
    other[6] = 3;
    expect(() => new FrameReader(() => {}).take(other)).toThrow(OtherVersion);
    expect(() => new FrameReader(() => {}).take(other)).toThrow(/version 3 .* newer than version 2/);
  });
});
