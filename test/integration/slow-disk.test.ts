/** Commands that rewrite a file do not block other clients while the disk syncs. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { Logger } from '../../dist/base/logger/index.js';
import { configOf, LiveConfig } from '../../dist/config/index.js';
import { Server } from '../../dist/lifecycle/server.js';
import { RawClient } from '../support/raw-client.js';
import { useServers } from '../support/servers.js';

const servers = useServers();
const OLD = 'user default on nopass ~* &* +@all\n';

describe.each([
  ['ACL', 'SAVE'],
  ['CONFIG', 'REWRITE'],
])('%s %s', (command, subcommand) => {
  async function start() {
    const dir = mkdtempSync(join(tmpdir(), 'ringshard-slow-disk-'));
    servers.later(() => rmSync(dir, { recursive: true }));
    const file = join(dir, 'file');
    writeFileSync(file, OLD);
    const options = { port: 0, httpPort: 0, memcachedPort: 0, bind: ['127.0.0.1'], shards: 1, dir };
    const config = new LiveConfig(configOf({ ...options, aclfile: command === 'ACL' ? file : '' }).config, { file });
    const server = await Server.start({ config, log: new Logger({ write: () => {} }) });
    servers.later(() => server.stop());
    const handle = await open(file);
    await handle.close();
    const sync = vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, 'sync');
    servers.later(() => sync.mockRestore());
    /** Each call has its own connection. */
    const call = async (...words: string[]) => {
      const client = await RawClient.open(server.listeners.addresses[0]?.port as number);
      return client.call(...words).finally(() => client.close());
    };
    return { dir, sync, call, text: () => readFileSync(file, 'utf8') };
  }

  it('serves other clients during the sync, and queues later changes', async () => {
    const { sync, call, text } = await start();
    const syncing = new Promise<() => void>((started) => sync.mockImplementationOnce(() => new Promise(started)));
    const first = call(command, subcommand);
    const finishSync = await syncing;
    const second = call('ACL', 'SETUSER', 'alice').then(() => call(command, subcommand));
    await expect.poll(() => call('CLIENT', 'LIST')).toContain('cmd=acl|setuser');
    expect([await call('ACL', 'USERS'), text()]).toEqual([['default'], OLD]);
    finishSync();
    expect([await first, await second]).toEqual(['OK', 'OK']);
    expect(text()).toContain('user alice');
  });

  it('keeps the old file if the sync fails', async () => {
    const { dir, sync, call, text } = await start();
    sync.mockRejectedValueOnce(new Error('I/O error'));
    expect(await call(command, subcommand)).toMatch(/^-ERR/);
    expect([readdirSync(dir), text()]).toEqual([['file'], OLD]);
    expect(await call(command, subcommand)).toBe('OK');
  });
});
