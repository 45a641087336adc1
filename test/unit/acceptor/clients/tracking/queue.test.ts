import { expect, it } from 'vitest';
import { InvalidationQueue } from '../../../../../src/acceptor/clients/tracking/queue.js';
import type { Connection } from '../../../../../src/acceptor/connection/connection.js';
import { BlockAllocator } from '../../../../../src/acceptor/connection/long-text.js';
import { steppingStack } from '../../../../support/midway.js';

function open() {
  const connection = { output: { withheld: 0 }, answered: 0, hasAnswered: (id: number) => id <= connection.answered };
  const allocator = new BlockAllocator(steppingStack().parts.acceptor.engine);
  return { connection, queue: new InvalidationQueue(connection as unknown as Connection, allocator) };
}

it("has a copy of the messages about the client's own writes while they wait", () => {
  const { connection, queue } = open();
  queue.add('a', 1, true);
  queue.add('b', 1, false);
  queue.add('c', 2, false);
  queue.add('d', 2, true);
  expect([queue.takeDue(), queue.own]).toEqual([undefined, 'ad']);
  connection.answered = 1;
  expect([queue.takeDue()?.recent, queue.own]).toEqual(['ab', 'd']);
  connection.answered = 2;
  expect([queue.takeDue()?.recent, queue.own]).toEqual(['cd', '']);
});

it('stops the copy above 64 KiB', () => {
  const { queue } = open();
  for (let i = 0; i < 64; i++) queue.add('x'.repeat(1024), 1, true);
  expect(queue.own).toHaveLength(64 * 1024);
  queue.add('x', 1, true);
  queue.add('y', 1, true);
  expect(queue.own).toHaveLength(64 * 1024 + 1);
  queue.drop();
});
