import { getEventListeners, once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { Target } from '../../../../../src/cli/load/plan/target.js';
import { findServer } from '../../../../../src/cli/load/run/probe.js';

it('probes a server, honours an abort, and leaks no listeners', async () => {
  const server = createServer((socket) => socket.on('error', () => {}).resume()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const target = { host: '127.0.0.1', port, protocol: 'redis' } as Target;
  const abort = new AbortController();
  const waitLimit = { timeoutMs: 60_000, signal: abort.signal };
  for (let i = 0; i < 3; i++) {
    const [[socket]] = await Promise.all([
      once(server, 'connection') as Promise<[Socket]>,
      findServer(target, waitLimit),
    ]);
    if (!socket.closed) await once(socket, 'close');
  }
  expect(getEventListeners(abort.signal, 'abort')).toEqual([]);
  abort.abort();
  await expect(findServer(target, waitLimit)).rejects.toThrow(
    `can't connect to 127.0.0.1:${port}: This operation was aborted`,
  );
});
