import { deepStrictEqual } from 'node:assert';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readForward, writeForward } from '../../../../src/consensus/peers/forward.js';
import { FORWARD, Malformed, MESSAGE_BASE } from '../../../../src/consensus/peers/frame.js';
import { COPY_MAX, FrameBatch } from '../../../../src/consensus/peers/frame-batch.js';
import { frameTypeOf, MESSAGE_TYPES } from '../../../../src/consensus/peers/message-types.js';
import { readMessage } from '../../../../src/consensus/peers/read-message.js';
import { sizeOf, writeMessage } from '../../../../src/consensus/peers/write-message.js';
import type { Append, Message } from '../../../../src/consensus/raft/message.js';
import { ENTRY_HEADER } from '../../../../src/rings/messages/log-entry.js';
import { anyMessage, messageArbitraries } from '../../../support/peers/messages.js';
import { framesOf, readFrames } from '../../../support/peers/wire.js';

const SEED = { seed: 20261121 };

function roundTrip(message: Message): Message {
  const [frame] = readFrames(framesOf((batch) => writeMessage(batch, message)));
  if (frame === undefined) throw new Error('no frame');
  return readMessage(frame.type, frame.body, message.from, message.to);
}

function appendOf(data: Uint8Array): Append {
  const entries = [{ index: 5, term: 2, kind: 1 as const, data }];
  return { type: 'append', from: 'a', to: 'b', term: 2, prevIndex: 4, prevTerm: 1, commit: 3, entries };
}

describe('messages between nodes', () => {
  it.each(MESSAGE_TYPES)('%s round-trips', (type) => {
    fc.assert(
      fc.property(messageArbitraries[type], (message) => {
        // Vitest compares long data byte by byte, for seconds.
        deepStrictEqual(roundTrip(message), message);
      }),
      { ...SEED, numRuns: 60 },
    );
  });

  it('stays within the estimated size', () => {
    fc.assert(
      fc.property(anyMessage, (message) => {
        const bytes = framesOf((batch) => writeMessage(batch, message)).byteLength;
        if (message.type !== 'snapshot') expect(bytes).toBeLessThanOrEqual(sizeOf(message));
      }),
      { ...SEED, numRuns: 300 },
    );
  });

  it('sends long data without copying it', () => {
    const data = new Uint8Array(COPY_MAX + 1);
    const batch = new FrameBatch();
    writeMessage(batch, appendOf(data));
    expect(batch.chunks.some((piece) => piece === data)).toBe(true);
  });

  it('gives entries memory of their own, whose slices are copies', () => {
    const sent = framesOf((batch) => writeMessage(batch, appendOf(new Uint8Array(ENTRY_HEADER).fill(9))));
    const [frame] = readFrames(sent);
    sent.fill(0);
    const { entries } = readMessage(frame?.type ?? 0, frame?.body ?? sent, 'a', 'b') as Append;
    const data = entries[0]?.data as Uint8Array;
    expect(data).toEqual(new Uint8Array(ENTRY_HEADER).fill(9));
    expect(Buffer.isBuffer(data)).toBe(false);
    data.slice().fill(1);
    expect(data[0]).toBe(9);
  });

  it('rejects truncated and overlong bodies', () => {
    fc.assert(
      fc.property(anyMessage, fc.nat(), (message, at) => {
        const [frame] = readFrames(framesOf((batch) => writeMessage(batch, message)));
        const { type, body } = frame as NonNullable<typeof frame>;
        // The data of a snapshot's chunk is as long as the rest of the frame.
        if (message.type === 'snapshot') return;
        const cut = body.slice(0, at % body.byteLength);
        expect(() => readMessage(type, cut, 'a', 'b')).toThrow(Malformed);
        const long = new Uint8Array(body.byteLength + 1);
        long.set(body);
        expect(() => readMessage(type, long, 'a', 'b')).toThrow(Malformed);
      }),
      { ...SEED, numRuns: 300 },
    );
  });

  it('throws only Malformed on random input', () => {
    fc.assert(
      fc.property(fc.nat({ max: 20 }), fc.uint8Array({ maxLength: 300 }), (type, body) => {
        try {
          readMessage(MESSAGE_BASE + type, body, 'a', 'b');
        } catch (error) {
          expect(error).toBeInstanceOf(Malformed);
        }
      }),
      { ...SEED, numRuns: 2000 },
    );
  });

  it.each([
    ['an entry of a later term than its leader', { ...appendOf(new Uint8Array(ENTRY_HEADER)), term: 1 }],
    ['an entry of an earlier term than the one before', { ...appendOf(new Uint8Array(ENTRY_HEADER)), prevTerm: 3 }],
    ['an entry that is too short', appendOf(new Uint8Array(ENTRY_HEADER - 1))],
    ['a negative index', { ...appendOf(new Uint8Array(ENTRY_HEADER)), prevIndex: -1 }],
    ['a fractional index', { ...appendOf(new Uint8Array(ENTRY_HEADER)), commit: 0.5 }],
    [
      'no membership',
      { ...appendOf(new Uint8Array(0)), entries: [{ index: 5, term: 2, kind: 2, data: Buffer.from('{') }] },
    ],
    ['an invalid target', { type: 'transfer', from: 'a', to: 'b', term: 1, target: 'a b' }],
  ] as const)('refuses %s', (_, message) => {
    expect(() => roundTrip(message as Message)).toThrow(Malformed);
  });

  it('has a distinct frame type for each message type', () => {
    expect(new Set(MESSAGE_TYPES.map(frameTypeOf)).size).toBe(MESSAGE_TYPES.length);
  });
});

describe('forwarded entries', () => {
  it('round-trip', () => {
    const long = new Uint8Array(COPY_MAX * 3).fill(3);
    const data = [new Uint8Array(ENTRY_HEADER).fill(1), long, new Uint8Array(ENTRY_HEADER + 1).fill(2)];
    const [frame] = readFrames(framesOf((batch) => writeForward(batch, data)));
    expect(frame?.type).toBe(FORWARD);
    expect(readForward(frame?.body as Uint8Array)).toEqual(data);
  });

  it.each([
    ['too many of them', [255, 255, 255, 255]],
    ['one that is too short', [1, 0, 0, 0, 1, 0, 0, 0, 7]],
    ['one that is not there', [1, 0, 0, 0, 80, 0, 0, 0]],
  ])('are refused with %s', (_, body) => {
    expect(() => readForward(Uint8Array.from(body))).toThrow(Malformed);
  });
});
