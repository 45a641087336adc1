/** `npm run bench -- protocols`: memcached, HTTP, TLS and PUBLISH, each against its usual server. See `--help`. */
import { makeCertificates } from '../support/certificates.js';
import { type Column, REDIS_COLUMNS } from '../support/comparison.js';
import { OURS } from '../support/contestants.js';
import { countText } from '../support/format.js';
import { lengthText } from '../support/load.js';
import { Metrics } from '../support/metrics.js';
import { matchesFilter } from '../support/options.js';
import { findPeers, type Peers, REDIS_AND_VALKEY } from '../support/peers.js';
import { publish } from '../support/report.js';
import { addMeasurement, rotated } from '../support/rounds.js';
import { printProgress, runBenchmark } from '../support/run.js';
import { memcachedCommand, redisCommand, ringshardCommand, withServers } from '../support/servers.js';
import { httpKeys, upstash } from './http.js';
import { COMMAND_LINE, type Options, PROTOCOLS } from './options.js';
import { CONNECTIONS, load, type Protocol, VALUE_BYTES } from './protocol.js';
import { pubsub } from './pubsub.js';

const MEBIBYTES = 1024;
const COLUMNS: readonly Column[] = [
  ...REDIS_COLUMNS,
  { name: 'memcached', title: 'memcached', role: 'peer' },
  { name: 'bare', title: 'bare node:http', role: 'peer' },
  { name: OURS, title: 'ringshard', role: 'ours' },
  { name: 'relay', title: 'relay', role: 'ours' },
];

function getsAndSets(
  options: Options,
  scheme: string,
  depths: readonly number[],
  ...args: string[]
): Protocol['cases'] {
  return depths.flatMap((depth) =>
    (options.smoke ? ['mixed'] : ['get', 'set']).map((workload) => ({
      name: `${workload}, pipeline ${depth}`,
      run: (server) => load(server, scheme, ['--workload', workload, '-P', `${depth}`, '--preload', ...args], options),
    })),
  );
}

function memcached({ versions }: Peers, cases: Protocol['cases']): Protocol {
  const ports = ['--port', '{port2}', '--memcached-port', '{port}'];
  const ours = ringshardCommand(OURS, [...ports, '--maxmemory', `${MEBIBYTES}mb`, '--shards', '1']);
  const usual = memcachedCommand(MEBIBYTES);
  const theirs = { ...usual, args: [...usual.args, '-U', '{port}', '-t', '1'] };
  return { commands: versions.memcached === undefined ? [ours] : [theirs, ours], cases };
}

async function tls(options: Options, { redisPeers }: Peers): Promise<Protocol> {
  const { options: flags, tlsAuthority } = await makeCertificates();
  const ours = ringshardCommand(OURS, ['--shards', '1', '--http-port', '0', ...flags]);
  return {
    commands: [...redisPeers.map((peer) => redisCommand(peer, flags)), ours],
    cases: getsAndSets(
      options,
      'rediss',
      options.smoke ? [16] : [1, 16],
      '--cacert',
      tlsAuthority,
      '--sni',
      'localhost',
    ),
  };
}

const MAKERS: Record<(typeof PROTOCOLS)[number], (options: Options, peers: Peers) => Protocol | Promise<Protocol>> = {
  'memcached/TCP': (options, peers) => memcached(peers, getsAndSets(options, 'memcached', [1, 16])),
  'memcached/UDP': (options, peers) => memcached(peers, getsAndSets(options, 'memcached+udp', [1])),
  'http/keys': httpKeys,
  'http/upstash': upstash,
  tls,
  pubsub,
};

await runBenchmark(COMMAND_LINE, async (options) => {
  const peers = findPeers([...REDIS_AND_VALKEY, 'memcached']);
  const metrics = new Metrics();
  for (const protocol of PROTOCOLS.filter((name) => matchesFilter(options.only, name))) {
    printProgress(`${protocol}\n`);
    const { commands, cases } = await MAKERS[protocol](options, peers);
    for (let round = 0; round < options.rounds; round++) {
      // Fresh servers, so that one lucky or unlucky JIT compilation cannot bias every round.
      await metrics.attempt(protocol, () =>
        withServers(rotated(commands, round), async (servers) => {
          for (const { name, run } of cases) {
            for (const server of servers)
              addMeasurement(metrics, name, server.name, round, await run(server), protocol);
          }
        }),
      );
    }
  }
  const setup = `${countText(options.rounds, 'round')} of ${lengthText(options)}; ${CONNECTIONS} connections, values of ${VALUE_BYTES} B, messages of ${options.payload} B`;
  publish(COMMAND_LINE, { setup, peers, metrics, columns: COLUMNS }, options);
});
