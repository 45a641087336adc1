import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { Connection } from '../../../../src/acceptor/connection/connection.js';
import { Posts } from '../../../../src/acceptor/pubsub/posts.js';

/** A subscriber that counts its flushes. */
function subscriber(): { readonly connection: Connection; flushes: number } {
  const counted = { flushes: 0, connection: {} as Connection };
  counted.connection = {
    flushPosts: () => {
      counted.flushes++;
      return false;
    },
  } as unknown as Connection;
  return counted;
}

describe('posted messages', () => {
  it('are flushed after a turn without new ones', async () => {
    const posts = new Posts();
    const one = subscriber();
    posts.resp2.begin(100);
    posts.note(one.connection);
    for (let turns = 0; one.flushes === 0; turns++) {
      expect(turns).toBeLessThan(4);
      await turn();
    }
    expect(posts.resp2.used).toBe(0);
  });

  it('are flushed even if more keep arriving', async () => {
    const posts = new Posts();
    const one = subscriber();
    posts.note(one.connection);
    while (one.flushes === 0) {
      posts.resp2.begin(1);
      await turn();
    }
    expect(one.flushes).toBe(1);
  });

  it('are flushed at the end of the turn if they include a reply or are large', async () => {
    for (const isMany of [false, true]) {
      const posts = new Posts();
      const one = subscriber();
      posts.resp3.begin(isMany ? 40_000 : 10);
      posts.note(one.connection);
      if (!isMany) posts.hurry();
      await turn();
      expect(one.flushes).toBe(1);
    }
  });
});
