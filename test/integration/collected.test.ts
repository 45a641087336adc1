/** A process may start and end many servers: an embedding program does, and so does a host for its guests. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Logger } from '../../dist/base/logger/index.js';
import { configOf, LiveConfig } from '../../dist/config/index.js';
import { Server } from '../../dist/lifecycle/server.js';
import { collectGarbage } from '../../dist/shards/wasm/collect-garbage.js';
import { RawClient } from '../support/raw-client.js';
import { sleep, waitFor } from '../support/wait.js';

async function usedAndStopped(dir: string): Promise<WeakRef<object>> {
  const { config } = configOf({ port: 0, httpPort: 0, memcachedPort: 0, shards: 1, appendonly: true, dir });
  const server = await Server.start({ config: new LiveConfig(config), log: new Logger({ write: () => {} }) });
  const client = await RawClient.open(server.listeners.addresses[0]?.port as number);
  expect(await client.call('SET', 'key', 'value')).toBe('OK');
  client.close();
  await server.stop();
  return new WeakRef(server.parts.ports[0]?.engine.memory as object);
}

it('the memory of a stopped server with a log is collected', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-collected-'));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  const memory = await usedAndStopped(dir);
  await waitFor(async () => {
    await sleep(200);
    collectGarbage();
    return memory.deref() === undefined;
  });
});
