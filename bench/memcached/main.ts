/** `npm run bench -- memcached`: the memcached protocol, compared with memcached. See `--help`. */

import { countText } from '../support/format.js';
import { lengthArgs, lengthText, runLoad } from '../support/load.js';
import { Metrics } from '../support/metrics.js';
import { findPeers } from '../support/peers.js';
import { publish } from '../support/report.js';
import { type Measurement, measureLoads } from '../support/rounds.js';
import { runBenchmark } from '../support/run.js';
import { memcachedCommand, type RunningServer, ringshardCommand, withServers } from '../support/servers.js';
import { CASES, type Case, COMMAND_LINE, type Options } from './options.js';

const MEBIBYTES = 1024;
const [CONNECTIONS, KEYS, BYTES] = [50, 100_000, 64];

/** The load goes to `{port}`, so that is the memcached port here. */
const OURS = ringshardCommand('ringshard', [
  ...['--port', '{port2}', '--memcached-port', '{port}', '--maxmemory', `${MEBIBYTES}mb`, '--shards', '1'],
]);
const memcached = memcachedCommand(MEBIBYTES);
const THEIRS = { ...memcached, args: [...memcached.args, '-U', '{port}', '-t', '1'] };

async function measure(server: RunningServer, { scheme, args }: Case, options: Options): Promise<Measurement> {
  const { result, serverCpuUs } = await runLoad(
    [
      ...[`${scheme}://127.0.0.1:${server.port}`, '--connections', `${CONNECTIONS}`, '--keys', `${KEYS}`],
      ...['--value-size', `${BYTES}`, '--timeout', '5s'],
      ...lengthArgs(options),
      ...args,
    ],
    server.pid,
  );
  return { perSecond: result.totals.succeeded / result.seconds, cpuUs: serverCpuUs };
}

await runBenchmark(COMMAND_LINE, async (options) => {
  const { rounds, only = '' } = options;
  const peers = findPeers(['memcached']);
  const metrics = new Metrics();
  await withServers(peers.versions.memcached === undefined ? [OURS] : [THEIRS, OURS], (servers) =>
    measureLoads(metrics, {
      rounds,
      cases: CASES.filter(({ name }) => name.startsWith(only)),
      servers,
      measure: (server, one) => measure(server, one, options),
    }),
  );
  publish(
    COMMAND_LINE,
    {
      setup: `${countText(rounds, 'round')} of ${lengthText(options)}; ${CONNECTIONS} connections, ${countText(KEYS, 'key')}, values of ${BYTES} B; one thread of memcached, one shard of ringshard`,
      peers,
      metrics,
      columns: [
        { name: THEIRS.name, title: 'memcached', role: 'peer' },
        { name: OURS.name, title: 'ringshard', role: 'ours' },
      ],
    },
    options,
  );
});
