import { describe, expect, it } from 'vitest';
import { request } from '../../support/resp.js';
import { Stack } from '../../support/stack.js';
import type { TestClient } from '../../support/test-client.js';

const send = (client: TestClient, ...lines: string[]) =>
  client.send(Buffer.concat(lines.map((line) => request(...line.split(' ')))));
const repliesOf = (client: TestClient) => client.takeReplies().map(String);

function* endless(until: () => boolean): Generator<void, void, void> {
  while (!until()) yield;
}

it.each([
  [['PUBLISH room x'], ':1\r\n'],
  [['MULTI', 'PUBLISH room x', 'EXEC'], '*1\r\n:1\r\n'],
])('%j reaches an earlier subscriber, while other work has used up the slice', async (publishing, reply) => {
  const stack = new Stack();
  const [subscriber, publisher] = [stack.connect(), stack.connect()];
  let isOver = false;
  void stack.parts.slices.run(endless(() => isOver));
  send(subscriber, ...Array.from({ length: 20 }, (_, i) => `SUBSCRIBE c${i}`), 'SUBSCRIBE room');
  send(publisher, ...publishing);
  isOver = true;
  await stack.settle();
  expect(repliesOf(publisher).at(-1)).toBe(reply);
});

describe('while a transaction waits for its shard', () => {
  function start() {
    const stack = new Stack({ dispatch: 'ring' });
    const [first, second, third] = [stack.connect(), stack.connect(), stack.connect()];
    send(first, 'MULTI', 'INCR n', 'EXEC');
    return { stack, first, second, third };
  }

  it('later transactions share a lock round', async () => {
    const { stack } = start();
    const clients = Array.from({ length: 10 }, () => stack.connect());
    for (const client of clients) send(client, 'MULTI', 'INCR n', 'EXEC');
    expect(stack.dispatcher.order.hasWaiting).toBe(false);
    await stack.settle();
    expect(clients.map((client) => repliesOf(client)[2])).toEqual(clients.map((_, i) => `*1\r\n:${i + 2}\r\n`));
  });

  it("its client's next one does not overtake another client's", async () => {
    const { stack, first, second } = start();
    send(second, 'MULTI', 'INCR n', 'EXEC');
    send(first, 'MULTI', 'INCR n', 'EXEC');
    await stack.settle();
    expect([repliesOf(second)[2], repliesOf(first)[5]]).toEqual(['*1\r\n:2\r\n', '*1\r\n:3\r\n']);
  });

  it('the rest of a plain request does not pass for a transaction', async () => {
    const stack = new Stack({ dispatch: 'ring' });
    const [first, second] = [stack.connect(), stack.connect()];
    const bytes = request('INCR', 'n');
    second.send(bytes.subarray(0, -3));
    send(first, 'MULTI', 'INCR n', 'EXEC');
    second.send(bytes.subarray(-3));
    await stack.settle();
    expect(repliesOf(second)).toEqual([':2\r\n']);
  });

  it('a waiting client may leave, or close its sending side', async () => {
    const { stack, second, third } = start();
    send(second, 'BLPOP list 0');
    send(third, 'RPUSH list x');
    stack.disconnect(second);
    stack.acceptor.end(third.connection);
    await stack.settle();
    expect(repliesOf(third)).toEqual([':1\r\n']);
    expect(await stack.line('LLEN list')).toBe(':1\r\n');
  });

  it('a shard that hangs stops other requests only for a few reviews', async () => {
    const { stack, first, second } = start();
    send(second, 'CLIENT ID');
    for (let review = 0; review < 4; review++) {
      await new Promise(setImmediate);
      expect(repliesOf(second)).toEqual([]);
      stack.dispatcher.order.review();
    }
    await new Promise(setImmediate);
    expect(repliesOf(second)).toHaveLength(1);
    expect(stack.dispatcher.order.suspensions).toBe(1);
    await stack.settle();
    expect(repliesOf(first)[2]).toBe('*1\r\n:1\r\n');
  });
});
