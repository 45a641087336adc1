/** Servers and directories for tests that move data through files, payloads, import and export. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type CreateServerOptions, createServer, type EmbeddedServer } from 'ringshard';
import { expect } from 'vitest';
import { runTransfer } from '../../dist/cli/transfer/main.js';
import { withTick } from './cluster/tick.js';
import type { RedisPeer } from './installed.js';
import { IO_THREAD_OPTIONS } from './io-threads.js';
import { redisServer } from './load/real-servers.js';
import { RawClient, request } from './raw-client.js';
import { useServers } from './servers.js';

interface Connected {
  readonly url: string;
  readonly client: RawClient;
}

interface SavingServers {
  /** `file` becomes its dump.rdb. */
  newDirectory(file?: Buffer): string;
  start(options?: CreateServerOptions): Promise<Connected & { readonly server: EmbeddedServer }>;
  startPeer(peer: RedisPeer, dir: string, ...options: readonly string[]): Promise<Connected>;
}

export function fileIn(dir: string): string {
  return join(dir, 'dump.rdb');
}

/** Everything is removed after each test. */
export function useSavingServers(): SavingServers {
  const servers = useServers();
  const connect = async (url: string): Promise<Connected> => {
    const client = await RawClient.open(Number(new URL(url).port));
    servers.later(() => client.close());
    return { url, client };
  };
  return {
    newDirectory(file) {
      const dir = mkdtempSync(join(tmpdir(), 'ringshard-saved-'));
      servers.later(() => rmSync(dir, { recursive: true, force: true }));
      if (file !== undefined) writeFileSync(fileIn(dir), file);
      return dir;
    },
    async start(options = {}) {
      const server = await createServer({
        ...IO_THREAD_OPTIONS,
        enableDebugCommand: 'yes',
        ...withTick('clusterTick', { ...options }),
      });
      servers.later(() => server.close());
      return { server, ...(await connect(server.url)) };
    },
    async startPeer(peer, dir, ...options) {
      const real = await redisServer(peer, '--dir', dir, '--enable-debug-command', 'yes', ...options);
      servers.later(() => real.stop());
      return connect(`redis://127.0.0.1:${(await real.start()).port}`);
    },
  };
}

/** Runs `ringshard import`, `export`, `backup` or `restore`. Resolves to the exit code and the output. */
export async function runTool(name: Parameters<typeof runTransfer>[0], ...args: readonly string[]): Promise<string> {
  const texts: string[] = [];
  const write = (text: string) => texts.push(text);
  return `${await runTransfer(name, args, {}, { out: write, error: write })} ${texts.join('')}`;
}

export async function transfer(
  name: Parameters<typeof runTransfer>[0],
  from: string,
  to: string,
  environment = {},
): Promise<void> {
  const lines: string[] = [];
  await runTransfer(name, [from, to], environment, { out: () => {}, error: (line) => lines.push(line) });
  expect(lines.filter((line) => !line.startsWith('warning: Redis '))).toEqual([]);
}

/** Copies all keys of database 0. One that is only leased has no dump. */
export async function copyByDump(from: RawClient, to: RawClient): Promise<void> {
  for (const key of (await from.call('KEYS', '*')) as string[]) {
    const expiry = Math.max(0, Number(await from.call('PEXPIRETIME', key)));
    from.send(request('DUMP', key));
    const dump = (await from.reply()) as Buffer | null;
    if (dump !== null) expect(await to.call('RESTORE', key, expiry, dump, 'ABSTTL', 'REPLACE'), key).toBe('OK');
  }
}
