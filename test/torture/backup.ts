/** The last step of a run: backs up the healed cluster, restores that into a new server, and compares all keys. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'ringshard';
import { runTransfer } from '../../dist/cli/transfer/main.js';
import { allKeys } from '../support/all-keys.js';
import { RawClient } from '../support/raw-client.js';
import { waitFor } from '../support/wait.js';
import type { AllKinds } from './all-kinds.js';
import type { Subject } from './subject.js';

const DATABASES = Array.from({ length: 16 }, (_, database) => database);

/** Those without an expiry time, which the nodes' skewed clocks would judge otherwise than the new server. */
async function keysAt(port: number): Promise<Record<string, string>> {
  const client = await RawClient.open(port);
  const keys = await allKeys(client, DATABASES).finally(() => client.close());
  return Object.fromEntries(Object.entries(keys).filter(([, text]) => /^\w+ -1 /.test(text)));
}

export async function checkBackup(cluster: Subject, kinds: AllKinds, say: (line: string) => void): Promise<void> {
  const { client: port } = (await cluster.leader()).ports;
  const directory = mkdtempSync(join(tmpdir(), 'ringshard-backup-'));
  const server = await createServer();
  const run = async (name: 'backup' | 'restore', ...args: string[]): Promise<void> => {
    const write = (text: string): void => say(text.trim());
    if ((await runTransfer(name, args, {}, { out: write, error: write })) !== 0) throw new Error(`the ${name} failed`);
  };
  try {
    await run('backup', `redis://127.0.0.1:${port}`, directory);
    await run('restore', directory, server.url);
    const client = await RawClient.open(server.port);
    await kinds.check('the restored backup', client.call.bind(client)).finally(() => client.close());
    let differing: string[] = [];
    // A node may be too busy for a read.
    await waitFor(async () => {
      const [original, restored] = await Promise.all([keysAt(port).catch(() => undefined), keysAt(server.port)]);
      differing = Object.keys({ ...original, ...restored }).filter((key) => original?.[key] !== restored[key]);
      return original !== undefined && differing.length === 0;
    }).catch(() => Promise.reject(new Error(`the restored backup differs in ${differing.slice(0, 10).join(', ')}`)));
  } finally {
    await server.close();
    rmSync(directory, { recursive: true, force: true });
  }
}
