/** HTTP: keys against Webdis and the floor, and Upstash's protocol against a minimal `node:http` server. */

import { join } from 'node:path';
import { Redis } from '@upstash/redis';
import { FLOOR, OURS } from '../support/contestants.js';
import type { Peers } from '../support/peers.js';
import { cpuSeconds } from '../support/process-stats.js';
import type { Measurement } from '../support/rounds.js';
import { type RunningServer, ringshardCommand, type ServerCommand } from '../support/servers.js';
import type { Options } from './options.js';
import { CONNECTIONS, FLOOR_COMMAND, load, type Protocol, VALUE } from './protocol.js';
import { startWebdis, WEBDIS } from './webdis.js';

const KEYS = 1000;
const TOKEN = 'bench';

export function httpKeys(options: Options, { versions, redisPeers: [redis] }: Peers): Protocol {
  const run = (server: RunningServer, workload: 'get' | 'set', isMissing = false): Promise<Measurement> => {
    const key = isMissing ? 'missing-{key}' : '{key}';
    // With `.txt`, Webdis too returns the bare value with an ETag, or 404.
    const path =
      server.name === WEBDIS
        ? `/${workload.toUpperCase()}/${key}.txt`
        : `/${server.name === OURS ? 'v1/keys/' : ''}${key}`;
    const preload = workload === 'set' && server.name !== FLOOR ? ['--preload'] : [];
    return load(server, 'http', ['--workload', workload, ...preload], { ...options, keys: KEYS }, { path, isMissing });
  };
  return {
    commands: [FLOOR_COMMAND, ours('--http-port', '{port}')],
    startPeer: redis !== undefined && WEBDIS in versions ? () => startWebdis(redis) : undefined,
    cases: [
      // First, because it also stores the keys.
      { name: 'PUT', run: (server) => run(server, 'set') },
      { name: 'GET, a hit', run: (server) => run(server, 'get') },
      { name: 'GET, a miss', run: (server) => run(server, 'get', true) },
    ],
  };
}

export function upstash(options: Options): Protocol {
  const flags = ['--http-port', '0', '--upstash-port', '{port}', '--upstash-token', TOKEN];
  const args = [join(import.meta.dirname, 'bare.mjs'), '{port}', JSON.stringify({ result: VALUE })];
  return {
    commands: [{ name: 'bare', file: process.execPath, args, ready: 'connect' }, ours(...flags)],
    cases: [{ name: 'GET by @upstash/redis, not pipelined', run: (server) => getWithUpstash(server, options) }],
  };
}

/** A constant cannot answer pipelines of varying length, so each GET is a request. */
async function getWithUpstash({ port, pid }: RunningServer, { smoke, seconds, warmup }: Options): Promise<Measurement> {
  const redis = new Redis({ url: `http://127.0.0.1:${port}`, token: TOKEN, enableAutoPipelining: false, retry: false });
  await redis.mset(Object.fromEntries(Array.from({ length: KEYS }, (_, i) => [`key:${i}`, VALUE])));
  const getFor = async (duration: number): Promise<number> => {
    const until = performance.now() + duration * 1000;
    let count = 0;
    const loop = async () => {
      do {
        if ((await redis.get(`key:${count++ % KEYS}`)) !== VALUE) throw new Error('a GET returned another value');
      } while (!smoke && performance.now() < until);
    };
    await Promise.all(Array.from({ length: CONNECTIONS }, loop));
    return count;
  };
  await getFor(warmup);
  const [began, cpuBefore] = [performance.now(), cpuSeconds(pid)];
  const count = await getFor(seconds);
  const [ms, cpuAfter] = [performance.now() - began, cpuSeconds(pid)];
  const isKnown = cpuBefore !== undefined && cpuAfter !== undefined;
  return { perSecond: (count / ms) * 1000, cpuUs: isKnown ? ((cpuAfter - cpuBefore) / count) * 1e6 : undefined };
}

function ours(...flags: string[]): ServerCommand {
  return ringshardCommand(OURS, ['--port', '0', '--shards', '1', '--http-bind', '127.0.0.1', ...flags]);
}
