/** Redis, Valkey and memcached, where they are installed, on free ports of the loopback interface. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child } from '../child.js';
import { freePort } from '../free-port.js';
import { fileOf, type RedisPeer } from '../installed.js';
import { RawClient } from '../raw-client.js';
import { waitFor } from '../wait.js';

const SLOTS = 16384;

export class RealServer extends Child {
  readonly port: number;
  readonly #folder: string;

  constructor(program: string, port: number, args: readonly string[]) {
    const cwd = mkdtempSync(join(tmpdir(), 'ringshard-peer-'));
    super(program, args, { cwd });
    this.port = port;
    this.#folder = cwd;
  }

  async start(): Promise<this> {
    await this.started(this.port);
    return this;
  }

  async stop(): Promise<void> {
    // A child that Redis has forked for a save would keep these open.
    for (const stream of this.child.stdio) stream?.destroy();
    await this.kill();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

export async function redisServer(peer: RedisPeer, ...options: readonly string[]): Promise<RealServer> {
  const port = await freePort();
  return new RealServer(fileOf(peer), port, ['--port', String(port), '--bind', '127.0.0.1', '--save', '', ...options]);
}

/** TCP and UDP on one port. */
export async function memcached(...options: readonly string[]): Promise<RealServer> {
  const port = await freePort();
  const args = ['-p', port, '-U', port, '-l', '127.0.0.1', '-u', 'nobody', '-m', 64, ...options].map(String);
  return new RealServer('memcached', port, args);
}

/** Makes a cluster of nodes that have started with --cluster-enabled: each gets an equal part of the slots. */
export async function joinCluster(nodes: readonly { readonly port: number }[]): Promise<void> {
  const clients = await Promise.all(nodes.map(({ port }) => RawClient.open(port)));
  try {
    const share = Math.ceil(SLOTS / nodes.length);
    for (const [i, client] of clients.entries()) {
      await client.call('CLUSTER', 'ADDSLOTSRANGE', i * share, Math.min(SLOTS, (i + 1) * share) - 1);
      if (i > 0) await clients[0]?.call('CLUSTER', 'MEET', '127.0.0.1', nodes[i]?.port ?? 0);
    }
    await waitFor(async () => {
      const infos = await Promise.all(clients.map((client) => client.call('CLUSTER', 'INFO')));
      return infos.every((info) => String(info).includes('cluster_state:ok'));
    });
  } finally {
    for (const client of clients) client.close();
  }
}
