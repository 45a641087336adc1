import { describe, expect, it } from 'vitest';
import type { Connection } from '../../../../src/acceptor/connection/connection.js';
import { Outbox } from '../../../../src/acceptor/connection/outbox.js';
import { Slab } from '../../../../src/acceptor/connection/slab.js';
import type { Delivery } from '../../../../src/acceptor/pubsub/delivery.js';
import { Posts } from '../../../../src/acceptor/pubsub/posts.js';
import { PubSubRegistry, type Subscriber, Subscriptions } from '../../../../src/acceptor/pubsub/registry.js';
import { Random } from '../../../support/random.js';

class Listener implements Subscriber {
  readonly subscriptions = new Subscriptions();
  readonly heard: string[] = [];
  readonly texts: Buffer[] = [];

  take(delivery: Delivery): void {
    const pattern = delivery.pattern === undefined ? '' : ` ${delivery.pattern}`;
    this.heard.push(`${delivery.kind}${pattern} ${delivery.channel} ${delivery.payload()}`);
    for (const isResp3 of [false, true]) {
      const { bytes, start, end } = delivery.text(isResp3);
      this.texts.push(Buffer.from(bytes.subarray(start, end)));
    }
  }
}

function registry() {
  const pubsub = new PubSubRegistry(new Posts());
  const say = (channel: string, text: string) => {
    const bytes = Buffer.from(`..${text}..`);
    return pubsub.publish(channel, bytes, 2, bytes.length - 2);
  };
  return { pubsub, say };
}

describe('the registry of subscriptions', () => {
  it('delivers to all subscribers and counts them', () => {
    const { pubsub, say } = registry();
    const [a, b] = [new Listener(), new Listener()];
    expect(pubsub.subscribe(a, 'channel', 'news')).toBe(true);
    expect(pubsub.subscribe(a, 'channel', 'news')).toBe(false);
    pubsub.subscribe(b, 'channel', 'news');
    pubsub.subscribe(b, 'pattern', 'n*');
    pubsub.subscribe(b, 'pattern', '*s');
    expect(say('news', 'hi')).toBe(4);
    expect(say('other', 'hi')).toBe(0);
    expect(a.heard).toEqual(['message news hi']);
    expect(b.heard).toEqual(['message news hi', 'pmessage n* news hi', 'pmessage *s news hi']);
  });

  it('writes the message in both protocols, whatever its length', () => {
    const { pubsub, say } = registry();
    const listener = new Listener();
    pubsub.subscribe(listener, 'channel', 'c');
    for (const length of [0, 1, 95, 96, 97, 1023, 1024, 70_000, 300_000]) {
      const text = 'x'.repeat(length);
      say('c', text);
      const rest = `$7\r\nmessage\r\n$1\r\nc\r\n$${length}\r\n${text}\r\n`;
      expect(listener.texts.splice(0).map(String)).toEqual([`*3\r\n${rest}`, `>3\r\n${rest}`]);
    }
  });

  it('keeps shard channels apart', () => {
    const { pubsub, say } = registry();
    const listener = new Listener();
    pubsub.subscribe(listener, 'shard', 'c');
    expect(say('c', 'hi')).toBe(0);
    expect(pubsub.publishToShard('c', Buffer.from('hi'), 0, 2)).toBe(1);
    expect(listener.heard).toEqual(['smessage c hi']);
    expect([pubsub.count('shard'), pubsub.count('channel')]).toEqual([1, 0]);
  });

  it('forgets a topic with its last subscriber', () => {
    const { pubsub } = registry();
    const [a, b] = [new Listener(), new Listener()];
    for (const listener of [a, b]) pubsub.subscribe(listener, 'pattern', 'p*');
    pubsub.subscribe(b, 'channel', 'c');
    expect(pubsub.subscribersOf('pattern', 'p*')).toBe(2);
    expect(pubsub.unsubscribe(a, 'pattern', 'p*')).toBe(true);
    expect(pubsub.unsubscribe(a, 'pattern', 'p*')).toBe(false);
    pubsub.unsubscribeAll(b);
    expect(b.subscriptions.size).toBe(0);
    expect([pubsub.count('pattern'), pubsub.count('channel')]).toEqual([0, 0]);
    expect([...pubsub.names('channel')]).toEqual([]);
  });

  it.each([
    [5, 20],
    [12_000, 3],
  ])('agrees with a model for %i channels and %i subscribers', (channels, subscribers) => {
    const random = new Random(channels);
    const { pubsub, say } = registry();
    const all = Array.from({ length: subscribers }, () => ({ listener: new Listener(), names: new Set<string>() }));
    // The second round reuses the memory of the first.
    for (let round = 0; round < 2; round++) {
      for (let i = 0; i < channels + 1000; i++) {
        const { listener, names } = all[random.word() % subscribers] as (typeof all)[number];
        const number = random.word() % channels;
        const name = `${number}`.padEnd(number % 120, '\xe9');
        const isRemoval = names.delete(name);
        if (!isRemoval) names.add(name);
        const hasChanged = pubsub[isRemoval ? 'unsubscribe' : 'subscribe'](listener, 'channel', name);
        say(name, '');
        const text = `*3\r\n$7\r\nmessage\r\n$${name.length}\r\n${name}\r\n$0\r\n\r\n`;
        const heard = all.map((one) => one.listener.texts.splice(0)[0]?.toString('latin1'));
        expect(hasChanged && heard.join()).toBe(all.map((one) => (one.names.has(name) ? text : '')).join());
      }
      expect([...pubsub.names('channel')].sort()).toEqual([...new Set(all.flatMap(({ names }) => [...names]))].sort());
      for (const { listener, names } of all) {
        expect([...listener.subscriptions.channel.keys()]).toEqual([...names]);
        pubsub.unsubscribeAll(listener);
        names.clear();
      }
      expect(pubsub.count('channel')).toBe(0);
    }
  });

  it.each([2, 20])('goes on if one of %i receivers is dropped by its message', (count) => {
    const { pubsub, say } = registry();
    const [dropped, ...others] = Array.from({ length: count }, () => new Listener()) as [Listener, ...Listener[]];
    dropped.take = () => pubsub.unsubscribeAll(dropped);
    for (const pattern of ['*', 'c*']) pubsub.subscribe(dropped, 'pattern', pattern);
    for (const other of others) for (const pattern of ['*', '?']) pubsub.subscribe(other, 'pattern', pattern);
    say('c', 'hi');
    for (const { heard } of others) expect(heard).toEqual(['pmessage * c hi', 'pmessage ? c hi']);
  });

  it('lists the topics that stay while others come and go', () => {
    const { pubsub } = registry();
    const listener = new Listener();
    for (const name of 'abc') pubsub.subscribe(listener, 'channel', name);
    const names = pubsub.names('channel');
    names.next();
    for (const name of 'ab') pubsub.unsubscribe(listener, 'channel', name);
    pubsub.subscribe(listener, 'channel', 'd');
    expect([...names]).toEqual(['c', 'd']);
  });
});

