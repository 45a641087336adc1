import { Socket } from 'node:net';
import { expect, it, vi } from 'vitest';
import { WritePool } from '../../../../../src/acceptor/connection/write-pool.js';
import { DATA, PAYLOAD_MAX, type Records } from '../../../../../src/acceptor/sockets/threads/records.js';
import { ThreadSocket } from '../../../../../src/acceptor/sockets/threads/thread-socket.js';

/** Answers 2048 requests of 32 bytes, and counts the records for the thread by the way that they take. */
function serve(hasRoom: boolean) {
  const [signal, send, sendWords] = [vi.fn(), vi.fn(() => hasRoom), vi.fn(() => hasRoom)];
  const carrier = { signal, send, sendWords, whenCopied: vi.fn(), forget: vi.fn() };
  const socket = new ThreadSocket(carrier, 1, new Socket(), PAYLOAD_MAX);
  const [pool, replies] = [new WritePool(), new Uint8Array(64)];
  socket.onread = () => pool.write(socket, replies, 8, 21);
  socket.resume();
  for (let i = 0; i < 2048; i++) socket.receive({ kind: DATA, value: 32, payload: 0 } as Records);
  expect(socket.bytesWritten).toBe(2048 * 21);
  return { signals: signal.mock.calls.length, pooled: send.mock.calls.length, straight: sendWords.mock.calls.length };
}

it('takes one record and one copy for a short reply, and one confirmation for 64 KiB of requests', () => {
  expect(serve(true)).toEqual({ signals: 1, pooled: 0, straight: 2048 });
});

it('leaves replies in the pool while the ring is full', () => {
  expect(serve(false).pooled).toBe(2048);
});
