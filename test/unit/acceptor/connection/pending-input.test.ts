import { beforeEach, expect, it } from 'vitest';
import { Connection } from '../../../../src/acceptor/connection/connection.js';
import { PendingInput } from '../../../../src/acceptor/connection/pending-input.js';
import { WritePool } from '../../../../src/acceptor/connection/write-pool.js';
import { ArrivalOrder } from '../../../../src/acceptor/turn/arrival-order.js';
import { FakeSocket } from '../../../support/fake-socket.js';

const ROOM = 8;

let readBuffer: Uint8Array;
let connection: Connection;
let framed: string[];
/** Returns how many bytes of a chunk the fake framer consumes. */
let take: (text: string) => number;
let kept: PendingInput;
const REASON = { name: 'test', willEnd: () => true };

function setUp(room: number): void {
  readBuffer = new Uint8Array(room);
  connection = new Connection(1, new FakeSocket().asSocket, new WritePool());
  framed = [];
  take = ({ length }) => length;
  kept = new PendingInput({
    input: { readBuffer },
    order: new ArrivalOrder(),
    readAhead: { total: { bytes: 0 }, hasRoom: () => false },
    frame: (from, length) => {
      const text = Buffer.from(readBuffer.subarray(0, length)).toString();
      const taken = take(text);
      if (taken !== 0) framed.push(text.slice(0, taken));
      kept.keep(from, taken, length);
      return true;
    },
    tried: () => framed.push('.'),
  });
}

beforeEach(() => setUp(ROOM));

function receive(text: string): void {
  readBuffer.set(Buffer.from(text));
  kept.keep(connection, 0, text.length);
}

it('resumes asynchronously and in order, one read buffer at a time', async () => {
  connection.wait(REASON);
  for (const text of ['abcdef', 'ghij', 'klmnopqr', 's']) receive(text);
  connection.endWait(REASON);
  kept.resume(connection);
  expect(framed).toEqual([]);
  await Promise.resolve();
  expect(framed).toEqual(['abcdefgh', 'ij', '.']);
  // Other clients go first, because the rest may be very long.
  await new Promise(setImmediate);
  kept.resume(connection);
  await Promise.resolve();
  expect(framed.slice(3)).toEqual(['klmnopqr', 's', '.']);
  expect(connection.unframed.bytes).toBe(0);
});

it('keeps unconsumed bytes ahead of later input', async () => {
  receive('abcdefgh');
  receive('ijkl');
  take = () => {
    connection.wait(REASON);
    return 3;
  };
  kept.resume(connection);
  await Promise.resolve();
  expect(framed).toEqual(['abc', '.']);
  connection.unframed.extend();
  expect(connection.unframed.head?.toString()).toBe('defghijkl');
});

it('puts a long rest back without a copy, and copies a short one and the next read', async () => {
  setUp(16_384);
  const text = Array.from({ length: 2000 }, (_, i) => `${i}`.padStart(6)).join('');
  receive(text);
  const first = connection.unframed.head?.buffer;
  take = () => {
    connection.wait(REASON);
    return 5000;
  };
  const slice = async () => {
    kept.resume(connection);
    await Promise.resolve();
    connection.endWait(REASON);
    return [connection.unframed.head?.toString(), connection.unframed.head?.buffer === first];
  };
  expect(await slice()).toEqual([text.slice(5000), true]);
  expect(await slice()).toEqual([text.slice(10_000), false]);
  receive('x'.repeat(5000));
  expect(connection.unframed.head?.toString()).toBe(text.slice(10_000) + 'x'.repeat(5000));
});

it('frames nothing for a closed connection', async () => {
  receive('abc');
  connection.closed = true;
  kept.resume(connection);
  await Promise.resolve();
  expect(framed).toEqual(['.']);
});
