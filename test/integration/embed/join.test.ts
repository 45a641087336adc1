/** `createServer` with `join`, while the cluster cannot begin. */
import { createServer, type EmbeddedServer } from 'ringshard';
import { expect, it, onTestFinished, vi } from 'vitest';
import { TICK_MS } from '../../support/cluster/tick.js';
import { freePort } from '../../support/free-port.js';
import { waitFor } from '../../support/wait.js';

it('emits a process warning while it waits without a server log, and goes on waiting', async () => {
  const emit = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => emit.mockRestore());
  const [first, second] = [await freePort(), await freePort()];
  const join = `127.0.0.1:${first},127.0.0.1:${second}`;
  const start = async (port: number): Promise<EmbeddedServer> => {
    const options = { join, port, clusterPort: await freePort(), replicas: 1, clusterWriteTimeout: 1000 };
    return createServer({ ...options, clusterStorage: 'memory', clusterTick: TICK_MS });
  };
  const waiting = start(first);
  await waitFor(() => emit.mock.calls.some(([text]) => `${text}`.includes(`still waits for the cluster at ${join}`)));
  const servers = await Promise.all([waiting, start(second)]);
  onTestFinished(async () => void (await Promise.all(servers.map((server) => server.close()))));
  expect(servers.map(({ port }) => port)).toEqual([first, second]);
});
