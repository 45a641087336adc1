/** GET over HTTP, compared with a minimal `node:http` server. */

import { fileURLToPath } from 'node:url';
import { Redis } from '@upstash/redis';
import { OURS } from '../support/contestants.js';
import { cpuSeconds } from '../support/process-stats.js';
import type { Measurement } from '../support/rounds.js';
import { type RunningServer, ringshardCommand, type ServerCommand } from '../support/servers.js';
import type { Options } from './options.js';
import { CONNECTIONS, load, type Protocol, VALUE_BYTES } from './protocol.js';

const KEYS = 1000;
const VALUE = 'x'.repeat(VALUE_BYTES);
const TOKEN = 'bench';

export function httpKeys(options: Options): Protocol {
  const run = (server: RunningServer): Promise<Measurement> =>
    load(server, 'http', ['--workload', 'get', ...(server.name === OURS ? ['--preload'] : [])], {
      ...options,
      keys: KEYS,
    });
  return { commands: commandsOf(VALUE, ['--http-port', '{port}']), cases: [{ name: 'GET of a key, keep-alive', run }] };
}

export function upstash(options: Options): Protocol {
  const flags = ['--http-port', '0', '--upstash-port', '{port}', '--upstash-token', TOKEN];
  return {
    commands: commandsOf(JSON.stringify({ result: VALUE }), flags),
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

/** The bare server, which replies with `constant`, and ringshard. */
function commandsOf(constant: string, flags: readonly string[]): ServerCommand[] {
  const script = fileURLToPath(new URL('./bare.mjs', import.meta.url));
  return [
    { name: 'bare', file: process.execPath, args: [script, '{port}', constant], ready: 'connect' },
    ringshardCommand(OURS, ['--port', '0', '--http-bind', '127.0.0.1', ...flags]),
  ];
}
