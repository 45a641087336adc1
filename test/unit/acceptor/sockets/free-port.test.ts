import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it } from 'vitest';
import { reservePort } from '../../../../src/acceptor/sockets/free-port.js';

/** Listens for a moment, and returns the port that it got. */
async function listenOnce(port: number, host?: string): Promise<number> {
  const server = createServer().listen(port, host);
  await once(server, 'listening');
  const address = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return address.port;
}

it.each(['127.0.0.1', undefined])('a server at %s can listen on a reserved port', async (host) => {
  const port = await reservePort();
  expect(await listenOnce(port, host)).toBe(port);
});

// Linux draws from about 7,000 ports, so without the reservation some 14 of these would be given away.
it.runIf(process.platform === 'linux')('the system gives a reserved port to nobody else', async () => {
  const reserved = await Promise.all(Array.from({ length: 100 }, reservePort));
  const given = [];
  for (let i = 0; i < 1000; i++) given.push(await listenOnce(0, '127.0.0.1'));
  expect(given.filter((port) => reserved.includes(port))).toEqual([]);
});
