/** `npm run bench -- tls`: GET and SET over TLS from redis-benchmark, compared with Redis and Valkey. See `--help`. */

import { makeCertificates } from '../support/certificates.js';
import { REDIS_COLUMNS } from '../support/comparison.js';
import { countText } from '../support/format.js';
import { Metrics } from '../support/metrics.js';
import { findPeers, needProgram, REDIS_AND_VALKEY } from '../support/peers.js';
import { runRedisBenchmark } from '../support/redis-benchmark.js';
import { publish } from '../support/report.js';
import { type Measurement, measureLoads } from '../support/rounds.js';
import { runBenchmark } from '../support/run.js';
import { type RunningServer, redisCommand, ringshardCommand, withServers } from '../support/servers.js';
import { COMMAND_LINE, type Options } from './options.js';

const [CONNECTIONS, VALUE_BYTES] = [50, 64];

interface Load {
  readonly name: string;
  readonly command: 'GET' | 'SET';
  readonly pipeline: number;
}

/** SET runs first, to create the keys. */
const LOADS: readonly Load[] = [16, 1].flatMap((pipeline) =>
  (['SET', 'GET'] as const).map((command) => ({ name: `${command}, pipeline ${pipeline}`, command, pipeline })),
);

async function measure(
  { port, pid }: RunningServer,
  { command, pipeline }: Load,
  { keys, requests }: Options,
  tlsAuthority: string,
): Promise<Measurement> {
  const shape = { command, keys, valueBytes: VALUE_BYTES, connections: CONNECTIONS, pipeline };
  // A request without a pipeline takes about five times as long.
  const count = pipeline === 1 ? Math.ceil(requests / 5) : requests;
  const outcome = await runRedisBenchmark({ port, pid, ...shape, requests: count, tlsAuthority });
  const { serverCpuSeconds } = outcome;
  return {
    perSecond: outcome.requestsPerSecond,
    cpuUs: serverCpuSeconds === undefined ? undefined : (serverCpuSeconds * 1e6) / outcome.requests,
  };
}

await runBenchmark(COMMAND_LINE, async (options) => {
  const { rounds, requests, keys } = options;
  needProgram('redis-benchmark');
  const peers = findPeers(REDIS_AND_VALKEY);
  const certificates = await makeCertificates();
  const ours = ringshardCommand('ringshard', ['--shards', '1', '--http-port', '0', ...certificates.options]);
  const theirs = peers.redisPeers.map((peer) => redisCommand(peer, certificates.options));
  const metrics = new Metrics();
  await withServers([...theirs, ours], (servers) =>
    measureLoads(metrics, {
      rounds,
      cases: LOADS,
      servers,
      measure: (server, load) => measure(server, load, options, certificates.tlsAuthority),
    }),
  );
  publish(
    COMMAND_LINE,
    {
      setup: `${countText(rounds, 'round')} of ${countText(requests, 'request')} each (a fifth as many at pipeline 1) over TLS by redis-benchmark; ${CONNECTIONS} connections, ${countText(keys, 'key')}, values of ${VALUE_BYTES} B`,
      peers,
      metrics,
      columns: [...REDIS_COLUMNS, { name: ours.name, title: 'ringshard', role: 'ours' }],
    },
    options,
  );
});
