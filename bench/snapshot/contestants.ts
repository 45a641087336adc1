/** Starts the servers under comparison, triggers saves and reads their INFO fields. */

import { setTimeout as after } from 'node:timers/promises';
import { REDIS_PEERS } from '../../test/support/installed.js';
import { RespClient } from '../support/resp-client.js';
import { type RunningServer, redisCommand, ringshardCommand, startServer } from '../support/servers.js';
import type { Name } from './options.js';

const POLL_MS = 20;

export interface Contestant {
  readonly server: RunningServer;
  readonly client: RespClient;
  readonly url: string;
  stop(): Promise<void>;
}

/** Starts a server in its own directory and connects to it. */
export async function start(name: Name, options: readonly string[] = []): Promise<Contestant> {
  const peer = REDIS_PEERS.find((one) => one.name === name);
  const command =
    peer === undefined
      ? ringshardCommand('ringshard', ['--http-port', '0', '--dir', '{dir}', ...options])
      : redisCommand(peer, options);
  const server = await startServer(command);
  const client = await RespClient.connect(server.port);
  return {
    server,
    client,
    url: `redis://127.0.0.1:${server.port}`,
    stop: async () => {
      client.close();
      await server.stop();
    },
  };
}

/** One field of INFO, as a number. */
export async function infoNumber({ client }: Contestant, section: string, name: string): Promise<number> {
  const text = String(await client.send('INFO', section));
  return Number(new RegExp(`^${name}:(-?[\\d.]+)`, 'm').exec(text)?.[1] ?? Number.NaN);
}

/** Runs BGSAVE to completion and returns the elapsed seconds. */
export async function saveInBackground(contestant: Contestant): Promise<number> {
  const began = performance.now();
  const reply = await contestant.client.send('BGSAVE');
  if (reply instanceof Error) throw reply;
  while ((await infoNumber(contestant, 'persistence', 'rdb_bgsave_in_progress')) !== 0) {
    await after(POLL_MS);
  }
  const text = String(await contestant.client.send('INFO', 'persistence'));
  if (!text.includes('rdb_last_bgsave_status:ok'))
    throw new Error(`the save has failed\n${contestant.server.output()}`);
  return (performance.now() - began) / 1000;
}
