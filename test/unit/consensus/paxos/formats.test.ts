import { expect, it } from 'vitest';
import { applyAcceptors, writeAcceptors } from '../../../../src/consensus/apply/acceptors.js';
import { NO_CONFIGURATION } from '../../../../src/consensus/paxos/configuration.js';
import type { Packet } from '../../../../src/consensus/paxos/message.js';
import { readContent, readRegister, writeContent, writeRegister } from '../../../../src/consensus/paxos/register.js';
import { readPacket, writePacket } from '../../../../src/consensus/paxos/wire.js';
import { Random } from '../../../support/random.js';

const content = Uint8Array.of(1, 2, 3);
const PACKET: Packet = {
  epoch: 3,
  seat: 2,
  store: 2 ** 48,
  configuration: { ...NO_CONFIGURATION, epoch: 3, members: [{ seat: 1, node: 'a', store: 7 }], voters: [1] },
  messages: [
    { type: 'accept', number: Number.MAX_SAFE_INTEGER, key: '\xff\x00'.repeat(5000), ballot: 300, content },
    { type: 'refused', number: 1, promised: 5, accepted: 4, waitMs: 20, content },
    { type: 'list', number: 2, cursor: 2 ** 40 },
    { type: 'page', number: 2, cursor: 0, highest: 9, entries: [['', 8]] },
  ],
};

it('a register keeps its stored form', () => {
  const stored = { value: Uint8Array.of(0x61), marks: [{ seat: 2, ballot: 299 }] };
  const bytes = writeRegister({ promised: 301, accepted: 300, content: writeContent(stored, 300) });
  expect(Buffer.from(bytes).toString('hex')).toBe('ac020103020161');
  expect(readContent(readRegister(bytes))).toEqual(stored);
});

it('a packet is read as it was written', () => {
  expect(writePacket(PACKET).map(readPacket)).toEqual([PACKET]);
});

it('a long packet is split between its messages', () => {
  const long = { type: 'accept', number: 1, key: 'k', ballot: 1, content: new Uint8Array(600_000) } as const;
  const pieces = writePacket({ ...PACKET, messages: [long, long, long] }).map(readPacket);
  expect(pieces.map(({ epoch, messages }) => [epoch, messages.length])).toEqual([
    [3, 2],
    [3, 1],
  ]);
});

it('bytes that are no packet are refused', () => {
  const [bytes] = writePacket(PACKET) as [Uint8Array];
  expect(() => readPacket(bytes.subarray(0, -1))).toThrow(RangeError);
  expect(() => readPacket(Uint8Array.of(1, 1, 0, 0, 99, 1))).toThrow('unknown type');
  expect(() => readPacket(new Uint8Array(200).fill(0xff))).toThrow('too large');
  expect(() => readPacket(new Random(1).bytes(200))).toThrow();
});

it('the log takes the first configuration of an epoch', () => {
  const entry = (epoch: number, seats: number) =>
    writeAcceptors({ database: 15, configuration: { ...NO_CONFIGURATION, epoch, seats } });
  const first = applyAcceptors(undefined, entry(1, 3));
  expect(applyAcceptors(first, entry(1, 4))).toBe(first);
  expect(applyAcceptors(first, entry(2, 4)).configuration).toMatchObject({ epoch: 2, seats: 4 });
});
