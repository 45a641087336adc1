/** Webdis in front of Redis, as one server whose CPU time is that of both. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { Child, onEnd, stopChild } from '../../test/support/child.js';
import { freePort } from '../../test/support/free-port.js';
import type { RedisPeer } from '../../test/support/installed.js';
import type { Peers } from '../support/peers.js';
import { printProgress } from '../support/run.js';
import { type RunningServer, redisCommand, startServer } from '../support/servers.js';

export const WEBDIS = 'webdis';

/** Webdis is not asked for its version: it takes any argument for its configuration, and would start to serve. */
export function withWebdis(peers: Peers): Peers {
  if (!process.env.PATH?.split(delimiter).some((folder) => existsSync(join(folder, WEBDIS)))) {
    const line = 'webdis is not installed (apt-get install webdis): skipping it';
    printProgress(`${line}\n`);
    return { ...peers, absent: [...peers.absent, line] };
  }
  const { stdout } = spawnSync('dpkg-query', ['--show', WEBDIS], { encoding: 'utf8' });
  const versions = { ...peers.versions, [WEBDIS]: /\d+\.\d+\.\d+/.exec(stdout ?? '')?.[0] ?? 'of unknown version' };
  return { ...peers, versions };
}

export async function startWebdis(peer: RedisPeer): Promise<RunningServer> {
  const redis = await startServer(redisCommand(peer));
  const port = await freePort();
  const cwd = mkdtempSync(join(tmpdir(), 'ringshard-bench-'));
  onEnd(() => rmSync(cwd, { recursive: true, force: true }));
  const settings = `{
    "redis_host": "127.0.0.1", "redis_port": ${redis.port}, "http_host": "127.0.0.1", "http_port": ${port},
    "threads": 1, "daemonize": false, "verbosity": 0
  }`;
  writeFileSync(join(cwd, 'webdis.json'), settings);
  const webdis = new Child(WEBDIS, ['webdis.json'], { cwd });
  await webdis.started(port, WEBDIS);
  const stop = async (): Promise<void> => {
    await stopChild(webdis.child, 15_000);
    await redis.stop();
  };
  return { ...redis, name: WEBDIS, port, pids: [webdis.pid, redis.pid], stop };
}
