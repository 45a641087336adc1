/** Libraries that pass messages between two application servers. */
import { createServer } from 'node:http';
import { createAdapter } from '@socket.io/redis-adapter';
import { createAdapter as createStreamsAdapter } from '@socket.io/redis-streams-adapter';
import { RedisPubSub } from 'graphql-redis-subscriptions';
import { Cluster, type Redis } from 'ioredis';
import { Server, type ServerOptions } from 'socket.io';
import { io } from 'socket.io-client';
import { expect } from 'vitest';
import { type Address, closing, ioredis, type Library, type Target } from '../library.js';
import { listen } from '../listen.js';

type Connect = () => Redis | Cluster;

function socketIo(name: string, adapterOf: (connect: Connect) => ServerOptions['adapter']): Library {
  /** A server with one client in the room. */
  async function serve(connect: Connect) {
    const http = createServer();
    // The adapters unsubscribe without awaiting the reply, which must arrive before the disconnect.
    const adapter = adapterOf(() => closing(connect(), (client) => client.ping()));
    const server = closing(new Server(http, { adapter }), (one) => one.close());
    server.on('connection', (socket) => socket.join('room'));
    const client = closing(io(await listen(http), { transports: ['websocket'] }), (one) => one.close());
    const heard: unknown[] = [];
    client.on('news', (news) => heard.push(news));
    client.on('ask', (answer) => answer('here'));
    return { room: server.in('room'), heard };
  }
  /** The adapters wait for as many servers as PUBSUB NUMSUB counts. A cluster client adds up all nodes' counts. */
  async function askBoth({ first, second }: Target, connect: (address: Address) => Redis | Cluster) {
    const servers = [await serve(() => connect(first)), await serve(() => connect(second))];
    for (const { room } of servers) {
      await expect.poll(async () => (await room.fetchSockets()).length, { timeout: 30_000 }).toBe(2);
      expect(await room.timeout(30_000).emitWithAck('ask')).toEqual(['here', 'here']);
    }
  }
  return {
    packages: [name],
    cases: {
      async 'broadcasts to the sockets of another server'({ first, second }) {
        const [one, other] = [await serve(() => ioredis(first)), await serve(() => ioredis(second))];
        const news = { text: 'é', bytes: Buffer.from([0, 255]) };
        // Repeated, because nothing tells when the other server has subscribed.
        await expect.poll(() => one.room.emit('news', news) && other.heard[0]).toEqual(news);
      },

      'finds the sockets of another server, and collects their acknowledgements': (target) => askBoth(target, ioredis),
    },
    clusterCases: {
      'does so with cluster clients': (target) =>
        askBoth(target, (address) => closing(new Cluster([address]), (client) => client.disconnect())),
    },
  };
}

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
  socketIo('@socket.io/redis-adapter', (connect) => createAdapter(connect(), connect())),
  socketIo('@socket.io/redis-streams-adapter', (connect) => createStreamsAdapter(connect())),
  graphql,
];
