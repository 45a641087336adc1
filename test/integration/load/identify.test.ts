/** The server's name and version in a report. */
import { createServer as createWebServer } from 'node:http';
import { type AddressInfo, createServer as createTcpServer, type Server } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { identify } from '../../../src/cli/load/run/identify.js';
import { VERSION } from '../../../src/version.js';
import { freePort } from '../../support/free-port.js';
import { startHttpServer } from '../../support/http-server.js';
import { isInstalled, REDIS_PEERS, versionOf } from '../../support/installed.js';
import { memcached, redisServer } from '../../support/load/real-servers.js';
import { planOf } from '../../support/load/runs.js';
import { useStarted } from '../../support/load/started.js';

const started = useStarted();
const nameOf = (url: string, signal = new AbortController().signal) => identify(planOf(url).target, signal);

async function listen(server: Server): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it('recognises ringshard behind every protocol', async () => {
  const port = await freePort();
  const { server, url } = await startHttpServer({ memcachedPort: port, memcachedUdpPort: port });
  onTestFinished(() => server.close());
  const others = [`memcached://127.0.0.1:${port}`, `memcached+udp://127.0.0.1:${port}`];
  for (const target of [server.url, url, ...others]) expect(await nameOf(target), target).toBe(`ringshard ${VERSION}`);
});

it.for(REDIS_PEERS)('recognises $title after a login', async (peer, { skip }) => {
  skip(!isInstalled(peer.program));
  const redis = await started(await redisServer(peer, '--requirepass', 'secret'));
  expect(await nameOf(`redis://:secret@127.0.0.1:${redis.port}`)).toBe(`${peer.title} ${versionOf(peer.program)}`);
  expect(await nameOf(`redis://:wrong@127.0.0.1:${redis.port}`)).toBeUndefined();
});

it.skipIf(!isInstalled('memcached'))('recognises memcached', async () => {
  expect(await nameOf(`memcached://127.0.0.1:${(await started(await memcached())).port}`)).toMatch(/^memcached \d/);
});

it("takes another HTTP server's name from its header", async () => {
  const address = await listen(createWebServer((_, res) => res.setHeader('Server', 'nginx/1.26').end()));
  expect(await nameOf(`http://${address}/cache/{key}`)).toBe('nginx/1.26');
});

it('stops waiting for a silent server at Ctrl-C', async () => {
  const controller = new AbortController();
  const address = await listen(
    createTcpServer((socket) => socket.on('data', () => controller.abort()).on('error', () => {})),
  );
  expect(await nameOf(`redis://${address}`, controller.signal)).toBeUndefined();
});
