/** During a fail-over, the nodes that a cluster client asks disagree on the master. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { createCluster } from 'redis';
import { createCluster as createCluster5 } from 'redis5';
import { expect, it, onTestFinished } from 'vitest';
import { ReplyParser } from '../../../src/acceptor/clients/in-process/reply-parser.js';
import { findNewMasters, nodesOf } from '../../../src/library/adapters/nodes.js';
import { HOST } from '../../support/adapters.js';
import { waitFor } from '../../support/wait.js';

/** Resolves to its port. Without `masterPort` it accepts connections and says nothing, like a paused node. */
async function mockNode(masterPort?: () => number): Promise<number> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket.on('error', () => {}));
    if (masterPort === undefined) return;
    const slots = () => `*1\r\n*3\r\n:0\r\n:16383\r\n*3\r\n+${HOST}\r\n:${masterPort()}\r\n+id\r\n`;
    const parser = new ReplyParser({
      wantsBytes: () => false,
      reply: (words) => socket.write(String(words).startsWith('CLUSTER') ? slots() : '+OK\r\n'),
      push: () => {},
    });
    socket.on('data', (bytes) => parser.feed(bytes));
  }).listen(0, HOST);
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

it.each([
  [5, createCluster5 as unknown as typeof createCluster],
  [6, createCluster],
])('node-redis %i finds the new master after a node has named a silent one', async (_, create) => {
  let master = 0;
  const [first, silent, last] = [await mockNode(() => master), await mockNode(), await mockNode(() => master)];
  master = first;
  const client = create({ rootNodes: [{ socket: { host: HOST, port: first } }] }).on('error', () => {});
  onTestFinished(() => client.destroy());
  await client.connect();

  master = silent;
  expect([await findNewMasters(client), nodesOf(client)]).toEqual([false, [`${HOST}:${first}`]]);
  master = last;
  await waitFor(async () => (await findNewMasters(client)) || nodesOf(client)[0] === `${HOST}:${last}`);
  expect(nodesOf(client)).toEqual([`${HOST}:${last}`]);
});
