import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { configOf } from '../../../../src/config/index.js';
import { dial, isRefusal } from '../../../../src/coordinator/partition/links/dial.js';

/** Dials a node that gives this reply to GROUP HELP, and accepts the link. */
async function dialWith(help: string): Promise<void> {
  const server = createServer((socket) =>
    socket.on('error', () => {}).once('data', () => socket.write(`${help}+OK\r\n`)),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  (
    await dial(
      configOf({ clusterTick: 1000 }).config,
      { host: '127.0.0.1', port: (server.address() as AddressInfo).port },
      '',
    )
  ).destroy();
}

it('refuses a link to a node before 0.5.0 for good, and names the step', async () => {
  const error = await dialWith('*1\r\n+UNLINK <ticket>\r\n').catch((thrown) => thrown);
  expect([error.message, isRefusal(error)]).toEqual([expect.stringContaining('upgrade all nodes to 0.5.0'), true]);
});

it.each(['*2\r\n+UNLINK <ticket>\r\n+UNLOCK\r\n', '-NOPERM no\r\n'])('accepts the reply %j', async (help) => {
  await expect(dialWith(help)).resolves.toBeUndefined();
});
