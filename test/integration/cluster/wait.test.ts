/** `ringshard cluster wait`, against fake nodes. */
import { type AddressInfo, createServer, type Server } from 'node:net';
import { afterEach, expect, it } from 'vitest';
import { runCluster } from '../../../src/cli/cluster/main.js';
import { freePort } from '../../support/free-port.js';

const servers: Server[] = [];

afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

/** Starts a fake node that sends `answers` in order and repeats the last. Resolves to host:port. */
async function node(...answers: readonly (string | object)[]): Promise<string> {
  const left = [...answers];
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', () => {
      const answer = left.length > 1 ? left.shift() : left[0];
      const text = JSON.stringify(answer);
      socket.write(typeof answer === 'string' ? `${answer}\r\n` : `$${Buffer.byteLength(text)}\r\n${text}\r\n`);
    });
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const other = (name: string, clientAddress: string, isConnected = true) => ({ name, clientAddress, isConnected });
const ready = { isReady: true, leader: 'a', node: 'a', missing: '', nodes: [{ name: 'a', isSelf: true }] };

async function wait(address: string, timeout: string): Promise<{ code: number; text: string }> {
  let text = '';
  const write = (piece: string) => {
    text += piece;
  };
  const args = ['wait', '--url', `redis://${address}`, '--timeout', timeout];
  return { code: await runCluster(args, {}, { out: write, error: write }), text };
}

it('waits until every node is ready', async () => {
  const b = await node('-LOADING this node is opening its log', { ...ready, isReady: false, node: 'b' }, ready);
  const all = { ...ready, nodes: [...ready.nodes, other('b', b)] };
  const away = { ...ready, nodes: [...ready.nodes, other('b', '', false)] };
  const a = await node('-LOADING this node is opening its log', { ...ready, isReady: false, leader: '' }, away, all);
  expect(await wait(a, '10m')).toEqual({ code: 0, text: 'a leads, all nodes are ready\n' });
});

it.each([
  [{ ...ready, isReady: false, leader: '', missing: 'b says nothing' }, 'there is no leader: b says nothing'],
  [{ ...ready, isReady: false }, 'node a is loading, or cannot reach the leader or its disk'],
  [{ ...ready, nodes: [other('c', '', false)] }, "node c can't be reached by node a"],
])('reports what is missing on timeout (%#)', async (answer, missing) => {
  const { code, text } = await wait(await node(answer), '0.05');
  expect(text).toBe(`ringshard cluster: not ready within 0.05: ${missing}\n`);
  expect(code).toBe(3);
});

it('treats a refused connection as not ready', async () => {
  const address = `127.0.0.1:${await freePort()}`;
  const text = `ringshard cluster: not ready within 0: ${address}: connection refused\n`;
  expect(await wait(address, '0')).toEqual({ code: 3, text });
});

it('fails at once on an authentication error', async () => {
  const { code, text } = await wait(await node('-NOAUTH Authentication required.'), '10m');
  expect(text).toContain('NOAUTH Authentication required.');
  expect(code).toBe(1);
});
