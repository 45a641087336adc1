/** `npm run bench -- pubsub`: publish/subscribe throughput, compared with Redis and Valkey. See `--help`. */

import { fileURLToPath } from 'node:url';
import { REDIS_COLUMNS } from '../support/comparison.js';
import { countText } from '../support/format.js';
import { Metrics } from '../support/metrics.js';
import { findPeers, REDIS_AND_VALKEY } from '../support/peers.js';
import { cpuSeconds } from '../support/process-stats.js';
import { publish } from '../support/report.js';
import { type Measurement, measureLoads } from '../support/rounds.js';
import { runBenchmark } from '../support/run.js';
import {
  type RunningServer,
  redisCommand,
  ringshardCommand,
  type ServerCommand,
  withServers,
} from '../support/servers.js';
import { broadcast, textsOf } from './broadcast.js';
import { COMMAND_LINE, type Options } from './options.js';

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
  const file = fileURLToPath(new URL('relay.mjs', import.meta.url));
  const args = [file, confirmation, message, '{port}', String(subscribe.length), String(request.length)];
  return { name: 'relay', file: process.execPath, args };
}

await runBenchmark(COMMAND_LINE, async (options) => {
  const { rounds, seconds, payload, relay, smoke } = options;
  const peers = findPeers(REDIS_AND_VALKEY);
  const commands = [
    ...peers.redisPeers.map((peer) => redisCommand(peer)),
    ringshardCommand('ringshard', ['--shards', '1']),
    ...(relay ? [relayCommand(payload)] : []),
  ];
  const metrics = new Metrics();
  await withServers(commands, async (servers) => {
    const plan = {
      cases: LOADS,
      servers,
      measure: (server: RunningServer, load: (typeof LOADS)[number]) => measure(server, load, options),
    };
    // Discard one round as JIT warm-up.
    if (!smoke) await measureLoads(new Metrics(), { ...plan, rounds: 1 });
    await measureLoads(metrics, { ...plan, rounds });
  });
  publish(
    COMMAND_LINE,
    {
      setup: `${countText(rounds, 'round')} of ${seconds} s each; messages of ${payload} B`,
      peers,
      metrics,
      columns: [
        ...REDIS_COLUMNS,
        { name: 'ringshard', title: 'ringshard', role: 'ours' },
        { name: 'relay', title: 'relay', role: 'ours' },
      ],
      notes: [
        'Throughput counts PUBLISH commands; every message reached every subscriber.',
        ...(relay ? ['relay: a minimal Node server that parses nothing, as an upper bound.'] : []),
      ],
    },
    options,
  );
});
