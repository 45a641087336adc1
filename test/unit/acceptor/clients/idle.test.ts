import { expect, it } from 'vitest';
import { idleSince } from '../../../../src/acceptor/clients/idle.js';
import type { Connection } from '../../../../src/acceptor/connection/connection.js';

/** Looks at a connection as it is at each second, which is its place in the list; says since which second it is idle. */
function looks(...steps: readonly object[]): number[] {
  const watch = { taken: 0, servedAt: 0 };
  return steps.map((state, second) => {
    const socket = { bytesWritten: 0, writableLength: 0 };
    const connection = { exchanges: [], isInCommand: false, isHeld: false, lastActive: 0, socket, ...state };
    return idleSince(watch, connection as unknown as Connection, second);
  });
}

it('begins with the last request, or the end of the last answer', () => {
  expect(looks({}, {}, { lastActive: 2 }, { lastActive: 2 })).toEqual([0, 0, 2, 2]);
  expect(looks({}, { exchanges: [1] }, { isInCommand: true }, {}, {})).toEqual([0, 1, 2, 2, 2]);
  const kept = { isHeld: true, input: Buffer.alloc(1) };
  expect(looks({}, kept, kept, { isHeld: true }, {})).toEqual([0, 1, 2, 2, 2]);
});

it('does not begin while a long answer is taken, and does when the client takes no more of it', () => {
  const at = (writableLength: number) => ({ socket: { bytesWritten: 100, writableLength } });
  expect(looks({}, at(100), at(90), at(50), at(50), at(50))).toEqual([0, 0, 2, 3, 3, 3]);
});
