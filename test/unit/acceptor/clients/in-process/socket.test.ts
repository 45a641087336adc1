import { performance } from 'node:perf_hooks';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { InProcessSocket } from '../../../../../src/acceptor/clients/in-process/socket.js';

function open() {
  const seen: string[] = [];
  const socket = new InProcessSocket({
    received: (bytes) => seen.push(bytes.toString()),
    resumed: () => seen.push('resumed'),
    closed: () => seen.push('closed'),
  });
  socket.on('drain', () => seen.push('drain'));
  return { socket, seen };
}

describe('InProcessSocket', () => {
  it('delivers a small write synchronously', () => {
    const { socket, seen } = open();
    expect(socket.write(Buffer.from('a'))).toBe(true);
    expect([seen, socket.writableLength, socket.bytesWritten]).toEqual([['a'], 0, 1]);
  });

  it('queues replies while the reader is paused, and reports their delivery', async () => {
    const { socket, seen } = open();
    // With the clock stopped, the delivery takes one turn.
    const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now());
    onTestFinished(() => clock.mockRestore());
    socket.stopReading();
    expect(socket.write(Buffer.from('a'), () => seen.push('taken'))).toBe(false);
    socket.write(Buffer.from('b'));
    expect([seen, socket.writableLength, socket.writableNeedDrain]).toEqual([[], 2, true]);
    socket.startReading();
    await Promise.resolve();
    expect([seen, socket.writableLength]).toEqual([['a', 'b', 'drain', 'taken'], 0]);
  });

  it('delivers a large write in chunks', async () => {
    const { socket, seen } = open();
    const bytes = Buffer.alloc(1_000_000, 'abcdefg');
    expect(socket.write(bytes, () => seen.push('taken'))).toBe(false);
    socket.write(Buffer.from('last'));
    expect([seen, socket.writableLength]).toEqual([[], 1_000_004]);
    await expect.poll(() => ['drain', 'taken'].every((event) => seen.includes(event))).toBe(true);
    const pieces = seen.filter((event) => event !== 'drain' && event !== 'taken');
    expect(pieces.length).toBeGreaterThan(10);
    expect(pieces.join('')).toBe(`${bytes}last`);
  });

  it('spreads many small writes over turns', async () => {
    const { socket, seen } = open();
    for (let i = 0; i < 1000; i++) socket.write(Buffer.from(String(i % 10).repeat(1000)));
    expect(seen.length).toBeLessThan(100);
    await expect.poll(() => seen.at(-1)).toBe('drain');
    expect(seen.slice(0, -1).join('')).toBe(
      Array.from({ length: 1000 }, (_, i) => String(i % 10).repeat(1000)).join(''),
    );
    // After draining, writes are synchronous again.
    expect(socket.write(Buffer.from('a'))).toBe(true);
  });

  it('closes once, asynchronously, and releases queued writes', async () => {
    const { socket, seen } = open();
    socket.stopReading();
    socket.write(Buffer.from('a'), () => seen.push('taken'));
    socket.destroy();
    socket.destroy();
    expect(seen).toEqual([]);
    await Promise.resolve();
    expect(seen).toEqual(['taken', 'closed']);
  });

  it('waits for the reader before it ends', async () => {
    const { socket, seen } = open();
    socket.stopReading();
    socket.write(Buffer.from('last'));
    socket.end(() => socket.destroySoon());
    await Promise.resolve();
    expect(socket.isClosed).toBe(false);
    socket.startReading();
    await Promise.resolve();
    expect(seen).toEqual(['last', 'closed']);
  });
});
