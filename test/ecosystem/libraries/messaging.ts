/** Libraries that pass messages between two application servers, each on another node. */
import { createServer } from 'node:http';
import { createAdapter } from '@socket.io/redis-adapter';
import { createAdapter as createStreamsAdapter } from '@socket.io/redis-streams-adapter';
import { RedisPubSub } from 'graphql-redis-subscriptions';
import { Server, type ServerOptions } from 'socket.io';
import { io } from 'socket.io-client';
import { expect } from 'vitest';
import { type Address, closing, ioredis, type Library } from '../library.js';
import { listen } from '../listen.js';

function socketIo(name: string, adapterAt: (address: Address) => ServerOptions['adapter']): Library {
  /** A server with one client in the room. */
  async function serve(address: Address) {
    const http = createServer();
    const server = closing(new Server(http, { adapter: adapterAt(address) }), (one) => one.close());
    server.on('connection', (socket) => socket.join('room'));
    const client = closing(io(await listen(http), { transports: ['websocket'] }), (one) => one.close());
    const heard: unknown[] = [];
    client.on('news', (news) => heard.push(news));
    return { server, heard };
  }
  return {
    packages: [name],
    cases: {
      async 'finds the sockets of another server, and broadcasts to them'({ first, second }) {
        const [one, other] = [await serve(first), await serve(second)];
        await expect.poll(async () => (await one.server.in('room').fetchSockets()).length).toBe(2);
        const news = [{ text: 'é' }, Buffer.from([0, 255])];
        for (const item of news) one.server.to('room').emit('news', item);
        await expect.poll(() => [one.heard, other.heard]).toEqual([news, news]);
      },
    },
  };
}

/** The adapters unsubscribe without awaiting the reply, so their clients must end gracefully. */
const adapterClient = (address: Address) => closing(ioredis(address), (client) => client.ping());

const graphql: Library = {
  packages: ['graphql-redis-subscriptions'],
  cases: {
    async 'delivers by name and by pattern'({ first, second }) {
      const open = (connection: Address) => closing(new RedisPubSub({ connection }), (pubsub) => pubsub.close());
      const [one, other] = [open(first), open(second)];
      const heard: unknown[] = [];
      await other.subscribe('post.added', (post) => heard.push(post));
      await other.subscribe('user.*', (user) => heard.push(user), { pattern: true });
      await one.publish('post.added', { id: 1 });
      await one.publish('user.left', { id: 2 });
      await expect.poll(() => heard).toEqual([{ id: 1 }, { id: 2 }]);
    },
  },
};

export const MESSAGING = [
  socketIo('@socket.io/redis-adapter', (address) => createAdapter(adapterClient(address), adapterClient(address))),
  socketIo('@socket.io/redis-streams-adapter', (address) => createStreamsAdapter(adapterClient(address))),
  graphql,
];
