/** A subscriber gets every message that is published on another node, or is closed. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { Diskless } from '../../support/diskless.js';
import { ask } from '../../support/groups.js';
import { plain, type RawClient } from '../../support/raw-client.js';
import { waitFor } from '../../support/wait.js';

const LONG = { timeout: 300_000 };

async function subscribe(node: ClusterNode, command = 'SUBSCRIBE'): Promise<RawClient> {
  const client = await node.open();
  await client.call(command, 'news');
  return client;
}

/** The next message, or `closed`. */
const next = (client: RawClient): Promise<unknown> =>
  client.reply().then(
    (reply) => (plain(reply) as unknown[]).at(-1),
    (error: Error) => (/closed|ECONNRESET/.test(error.message) ? 'closed' : error),
  );

describe.each([
  ['between groups', 1],
  ['within a group', 3],
])('%s', (_, replicas) => {
  let cluster: Diskless;
  let a: ClusterNode;
  let b: ClusterNode;
  let c: ClusterNode;

  beforeAll(async () => {
    cluster = await Diskless.make(3, replicas, {}, true);
    await (await cluster.heal()).settle();
    [a, b, c] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode];
  }, LONG.timeout);
  afterAll(() => cluster.end());

  it('a broken link closes the subscribers behind it, although no further message comes', LONG, async () => {
    const cutOff = await Promise.all(['SUBSCRIBE', 'PSUBSCRIBE', 'SSUBSCRIBE'].map((word) => subscribe(b, word)));
    const reached = await subscribe(c);
    const links = cluster.links.filter(({ from, to }) => from === a.id && to === b.id);
    for (const link of links) link.break();
    await ask(a, 'PUBLISH', 'news', 'lost');
    expect(await next(reached)).toBe('lost');
    for (const link of links) link.clear();
    expect(await Promise.all(cutOff.map(next))).toEqual(['closed', 'closed', 'closed']);

    const again = await subscribe(b);
    await ask(a, 'PUBLISH', 'news', 'later');
    expect(await Promise.all([again, reached].map(next))).toEqual(['later', 'later']);
  });

  it('a node that dies while it publishes closes the subscribers of the others', LONG, async () => {
    const subscriber = await subscribe(b);
    const publisher = await c.open();
    // Each call is a batch, so the node does not come to rest before it dies.
    const publishing = (async () => {
      for (;;) await publisher.call('PUBLISH', 'news', 'busy');
    })().catch(() => {});
    expect(await next(subscriber)).toBe('busy');
    await c.kill();
    await publishing;
    let isClosed = false;
    void (async () => {
      while (!isClosed) isClosed = (await next(subscriber)) === 'closed';
    })();
    await waitFor(() => isClosed, 60_000);
  });
});

it('the first division into groups closes a subscriber or delivers all messages', LONG, async ({ onTestFinished }) => {
  const cluster = await Diskless.make(3, 3, {}, false, 1);
  onTestFinished(() => cluster.end());
  await (await cluster.heal()).settle();
  const subscribers = await Promise.all(cluster.nodes.map((node) => subscribe(node)));
  const publisher = await (await cluster.leader()).open();
  const outcomes = subscribers.map(async (subscriber) => {
    for (let expected = 0; ; expected++) {
      const message = await next(subscriber);
      if (message === 'closed' || (message === 'end' && expected === count)) return 'right';
      if (message !== String(expected)) return `${message} came in place of ${expected}`;
    }
  });
  let count = 0;
  let hasGrown = false;
  const grown = cluster
    .grow()
    .then(() => cluster.settle())
    .finally(() => {
      hasGrown = true;
    });
  await waitFor(async () => {
    await publisher.call('PUBLISH', 'news', count++);
    return hasGrown;
  }, LONG.timeout);
  await grown;
  await publisher.call('PUBLISH', 'news', 'end');
  expect(await Promise.all(outcomes)).toEqual(['right', 'right', 'right']);
});