describe('an outbox', () => {
  function write(slab: Slab, text: string): Slab {
    slab.begin(text.length).bytes.write(text, slab.start);
    return slab;
  }

  it('merges adjacent ranges and preserves order', () => {
    const [one, other] = [new Slab(), new Slab()];
    const outbox = new Outbox();
    outbox.add(write(one, 'ab'));
    outbox.add(write(one, 'cd'));
    const together = outbox.take(false);
    expect(together.map(String)).toEqual(['abcd']);
    expect(together[0]?.buffer).toBe(one.bytes.buffer);
    outbox.add(write(one, 'ef'));
    outbox.add(write(other, 'gh'));
    outbox.add(write(one, 'ij'));
    expect(Buffer.concat(outbox.take(false)).toString()).toBe('efghij');
    expect(outbox.size).toBe(0);
  });

  it('returns copies if the caller keeps the chunks', () => {
    const slab = new Slab();
    const outbox = new Outbox();
    outbox.add(write(slab, 'kept'));
    const [piece] = outbox.take(true);
    slab.reuse(false);
    write(slab, 'next');
    expect(String(piece)).toBe('kept');
  });
});

describe('posts', () => {
  it('reuse slab space unless a socket still needs it', async () => {
    const sent: number[] = [];
    const posts = new Posts();
    const connection = (kept: boolean) => ({ flushPosts: () => kept }) as unknown as Connection;
    for (const kept of [false, true, false, false, true, false]) {
      sent.push(posts.resp2.begin(10).start);
      posts.note(connection(kept));
      await new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
    }
    expect(sent).toEqual([0, 0, 10, 10, 10, 20]);
  });
});
