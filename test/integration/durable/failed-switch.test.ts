import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Logger } from '../../../dist/base/logger/index.js';
import { configOf, LiveConfig } from '../../../dist/config/index.js';
import { Server } from '../../../dist/lifecycle/server.js';
import { useServers } from '../../support/servers.js';

const servers = useServers();

it('a log that fails to start leaves no configuration listeners', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-switch-'));
  servers.later(() => rmSync(dir, { recursive: true }));
  writeFileSync(join(dir, 'appendonlydir'), 'not a directory');
  const ports = { port: 0, httpPort: 0, memcachedPort: 0, bind: ['127.0.0.1'] };
  const config = new LiveConfig(configOf({ ...ports, dir, shards: 1 }).config);
  const server = await Server.start({ config, log: new Logger({ write: () => {} }) });
  servers.later(() => server.stop());

  const watched = new Set<string>();
  config.on = (name) => {
    watched.add(name);
    return () => watched.delete(name);
  };
  const switched = server.parts.logControl().follow(() => config.set([['appendonly', 'yes']]));
  await expect(switched).rejects.toThrow("can't be used for the log");
  expect([...watched]).toEqual([]);
});
