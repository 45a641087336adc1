/** PUBLISH to one and to many subscribers, compared with Redis and Valkey. */

import { join } from 'node:path';
import { countText } from '../support/format.js';
import type { Peers } from '../support/peers.js';
import { cpuSeconds } from '../support/process-stats.js';
import type { Measurement } from '../support/rounds.js';
import { type RunningServer, redisCommand, ringshardCommand, type ServerCommand } from '../support/servers.js';
import { broadcast, textsOf } from './broadcast.js';
import type { Options } from './options.js';
import type { Protocol } from './protocol.js';

const LOADS = [
  { subscribers: 1, publishers: 50, pipeline: 1 },
  { subscribers: 1, publishers: 50, pipeline: 16 },
  { subscribers: 100, publishers: 50, pipeline: 1 },
  { subscribers: 100, publishers: 50, pipeline: 16 },
  { subscribers: 100, publishers: 1, pipeline: 1 },
].map((load) => ({
  ...load,
  name: `to ${countText(load.subscribers, 'subscriber')} from ${countText(load.publishers, 'publisher')}, pipeline ${load.pipeline}`,
}));

/** Rates are per PUBLISH. `broadcast` waits until every subscriber has received every message. */
async function measure(server: RunningServer, load: (typeof LOADS)[number], options: Options): Promise<Measurement> {
  const { payload: payloadBytes, seconds } = options;
  if (!options.smoke) await broadcast({ port: server.port, ...load, payloadBytes, seconds: options.warmup });
  const before = cpuSeconds(server.pid);
  const outcome = await broadcast({ port: server.port, ...load, payloadBytes, seconds });
  const after = cpuSeconds(server.pid);
  const { published, delivered } = outcome;
  if (delivered !== published * load.subscribers) throw new Error(`${delivered} of ${published} messages have arrived`);
  const cpu = before === undefined || after === undefined ? undefined : after - before;
  return { perSecond: published / outcome.seconds, cpuUs: cpu === undefined ? undefined : (cpu * 1e6) / published };
}

function relayCommand(payloadBytes: number): ServerCommand {
  const { subscribe, confirmation, publish: request, message } = textsOf(payloadBytes);
  const file = join(import.meta.dirname, 'relay.mjs');
  const args = [file, confirmation, message, '{port}', String(subscribe.length), String(request.length)];
  return { name: 'relay', file: process.execPath, args };
}

export function pubsub(options: Options, peers: Peers): Protocol {
  const { payload, relay } = options;
  const commands = [
    ...peers.redisPeers.map((peer) => redisCommand(peer)),
    ringshardCommand('ringshard', ['--shards', '1']),
    ...(relay ? [relayCommand(payload)] : []),
  ];
  return {
    commands,
    cases: LOADS.map((load) => ({ name: load.name, run: (server) => measure(server, load, options) })),
  };
}
