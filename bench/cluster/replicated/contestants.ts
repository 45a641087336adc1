/** Three processes of each kind, all of which sync their logs once a second. A server's CPU time is that of all three. */
import { join } from 'node:path';
import type { Cluster } from '../../../test/support/cluster/cluster.js';
import type { RedisPeer } from '../../../test/support/installed.js';
import { waitFor } from '../../../test/support/wait.js';
import { FLOOR } from '../../support/contestants.js';
import { withClient } from '../../support/resp-client.js';
import { type RunningServer, redisCommand, startServer, withLog } from '../../support/servers.js';
import { LIMIT_MS } from '../partitioned/fleet.js';
import { serverOf, startCluster } from '../run.js';

/** Stopping either stops all three processes. */
export type Trio = Readonly<Record<'leader' | 'follower', RunningServer>>;

export function trioOf(...servers: [leader: RunningServer, RunningServer, RunningServer]): Trio {
  const pids = servers.map(({ pid }) => pid);
  const stop = async (): Promise<void> => {
    for (const server of servers) await server.stop();
  };
  return { leader: { ...servers[0], pids, stop }, follower: { ...servers[1], pids, stop } };
}

export function startNodes(main: string, hasProxies: boolean): Promise<Cluster> {
  return startCluster(main, hasProxies, { appendfsync: 'everysec' });
}

export async function startOurs(name: string, main: string): Promise<Trio> {
  const cluster = await startNodes(main, false);
  return { leader: await serverOf(name, cluster, 'leader'), follower: await serverOf(name, cluster, 'follower') };
}

export async function startRedis(peer: RedisPeer): Promise<Trio> {
  const start = (...options: string[]) => startServer(withLog(redisCommand(peer, options)));
  const primary = await start('--repl-diskless-sync', 'no');
  const startReplica = () => start('--replicaof', '127.0.0.1', String(primary.port));
  const trio = trioOf(primary, await startReplica(), await startReplica());
  await replicated(trio);
  return trio;
}

export async function startFloor(): Promise<Trio> {
  const file = join(import.meta.dirname, 'floor.mjs');
  const start = (...followers: RunningServer[]) => {
    const args = [file, '{port}', '{dir}', ...followers.map(({ port }) => String(port))];
    return startServer({ name: FLOOR, file: process.execPath, args });
  };
  const followers = [await start(), await start()] as const;
  return trioOf(await start(...followers), ...followers);
}

/** Resolves when both followers have all writes so far. */
export function replicated({ leader }: Trio): Promise<void> {
  return withClient(leader.port, async (client) => {
    await client.send('SET', 'replicated', 'yes');
    await waitFor(async () => (await client.integer('WAIT', 2, 100)) === 2, LIMIT_MS);
  });
}
