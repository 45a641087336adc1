import { expect, it } from 'vitest';
import { HeardMarks, OwnMarks } from '../../../../src/acceptor/pubsub/marks.js';

function twoNodes() {
  const losses: number[] = [];
  const heard = new HeardMarks(new OwnMarks(), (time) => losses.push(time));
  const sender = new OwnMarks();
  /** Runs both nodes' reviews. The marks arrive unless the link `isDown`. */
  const run = (from: number, to: number, isDown = false): void => {
    for (let now = from; now <= to; now += 100) {
      const mark = sender.due(now);
      if (mark !== undefined && !isDown) heard.take(mark, now);
      heard.review(now);
    }
  };
  return { sender, heard, losses, run };
}

it('sends no mark before the first message', () => {
  expect([new OwnMarks().due(1e9), new OwnMarks().last(1e9)]).toEqual([undefined, undefined]);
});

it('finds no loss while all batches arrive, nor when an idle node falls silent', () => {
  const { sender, heard, losses, run } = twoNodes();
  for (const now of [1000, 1001, 1002]) heard.take(sender.ofBatch(now), now);
  run(1100, 20_000);
  run(20_000, 60_000, true);
  run(60_000, 70_000);
  expect(losses).toEqual([]);
});

it('tells once when the last lost batch was published, also if it comes late', () => {
  const { sender, heard, losses } = twoNodes();
  heard.take(sender.ofBatch(1000), 1000);
  const late = sender.ofBatch(1100);
  sender.ofBatch(1200);
  heard.take(sender.ofBatch(1300), 1300);
  heard.take(late, 1400);
  heard.take(sender.ofBatch(1500), 1500);
  expect(losses).toEqual([1200]);
});

it("finds the loss of a node's only batch, however long the link was down", () => {
  const { sender, losses, run } = twoNodes();
  sender.ofBatch(1000);
  run(1000, 600_000, true);
  run(600_000, 620_000);
  expect(losses).toEqual([1000]);
});

it.each([
  ['dies', [11_000]],
  ['stops', []],
])('suspects a loss if a node %s while it publishes: %j', (how, expected) => {
  const { sender, heard, losses, run } = twoNodes();
  heard.take(sender.ofBatch(1000), 1000);
  if (how === 'stops') heard.take(sender.last(1000) as Uint8Array, 1000);
  run(1000, 60_000, true);
  expect(losses).toEqual(expected);
});
